/**
 * The fixed lists of what the CI gate and each shard run. `test/architecture/test-groups.test.ts` fails if a test file
 * is in no group.
 */
import type { Step, TestGroup, Variables } from '../scripts/test-groups/test-group.ts';

const etcd = (minor: string): Variables => ({ QUORATE_TEST_ETCD: minor });
/** `auth` is TLS with etcd authentication. */
const AUTH = { QUORATE_E2E_SECURITY: 'auth' };
const PLAIN = { QUORATE_E2E_SECURITY: 'plain' };

const CORE_SCENARIOS = [
  ...['forming', 'leaving', 'identity', 'restoring', 'demo'],
  ...['histories', 'histories/check-history'],
];

const OTHER_SCENARIOS = [
  ...['address-families', 'bad-input', 'bench', 'demo-over-ipv6', 'differing-data', 'failing-starts'],
  'expired-certificate',
  ...[
    'installation',
    'joining',
    'kill-points',
    'late-data',
    'local-cluster-commands',
    'monitoring',
    'names',
    'old-data',
  ],
  ...[
    'outages',
    'resizing',
    'rolled-back',
    'unusable-data',
    'scaling',
    'scaling-in-at-risk',
    'slow-disk',
    'space',
    'startup-probe',
    'upgrading',
  ],
];

/** These scenario files have tests that are repeated for each etcd minor. */
const VERSIONED_SCENARIOS = [
  ...['address-families', 'differing-data', 'forming', 'identity', 'joining', 'leaving', 'names', 'resizing'],
  ...['rolled-back', 'scaling-in-at-risk', 'space', 'unusable-data'],
];

/** These contract tests do not use etcd, and the shards of the etcd minors run them. */
const STORE_CONTRACTS = ['azure-store', 'gcs-store', 'broken-transfers'];

function smokeTest(minor: string): Step {
  return {
    suite: 'scenario',
    files: ['identity', 'unusable-data', 'leaving'],
    titles: ['F12: a wiped member never votes under its old ID', 'F42: all Pods deleted at once come back'],
    env: etcd(minor),
  };
}

/** `make test` runs the first group and `make test-kubernetes` the second. */
export const GATE: readonly TestGroup[] = [
  {
    name: 'core',
    description: 'gate: types, lint, unit, contract, simulation and core scenarios',
    budgetMinutes: 20,
    steps: [
      { command: ['make', '--no-print-directory', 'check'] },
      { suite: 'unit' },
      { suite: 'contract', except: ['old-etcd-patches', 'minio', ...STORE_CONTRACTS], env: etcd('3.6') },
      {
        suite: 'simulation',
        except: [
          'operator/million-steps',
          'operator/planted-bugs',
          'migration/planted-bugs',
          'chart/planted-bugs',
        ],
      },
      { suite: 'scenario', files: CORE_SCENARIOS, env: etcd('3.6') },
      smokeTest('3.5'),
      smokeTest('3.7'),
    ],
  },
  {
    name: 'kubernetes',
    description: 'gate: integration tests, and the main e2e tests with TLS and authentication',
    budgetMinutes: 25,
    steps: [
      { suite: 'integration', except: ['release'] },
      {
        suite: 'e2e',
        files: ['creating', 'scaling', 'rolling', 'volumes', 'backups', 'recovering'],
        titles: [
          'a cluster of 3 that is applied becomes available',
          'kubectl scale etcdcluster grows and shrinks a cluster',
          'etcd goes from v3.5.35 to v3.6.16',
          'the Pod of the leader is deleted with its volume',
          'a backup that is applied is stored',
          'a cluster gets back what it had',
          'kubectl etcd recover restores the quorum',
        ],
        env: AUTH,
      },
      { suite: 'e2e', files: ['exclusive/earlier-release'], env: AUTH },
    ],
  },
];

function shard(name: string, description: string, ...steps: readonly Step[]): TestGroup {
  return { name, description, budgetMinutes: 30, steps };
}

function minorShard(minor: string): TestGroup {
  return shard(
    `etcd-${minor}`,
    `contract tests and scenarios with etcd ${minor}`,
    { suite: 'contract', except: ['old-etcd-patches', 'minio'], env: etcd(minor) },
    { suite: 'scenario', files: VERSIONED_SCENARIOS, env: etcd(minor) },
  );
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
      ['exclusive/chart-lifecycle', 'exclusive/chart-switching'],
      env,
    ),
    e2eShard(
      `e2e-chart-faults${suffix}`,
      `the etcd chart with Helm ${helm}: incidents, reverts, late Secrets, and the upgrade from its first release`,
      ['exclusive/chart-incidents', 'exclusive/chart-reverts'],
      env,
    ),
  ];
}

/** Only the `random` shard differs from run to run. Its output shows the seed of each step. */
const SEED = String(1 + (Date.now() % 1_000_000));

export const SHARDS: readonly TestGroup[] = [
  shard('scenarios', 'the scenarios that are not in the gate, with etcd 3.6', {
    suite: 'scenario',
    files: OTHER_SCENARIOS,
    env: etcd('3.6'),
  }),
  minorShard('3.5'),
  minorShard('3.7'),
  shard(
    'slow',
    'a leader with late heartbeats, histories under known faults, and old etcd patch releases',
    { suite: 'contract', files: ['old-etcd-patches'] },
    {
      suite: 'scenario',
      files: ['late-heartbeats', 'histories'],
      env: { QUORATE_SOAK: '1', HISTORY_SEED: '203', HISTORY_RUNS: '4' },
    },
  ),
  shard('minio', 'the documented IAM policy, object lock and server-side encryption; needs micromamba', {
    suite: 'contract',
    files: ['minio'],
  }),
  shard(
    'random',
    'property tests, the simulator, damaged backups and histories with a new seed',
    { suite: 'unit', env: { QUORATE_TEST_SEED: SEED } },
    { suite: 'simulation', files: ['simulation'], env: { SIM_SEED: SEED, SIM_STEPS: '10000000' } },
    {
      suite: 'contract',
      files: ['damaged-backups', 'faulty-stores', 'killed-restores'],
      env: { ...etcd('3.6'), QUORATE_TEST_SEED: SEED },
    },
    { suite: 'scenario', files: ['histories'], env: { HISTORY_SEED: SEED, HISTORY_RUNS: '3' } },
  ),
  shard(
    'release',
    'the release build, and the linters of manifests and workflows',
    { command: ['make', '--no-print-directory', 'lint-manifests', 'lint-workflows'] },
    { suite: 'integration', files: ['release'] },
  ),
  e2eShard('e2e-lifecycle', 'creating, scaling, rolling updates, killed processes and the quickstart', [
    'creating',
    'scaling',
    'rolling',
    'processes',
    'quickstart',
  ]),
  e2eShard('e2e-data', 'volumes, backups, restores and adoption', [
    ...['volumes', 'growing', 'rolled-back', 'adopting', 'backups', 'recovering'],
    ...['production-sample', 'waiting/lost-namespace', 'waiting/scheduled-backups'],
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
  ]),
  e2eShard(
    'e2e-restore-kills',
    'restores and recoveries with a Pod killed in a random state',
    ['exclusive/restore-kills'],
    PLAIN,
  ),
  shard('restore-simulation', 'a million steps of the simulated operator, and its planted bugs', {
    suite: 'simulation',
    files: ['operator/million-steps', 'operator/planted-bugs'],
  }),
  e2eShard(
    'e2e-migration',
    'the migration page as written, under load; aborting; migrating away',
    ['exclusive/migrating', 'exclusive/leaving-quorate'],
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
    ['foreign-snapshots', 'foreign-volumes', 'replacing-volumes', 'exclusive/etcd-3.4-source'],
    PLAIN,
  ),
  shard('migration-simulation', 'more simulated migrations, and their planted bugs', {
    suite: 'simulation',
    files: ['migration/migrations', 'migration/planted-bugs'],
    env: { SIM_MIGRATION_FACTOR: '10' },
  }),
  shard('chart-simulation', 'more simulated releases of the etcd chart, and their planted bugs', {
    suite: 'simulation',
    files: ['chart/releases', 'chart/planted-bugs'],
    env: { SIM_CHART_FACTOR: '4' },
  }),
  e2eShard('e2e-configuration', 'TLS, authentication, invalid input, and a cluster without an operator', [
    ...['tls', 'auth', 'withheld-secrets', 'bad-input', 'related-objects', 'standalone', 'compaction'],
    ...['waiting/changing-users', 'waiting/expired-certificates', 'waiting/replacing-ca'],
    ...['waiting/turning-tls', 'waiting/unusable-certificates'],
  ]),
  ...chartShards('4', ''),
  ...chartShards('3', '-helm-3'),
  e2eShard(
    'e2e-chart-gitops',
    'the etcd chart under Flux, cert-manager and the steps of Argo CD, and the plugin for a release',
    [
      'exclusive/chart-flux',
      'exclusive/chart-cert-manager',
      'exclusive/chart-argo',
      'exclusive/chart-plugin',
    ],
    PLAIN,
  ),
  e2eShard(
    'e2e-applications',
    'the application recipes; needs micromamba, and a route to Service addresses',
    ['applications/application-calls', 'applications/real-applications'],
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
    ['creating', 'scaling', 'rolling', 'volumes', 'backups', 'recovering'],
    PLAIN,
  ),
  e2eShard('on-call', 'each alert fires in Prometheus, and its remedy works', ['on-call/incidents'], PLAIN),
  e2eShard('on-call-operator', 'the same for an operator that is down', ['on-call/operator-down'], PLAIN),
  shard('rbac', 'every RBAC permission was used by an e2e test; run it after all e2e groups', {
    command: ['node_modules/.bin/node', 'scripts/check-unused-permissions.ts'],
    needsAuditLog: true,
  }),
];
