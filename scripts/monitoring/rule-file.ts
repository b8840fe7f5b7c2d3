import { stringify } from 'yaml';
import { ALERTS, type Alert, type Release } from './alerts.ts';

/** The name of the rule group, which users search for in Prometheus. */
const GROUP = 'etcd-cluster';
/** The prefix of each `runbook_url`. The charts replace it with the value `metrics.prometheusRule.runbooks`. */
const RUNBOOKS_PATH = 'docs/runbooks';
const HEADER = '# Generated from scripts/monitoring/alerts.ts by `make manifests`; do not edit.\n';

/** Returns the alerts as a Prometheus rule file, which is also a valid PrometheusRule spec. */
export function renderRuleFile(alerts: readonly Alert[] = ALERTS): string {
  const rules = alerts.map((alert) => ruleOf(alert, alert.expression));
  return HEADER + stringify({ groups: [{ name: GROUP, rules }] }, { lineWidth: 0 });
}

/** Returns the rules for a release of the etcd chart. */
export function chartAlerts(release: Release): readonly object[] {
  return ALERTS.flatMap((alert) =>
    alert.chartExpression === undefined ? [] : ruleOf(alert, alert.chartExpression(release)),
  );
}

function ruleOf({ name, severity, summary, description, ...alert }: Alert, expr: string): object {
  return {
    alert: name,
    expr,
    for: alert.for,
    labels: { severity },
    annotations: { summary, description, runbook_url: `${RUNBOOKS_PATH}/${name}.md` },
  };
}
