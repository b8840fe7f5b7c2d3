/**
 * The fixed lists of what the CI gate and each shard run. `test/architecture/test-groups.test.ts` fails if a test file
 * is in no group.
 */

import type { Step, TestGroup, Variables } from '../scripts/test-groups/test-group.ts';
import { AUTH, E2E_SHARDS, shard } from './e2e-shards.ts';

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

/** The shards of the etcd minors run these contract tests. */
const STORE_CONTRACTS = ['azure-store', 'gcs-store', 'broken-transfers'];

/** The tests of these stores need micromamba. */
const CONDA_STORES = ['minio', 'seaweedfs'];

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
        except: ['old-etcd-patches', ...CONDA_STORES, ...STORE_CONTRACTS],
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
    budgetMinutes: 30,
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

function minorShard(minor: string): TestGroup {
  return shard(
    `etcd-${minor}`,
    `contract tests and scenarios with etcd ${minor}`,
    { suite: 'contract', except: ['old-etcd-patches', ...CONDA_STORES], env: etcd(minor) },
    { suite: 'scenario', files: VERSIONED_SCENARIOS, env: etcd(minor) },
  );
}

/** Only the `random` shard differs from run to run. Its output shows the seed of each step. */
const SEED = String(1 + (Date.now() % 1_000_000));

export const SHARDS: readonly TestGroup[] = [
  shard('scenarios', 'the scenarios that are not in the gate, with etcd 3.6', {
    suite: 'scenario',
    files: OTHER_SCENARIOS,
    env: etcd('3.6'),
  }),
  shard('disks', 'damaged data, slow disks and power cuts with each etcd minor; needs root', {
    suite: 'scenario',
    files: ['damaged-data', 'power-cut-points', 'power-cuts', 'slow-disk'],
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
  shard('minio', 'MinIO with the documented IAM policy and object lock, and SeaweedFS; needs micromamba', {
    suite: 'contract',
    files: CONDA_STORES,
  }),
  shard(
    'random',
    'property tests, the simulator, damaged backups and histories with a new seed',
    { suite: 'unit', env: { QUORATE_TEST_SEED: SEED } },
    { suite: 'simulation', files: ['simulation'], env: { SIM_SEED: SEED, SIM_STEPS: '10000000' } },
    { suite: 'simulation', files: ['operator/campaigns'], env: { SIM_SEED: SEED, SIM_CAMPAIGNS: '40' } },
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
  shard('restore-simulation', 'a million steps of the simulated operator, and its planted bugs', {
    suite: 'simulation',
    files: ['operator/million-steps', 'operator/planted-bugs'],
  }),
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
  shard(
    'kubernetes-newest',
    'the installation and the generated objects on the newest API server, which Go builds',
    onApiServer('v1.37.3'),
  ),
  shard('kubernetes-1.29', 'the shard e2e-plain on its own cluster of Kubernetes 1.29; needs root', {
    command: ['env', 'KUBE_VERSION=v1.29.4', '.ci/with-kubernetes', 'make', 'test-shard', 'NAME=e2e-plain'],
  }),
  ...E2E_SHARDS,
  shard('rbac', 'every RBAC permission was used by an e2e test; run it after all e2e groups', {
    command: ['node_modules/.bin/node', 'scripts/check-unused-permissions.ts'],
    needsAuditLog: true,
  }),
];
