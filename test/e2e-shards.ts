/** The shards that need a Kubernetes cluster. See `test-groups.ts`. */
import type { Step, TestGroup, TestStep, Variables } from '../scripts/test-groups/test-group.ts';

/** `auth` is TLS with etcd authentication. */
export const AUTH = { QUORATE_E2E_SECURITY: 'auth' };
export const PLAIN = { QUORATE_E2E_SECURITY: 'plain' };

/** Only the steps with this seed differ from run to run. Their output shows it. */
export const SEED = Number(process.env['GROUP_SEED']) || 1 + (Date.now() % 1_000_000);

export function shard(
  name: string,
  budgetMinutes: number,
  description: string,
  ...steps: readonly Step[]
): TestGroup {
  return { name, description, budgetMinutes, steps };
}

/** The files of one step share an operator, and run in parallel as far as their directories allow. Long files come first. */
export function e2e(env: Variables, ...files: readonly string[]): TestStep {
  return { suite: 'e2e', files, env };
}

const HELM_3 = { ...PLAIN, QUORATE_E2E_HELM: '3' };

function newCampaigns(file: string, offset: number, count: number, env = PLAIN): TestStep {
  return e2e(
    { ...env, CAMPAIGN_SEED: String(SEED + offset), CAMPAIGN_SEEDS: String(count) },
    `exclusive/${file}`,
  );
}

export const E2E_SHARDS: readonly TestGroup[] = [
  shard(
    'e2e-lifecycle',
    80,
    'creating, scaling, rolling updates, volumes, damaged data, defragmentation and heavy loads',
    e2e(
      AUTH,
      ...['scaling', 'volumes', 'rolling', 'creating', 'processes', 'growing', 'rolled-back', 'damaged-data'],
      ...['bad-input', 'related-objects', 'standalone', 'compaction', 'quickstart', 'production-sample'],
      ...['exclusive/defragmenting', 'exclusive/filling'],
    ),
    e2e(PLAIN, 'replacing-volumes', 'reverting-storage', 'stale-volumes', 'exclusive/loads'),
  ),
  shard(
    'e2e-backups',
    60,
    'backups, restores, backup histories, recoveries, and the loss of a site',
    e2e(
      AUTH,
      ...['waiting/broken-backups', 'interrupted-restores', 'histories', 'waiting/backup-pods', 'backups'],
      ...['waiting/scheduled-backups', 'waiting/lost-namespace', 'repeated-restores', 'predecessor'],
      ...['recovering', 'copied-namespace', 'stored-spec', 'exclusive/site-loss'],
    ),
    e2e(PLAIN, 'exclusive/restore-kills'),
  ),
  shard(
    'e2e-security',
    40,
    'TLS, CA rotation, cert-manager, authentication and tokens',
    e2e(
      AUTH,
      ...['tls', 'auth', 'withheld-secrets', 'tokens'],
      ...[
        'waiting/changing-users',
        'waiting/expired-certificates',
        'waiting/replacing-ca',
        'waiting/turning-tls',
      ],
      'waiting/unusable-certificates',
    ),
  ),
  shard(
    'e2e-migration',
    60,
    'live migrations with faults, snapshots of other tools, adopted volumes, and etcd 3.4',
    e2e(
      PLAIN,
      ...['migrating', 'leaving-quorate', 'foreign-snapshots', 'foreign-volumes', 'etcd-3.4-source'],
      ...['exclusive/migration-kills', 'exclusive/migration-faults'],
    ),
    e2e(AUTH, 'adopting'),
  ),
  shard(
    'e2e-chart',
    115,
    'the etcd chart with Helm 4 and Helm 3, Flux, cert-manager and the steps of Argo CD, and the switch from Bitnami',
    e2e(
      PLAIN,
      ...[
        'chart-lifecycle',
        'chart-incidents',
        'chart-reverts',
        'chart-requests',
        'chart-switching',
        'chart-switch-keeps',
      ],
      ...[
        'chart-bitnami-values',
        'chart-bitnami',
        'chart-flux',
        'chart-argo',
        'chart-plugin',
        'chart-volumes',
      ],
      ...['exclusive/chart-renewed-ca', 'exclusive/chart-cert-manager'],
    ),
    // The two versions differ in how they apply, wait and roll back.
    e2e(
      HELM_3,
      'chart-lifecycle',
      'chart-reverts',
      'chart-incidents',
      'chart-requests',
      'chart-switching',
      'chart-bitnami-values',
    ),
  ),
  shard(
    'e2e-platform',
    60,
    'lost nodes, the API server, DNS, blocked traffic, the commands for incidents, and real applications',
    e2e(
      AUTH,
      ...['platform', 'cached-dns', 'exclusive/dead-node', 'exclusive/nodes', 'exclusive/lost-quorum'],
      ...['exclusive/api-server', 'exclusive/incident-commands'],
      ...['applications/application-calls', 'applications/real-applications'],
    ),
  ),
  shard(
    'e2e-upgrades',
    45,
    'restarts of the operator, and upgrades from earlier releases and back',
    e2e(
      AUTH,
      'exclusive/last-release',
      'exclusive/operator',
      'exclusive/format-1-restores',
      'exclusive/ordinary-sidecar',
    ),
    e2e(PLAIN, 'exclusive/migration-upgrades'),
  ),
  shard(
    'on-call',
    60,
    'each alert fires in Prometheus, and its remedy works',
    e2e(PLAIN, 'on-call/incidents', 'on-call/operator-down'),
  ),
  shard(
    'campaign',
    110,
    'the saved campaigns, and campaigns with new seeds, for the operator and the etcd chart',
    e2e(PLAIN, 'exclusive/campaign', 'exclusive/campaign-chart'),
    newCampaigns('campaign', 0, 2),
    newCampaigns('campaign-chart', 0, 2),
    newCampaigns('campaign-chart', 2, 2, HELM_3),
  ),
];
