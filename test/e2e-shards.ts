/** The shards that need a Kubernetes cluster. See `test-groups.ts`. */
import type { Step, TestGroup } from '../scripts/test-groups/test-group.ts';

/** `auth` is TLS with etcd authentication. */
export const AUTH = { QUORATE_E2E_SECURITY: 'auth' };
const PLAIN = { QUORATE_E2E_SECURITY: 'plain' };

export function shard(name: string, description: string, ...steps: readonly Step[]): TestGroup {
  return { name, description, budgetMinutes: 30, steps };
}

function e2eShard(name: string, description: string, files: readonly string[], env = AUTH): TestGroup {
  return shard(name, description, { suite: 'e2e', files, env });
}

function chartShards(helm: string, suffix: string): readonly TestGroup[] {
  const env = { ...PLAIN, QUORATE_E2E_HELM: helm };
  return [
    e2eShard(
      `e2e-chart${suffix}`,
      `the etcd chart with Helm ${helm}: its lifecycle, the switch from Bitnami, and the move to the operator`,
      [
        'chart-lifecycle',
        'chart-switching',
        'chart-switch-keeps',
        'chart-bitnami-values',
      ],
      env,
    ),
    e2eShard(
      `e2e-chart-faults${suffix}`,
      `the etcd chart with Helm ${helm}: incidents, reverts, late Secrets, and the upgrade from its first release`,
      ['chart-incidents', 'chart-reverts', 'chart-requests'],
      env,
    ),
  ];
}

export const E2E_SHARDS: readonly TestGroup[] = [
  e2eShard('e2e-lifecycle', 'creating, scaling, rolling updates, killed processes and the quickstart', [
    'creating',
    'scaling',
    'rolling',
    'processes',
    'quickstart',
  ]),
  e2eShard('e2e-data', 'volumes, backups, restores and adoption', [
    'volumes',
    'growing',
    'rolled-back',
    'adopting',
    'backups',
    'recovering',
    'production-sample',
    'waiting/lost-namespace',
    'waiting/scheduled-backups',
  ]),
  e2eShard(
    'e2e-backups',
    'eleven ways to break backups, a re-created cluster, workload identity and sidecars',
    ['waiting/broken-backups', 'waiting/backup-pods', 'predecessor'],
  ),
  e2eShard('e2e-restores', 'interrupted and repeated restores, and a copied namespace', [
    'interrupted-restores',
    'repeated-restores',
    'copied-namespace',
    'stored-spec',
  ]),
  e2eShard(
    'e2e-histories',
    'reused backup names, late Jobs, a failover from Git, and the way back to an etcd version',
    ['histories'],
  ),
  e2eShard(
    'e2e-restore-kills',
    'restores and recoveries with a Pod killed in a random state',
    ['exclusive/restore-kills'],
    PLAIN,
  ),
  e2eShard(
    'e2e-migration',
    'the migration page as written, under load; aborting; migrating away',
    ['migrating', 'leaving-quorate'],
    PLAIN,
  ),
  e2eShard(
    'e2e-migration-kills',
    'migrations with the operator or a Pod killed in each state',
    ['exclusive/migration-kills'],
    PLAIN,
  ),
  e2eShard(
    'e2e-migration-faults',
    'migrations that are scaled, deleted or upgraded, and sources that lose their data or their DNS name',
    ['exclusive/migration-faults', 'exclusive/migration-upgrades'],
    PLAIN,
  ),
  e2eShard(
    'e2e-imports',
    'snapshots of other tools, adopted and replaced volumes, and etcd 3.4; needs micromamba',
    [
      'foreign-snapshots',
      'foreign-volumes',
      'replacing-volumes',
      'reverting-storage',
      'stale-volumes',
      'etcd-3.4-source',
    ],
    PLAIN,
  ),
  e2eShard('e2e-configuration', 'TLS, authentication, invalid input, and a cluster without an operator', [
    'tls',
    'auth',
    'withheld-secrets',
    'bad-input',
    'related-objects',
    'standalone',
    'compaction',
    'waiting/changing-users',
    'waiting/expired-certificates',
    'waiting/replacing-ca',
    'waiting/turning-tls',
    'waiting/unusable-certificates',
    'tokens',
  ]),
  ...chartShards('4', ''),
  ...chartShards('3', '-helm-3'),
  e2eShard(
    'e2e-chart-gitops',
    'the etcd chart under Flux, cert-manager and the steps of Argo CD, and the plugin for a release',
    [
      'chart-flux',
      'exclusive/chart-cert-manager',
      'chart-argo',
      'chart-plugin',
      'chart-volumes',
    ],
    PLAIN,
  ),
  shard('e2e-bitnami', 'the switch from the real Bitnami charts, and the way back; needs their sources', {
    suite: 'e2e',
    files: ['chart-bitnami'],
    env: PLAIN,
    needsVariable: 'QUORATE_E2E_BITNAMI',
  }),
  e2eShard(
    'e2e-applications',
    'the application recipes; needs micromamba, and a route to Service addresses',
    ['applications/application-calls', 'applications/real-applications'],
  ),
  shard('e2e-site-loss', 'the failover page as written, on two Kubernetes clusters', {
    suite: 'e2e',
    files: ['exclusive/site-loss'],
    env: AUTH,
    needsVariable: 'QUORATE_E2E_KUBE',
  }),
  e2eShard('e2e-damage', 'recovery from damaged data, with the operator and with the chart', [
    'damaged-data',
  ]),
  e2eShard(
    'e2e-loads',
    'large values and a million keys with the default resources',
    ['exclusive/loads'],
    PLAIN,
  ),
  e2eShard('e2e-platform', 'blocked traffic, cached DNS, evictions, and shared or dead nodes', [
    'platform',
    'cached-dns',
    'exclusive/dead-node',
  ]),
  {
    ...e2eShard('e2e-overlaps', 'the saved campaigns of overlapping operations', ['exclusive/campaign']),
    budgetMinutes: 40,
  },
  e2eShard(
    'e2e-renewed-ca',
    'a CA of cert-manager that expires twice, for the chart and the operator',
    ['waiting/chart-renewed-ca'],
    PLAIN,
  ),
  e2eShard(
    'e2e-chart-overlaps',
    'the saved campaigns of the etcd chart',
    ['exclusive/campaign-chart'],
    PLAIN,
  ),
  e2eShard(
    'e2e-incidents',
    'usage, the restore of a prefix, and replace, with a kube-apiserver as the client',
    ['exclusive/incident-commands'],
    PLAIN,
  ),
  e2eShard('e2e-outages', 'lost nodes and a restarted API server', [
    'exclusive/nodes',
    'exclusive/lost-quorum',
    'exclusive/api-server',
  ]),
  e2eShard(
    'e2e-maintenance',
    'operator restarts and upgrades, ordinary sidecars, defragmentation and full volumes',
    [
      'exclusive/operator',
      'exclusive/format-1-restores',
      'exclusive/ordinary-sidecar',
      'exclusive/defragmenting',
      'exclusive/filling',
    ],
  ),
  e2eShard(
    'e2e-plain',
    "the files of the gate's main e2e tests, without TLS",
    ['creating', 'scaling', 'rolling', 'volumes', 'backups', 'recovering', 'chart-release'],
    PLAIN,
  ),
  e2eShard('on-call', 'each alert fires in Prometheus, and its remedy works', ['on-call/incidents'], PLAIN),
  e2eShard('on-call-operator', 'the same for an operator that is down', ['on-call/operator-down'], PLAIN),
];
