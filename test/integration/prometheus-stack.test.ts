/**
 * Checks that quorate's targets and rules coexist with the etcd rules and control plane targets of
 * kube-prometheus-stack.
 */

import assert from 'node:assert/strict';
import { it, type TestContext } from 'node:test';
import { renderRuleFile } from '../../scripts/monitoring/rule-file.ts';
import { promtool } from '../support/promtool.ts';
import { jobNames } from '../support/shipped-monitors.ts';

/**
 * The stack selects every job with "etcd" in its name, and treats targets that differ only in these labels as one
 * cluster.
 */
const STACK_RULES = JSON.stringify({
  groups: [
    {
      name: 'stack',
      rules: [
        {
          alert: 'TooFewMembers',
          for: '3m',
          expr: '2 * sum without (instance, pod) (up{job=~".*etcd.*"}) <= count without (instance, pod) (up{job=~".*etcd.*"})',
        },
        { alert: 'NoLeader', for: '1m', expr: 'etcd_server_has_leader{job=~".*etcd.*"} == 0' },
      ],
    },
  ],
});

function assertFiring(
  t: TestContext,
  rules: string,
  series: Readonly<Record<string, string>>,
  names: readonly string[],
) {
  const input_series = Object.entries(series).map(([name, values]) => ({ series: name, values }));
  const expr = 'group by (alertname) (ALERTS{alertstate="firing",alertname!="EtcdOperatorSilent"})';
  const exp_samples = names.map((name) => ({ labels: `{alertname="${name}"}`, value: 1 }));
  const file = {
    rule_files: ['rules.yaml'],
    tests: [{ interval: '1m', input_series, promql_expr_test: [{ expr, eval_time: '30m', exp_samples }] }],
  };
  return promtool(['test', 'rules'], { 'rules.yaml': rules, 'test.yaml': JSON.stringify(file) }, t.signal);
}

it("the stack's rules ignore a quorate target that is down", async (t) => {
  const down = (job: string) => ({
    [`up{job="${job}",member="demo-0"}`]: '0x30',
    [`etcd_server_has_leader{job="${job}"}`]: '0x30',
  });
  await assertFiring(t, STACK_RULES, down('etcd'), ['NoLeader', 'TooFewMembers']);
  assert.deepEqual(jobNames().toSorted(), [
    'quorate-agent',
    'quorate-archive',
    'quorate-member',
    'quorate-operator',
  ]);
  await assertFiring(t, STACK_RULES, Object.assign({}, ...jobNames().map(down)), []);
});

it("quorate's rules ignore the etcd of the control plane, even if it has an external label named cluster", async (t) => {
  const failing = (labels: string) => ({
    [`etcd_server_has_leader{${labels}}`]: '0x30',
    [`etcd_server_leader_changes_seen_total{${labels}}`]: '0+1x30',
    [`etcd_disk_wal_fsync_duration_seconds_bucket{${labels},le="1"}`]: '0x30',
    [`etcd_disk_wal_fsync_duration_seconds_bucket{${labels},le="+Inf"}`]: '0+60x30',
  });
  await assertFiring(t, renderRuleFile(), failing('cluster="demo",namespace="shop",member="demo-0"'), [
    'EtcdDiskSlow',
    'EtcdLeaderFlapping',
    'EtcdNoLeader',
  ]);
  await assertFiring(
    t,
    renderRuleFile(),
    failing('job="kube-etcd",cluster="prod",namespace="kube-system"'),
    [],
  );
});
