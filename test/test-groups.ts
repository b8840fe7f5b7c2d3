/**
 * The fixed lists of what the CI gate and each shard run. `test/architecture/test-groups.test.ts` fails if a test file
 * is in no group.
 */

import type { Step, TestGroup, Variables } from '../scripts/test-groups/test-group.ts';
import { AUTH, E2E_SHARDS, e2e, PLAIN, SEED, shard } from './e2e-shards.ts';

const etcd = (minor: string): Variables => ({ QUORATE_TEST_ETCD: minor });

const EXTENDED_SCENARIOS = [
  'forming',
  'demo',
  'leaving',
  'identity',
  'restoring',
  'histories',
  'histories/check-history',
];

const OTHER_SCENARIOS = [
  'address-families',
  'bad-input',
  'bench',
  'demo-over-ipv6',
  'differing-data',
  'failing-starts',
  'expired-certificate',
  'installation',
  'joining',
  'kill-points',
  'late-data',
  'local-cluster-commands',
  'monitoring',
  'names',
  'old-data',
  'outages',
  'resizing',
  'rolled-back',
  'unusable-data',
  'scaling',
  'scaling-in-at-risk',
  'space',
  'startup-probe',
  'upgrading',
];

/** These scenario files have tests that are repeated for each etcd minor. */
const VERSIONED_SCENARIOS = [
  'address-families',
  'differing-data',
  'forming',
  'identity',
  'joining',
  'leaving',
  'names',
  'resizing',
  'rolled-back',
  'scaling-in-at-risk',
  'space',
  'unusable-data',
];

/** These contract tests are not in the gate. Those of MinIO and SeaweedFS need micromamba. */
const STORE_CONTRACTS = ['azure-store', 'gcs-store', 'broken-transfers', 'minio', 'seaweedfs'];

/** These contract tests do not depend on the etcd minor. */
const UNVERSIONED_CONTRACTS = [
  ...STORE_CONTRACTS,
  ...[
    'bare-test-cluster',
    'cluster-api',
    'fake-auth-api',
    'fake-etcd',
    'old-etcd-patches',
    'replayed-history',
  ],
  ...['s3-store', 'source-clients', 'store-addresses', 'volume-store', 'wal-v2-entries'],
];

function smokeTest(minor: string): Step {
  return {
    suite: 'scenario',
    files: ['identity', 'unusable-data', 'leaving'],
    titles: ['F12: a wiped member never votes under its old ID', 'F42: all Pods deleted at once come back'],
    env: etcd(minor),
  };
}

/** Tests the installation and the generated objects on the API server of another Kubernetes version. */
function onApiServer(version: string): Step {
  return { suite: 'integration', files: ['install', 'operator-platform'], env: { KUBE_VERSION: version } };
}

/** `make test`, `make test-extended` and `make test-kubernetes` each run one of these groups. */
export const GATE: readonly TestGroup[] = [
  {
    name: 'core',
    description:
      'gate: types, lint, unit tests, each simulator and real agents; needs only what the demo needs',
    budgetMinutes: 6,
    steps: [
      { command: ['make', '--no-print-directory', 'check'] },
      { suite: 'unit', env: etcd('3.6') },
      {
        suite: 'simulation',
        files: ['simulation', 'operator/restores', 'migration/stories', 'chart/releases'],
        titles: [
          'no invariant breaks',
          'finish a restore although a terminating Pod',
          'starts again on the volumes of members that have left',
          'keep their invariants in each story',
        ],
        env: { SIM_STEPS: '200000' },
      },
      smokeTest('3.6'),
    ],
  },
  {
    name: 'extended',
    description: 'gate: coverage, contract tests, long simulations, more scenarios, and etcd 3.5 and 3.7',
    budgetMinutes: 20,
    steps: [
      { suite: 'unit', checksCoverage: true },
      {
        suite: 'contract',
        except: ['old-etcd-patches', ...STORE_CONTRACTS],
        env: etcd('3.6'),
      },
      {
        suite: 'simulation',
        except: [
          'operator/million-steps',
          'operator/planted-bugs',
          'migration/planted-bugs',
          'chart/planted-bugs',
        ],
      },
      { suite: 'scenario', files: EXTENDED_SCENARIOS, env: etcd('3.6') },
      smokeTest('3.5'),
      smokeTest('3.7'),
    ],
  },
  {
    name: 'kubernetes',
    description: 'gate: integration tests, and the main e2e tests with TLS and authentication',
    budgetMinutes: 35,
    steps: [
      { suite: 'integration', except: ['release'] },
      ...['v1.22.4', 'v1.25.3', 'v1.29.4'].map(onApiServer),
      {
        suite: 'e2e',
        files: [
          'creating',
          'scaling',
          'rolling',
          'volumes',
          'backups',
          'recovering',
          'chart-release',
          'migrating',
        ],
        titles: [
          'a cluster of 3 that is applied becomes available',
          'kubectl scale etcdcluster grows and shrinks a cluster',
          'etcd goes from v3.5.35 to v3.6.16',
          'the Pod of the leader is deleted with its volume',
          'a backup that is applied is stored',
          'a cluster gets back what it had',
          'kubectl etcd recover restores the quorum',
          'a release of the chart installs, restores and recovers',
          'a StatefulSet with one member migrates',
        ],
        env: AUTH,
      },
      { suite: 'e2e', files: ['exclusive/earlier-release'], env: AUTH },
    ],
  },
];

function minorSteps(minor: string): readonly Step[] {
  return [
    { suite: 'contract', except: UNVERSIONED_CONTRACTS, env: etcd(minor) },
    { suite: 'scenario', files: VERSIONED_SCENARIOS, env: etcd(minor) },
  ];
}

const seed = String(SEED);

export const SHARDS: readonly TestGroup[] = [
  shard(
    'scenarios',
    40,
    'the scenarios that are not in the gate, late heartbeats, and histories under known and new faults',
    { suite: 'scenario', files: OTHER_SCENARIOS, env: etcd('3.6') },
    {
      suite: 'scenario',
      files: ['late-heartbeats', 'histories'],
      env: { QUORATE_SOAK: '1', HISTORY_SEED: '203', HISTORY_RUNS: '4' },
    },
    { suite: 'scenario', files: ['histories'], env: { HISTORY_SEED: seed, HISTORY_RUNS: '3' } },
  ),
  shard('disks', 30, 'damaged data, slow disks and power cuts with each etcd minor', {
    suite: 'scenario',
    files: ['damaged-data', 'power-cut-points', 'power-cuts', 'slow-disk'],
  }),
  shard(
    'etcd-versions',
    40,
    'contract tests and scenarios with etcd 3.5 and 3.7, and old patch releases',
    ...minorSteps('3.5'),
    ...minorSteps('3.7'),
    { suite: 'contract', files: ['old-etcd-patches'] },
  ),
  shard(
    'stores',
    15,
    'Azurite, a GCS emulator, MinIO and SeaweedFS, and damaged backups with a new seed',
    { suite: 'contract', files: STORE_CONTRACTS },
    {
      suite: 'contract',
      files: ['damaged-backups', 'faulty-stores', 'killed-restores'],
      env: { ...etcd('3.6'), QUORATE_TEST_SEED: seed },
    },
  ),
  shard(
    'simulations',
    40,
    'long runs of every simulator, their planted bugs, and property tests with a new seed',
    {
      suite: 'simulation',
      files: [
        ...[
          'operator/million-steps',
          'operator/planted-bugs',
          'migration/migrations',
          'migration/planted-bugs',
        ],
        ...['chart/releases', 'chart/planted-bugs'],
      ],
      env: { SIM_MIGRATION_FACTOR: '10', SIM_CHART_FACTOR: '4' },
    },
    {
      suite: 'simulation',
      files: ['simulation', 'operator/campaigns'],
      env: { SIM_SEED: seed, SIM_STEPS: '10000000', SIM_CAMPAIGNS: '40' },
    },
    { suite: 'unit', env: { QUORATE_TEST_SEED: seed } },
  ),
  shard(
    'release',
    20,
    'the release build, the quickstart with its artifacts, and the linters of manifests and workflows',
    { command: ['make', '--no-print-directory', 'lint-manifests', 'lint-workflows'] },
    { suite: 'integration', files: ['release'] },
    e2e(PLAIN, 'exclusive/release-artifacts'),
  ),
  {
    ...shard(
      'kubernetes-versions',
      30,
      'the main e2e tests without TLS on Kubernetes 1.29, and the generated objects on the newest API server',
      e2e(PLAIN, 'scaling', 'volumes', 'rolling', 'creating', 'backups', 'recovering', 'chart-release'),
      onApiServer('v1.37.3'),
    ),
    kubernetesVersion: 'v1.29.4',
  },
  ...E2E_SHARDS,
  shard('rbac', 5, 'every RBAC permission was used by an e2e test; run it after all other groups', {
    command: ['node_modules/.bin/node', 'scripts/check-unused-permissions.ts'],
  }),
];

/** The names that `make test-shard` accepted earlier, by the shards that now have their tests. */
const FORMER_NAMES: Readonly<Record<string, readonly string[]>> = {
  scenarios: ['slow', 'random'],
  disks: ['scenarios'],
  'etcd-versions': ['etcd-3.5', 'etcd-3.7', 'slow'],
  stores: ['minio', 'random'],
  simulations: ['random', 'restore-simulation', 'migration-simulation', 'chart-simulation'],
  'kubernetes-versions': ['kubernetes-newest', 'kubernetes-1.29', 'e2e-plain'],
  'e2e-lifecycle': [
    'e2e-data',
    'e2e-damage',
    'e2e-loads',
    'e2e-maintenance',
    'e2e-configuration',
    'e2e-imports',
  ],
  'e2e-backups': ['e2e-data', 'e2e-restores', 'e2e-histories', 'e2e-restore-kills', 'e2e-site-loss'],
  'e2e-security': ['e2e-configuration'],
  'e2e-migration': ['e2e-data', 'e2e-imports', 'e2e-migration-kills', 'e2e-migration-faults'],
  'e2e-chart': [
    'e2e-chart-faults',
    'e2e-chart-helm-3',
    'e2e-chart-faults-helm-3',
    'e2e-chart-gitops',
    'e2e-bitnami',
    'e2e-renewed-ca',
  ],
  'e2e-platform': ['e2e-outages', 'e2e-applications', 'e2e-incidents'],
  'e2e-upgrades': ['e2e-maintenance', 'e2e-migration-faults'],
  'on-call': ['on-call-operator'],
  campaign: ['e2e-overlaps', 'e2e-chart-overlaps'],
};

/** Returns the group with this name, or the shards that have taken over the tests of a former one. */
export function groupsNamed(name: string): readonly TestGroup[] {
  return [...GATE, ...SHARDS].filter(
    (group) => group.name === name || FORMER_NAMES[group.name]?.includes(name),
  );
}

/** A skipped test fails a shard and the qualification, unless its file is listed here. */
export const ALLOWED_SKIPS: Readonly<Record<string, string>> = {
  'test/e2e/chart-bitnami.test.ts':
    'It needs the sources of third-party charts and images, which this repository does not distribute.',
};
