import { stringify } from 'yaml';
import { ALERTS, type Alert } from './alerts.ts';

/** The name of the rule group, which users search for in Prometheus. */
const GROUP = 'etcd-cluster';
/** The prefix of each `runbook_url`. The chart replaces it with the value `metrics.prometheusRule.runbooks`. */
const RUNBOOKS_PATH = 'docs/runbooks';
const HEADER = '# Generated from scripts/monitoring/alerts.ts by `make manifests`; do not edit.\n';

/** Returns the alerts as a Prometheus rule file, which is also a valid PrometheusRule spec. */
export function renderRuleFile(alerts: readonly Alert[] = ALERTS): string {
  const rules = alerts.map(({ name, expression, severity, summary, description, ...alert }) => ({
    alert: name,
    expr: expression,
    for: alert.for,
    labels: { severity },
    annotations: { summary, description, runbook_url: `${RUNBOOKS_PATH}/${name}.md` },
  }));
  return HEADER + stringify({ groups: [{ name: GROUP, rules }] }, { lineWidth: 0 });
}
