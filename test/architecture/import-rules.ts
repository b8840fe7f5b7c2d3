/** The rules that `import-rules.test.ts` checks. All paths are relative to `src`, unless they start with `src/`. */

const BASE = ['model', 'runtime'];
const KUBERNETES = [...BASE, 'api', 'resources', 'cluster', 'adapters/kube', 'adapters/controller-runtime'];
const CLI = ['runtime/cli', 'runtime/terminal'];
const adapters = (...names: readonly string[]): string[] => names.map((name) => `adapters/${name}`);
const operator = (...names: readonly string[]): string[] => names.map((name) => `operator/${name}`);
const playground = (...names: readonly string[]): string[] => names.map((name) => `playground/${name}`);

/**
 * The components that each component may import. A file belongs to the component with the longest matching path. Two
 * programs import others: the playground runs them on a laptop, and the etcd chart reuses the backup and restore Jobs.
 */
export const ALLOWED_IMPORTS: Readonly<Record<string, readonly string[]>> = {
  model: [],
  runtime: ['model'],
  'runtime/cli': BASE,
  'runtime/terminal': [],
  api: ['model', 'adapters/kube'],
  resources: ['model', 'api', 'adapters/kube'],
  // The rules about a cluster that the operator, the etcd chart and the playground share.
  cluster: [...BASE, 'api', 'resources', ...adapters('etcd', 'kube', 'pki')],
  'backup-catalog': [...BASE, 'api', 'adapters/backup-store'],

  'adapters/controller-runtime': ['runtime', 'adapters/kube'],
  'adapters/dns': BASE,
  'adapters/etcd': BASE,
  'adapters/kube': ['runtime'],
  'adapters/pki': ['runtime'],
  'adapters/backup-store': ['runtime'],
  'adapters/transfer': [...BASE, ...adapters('pki', 'volume')],
  'adapters/volume': [...BASE, 'adapters/etcd'],

  '': ['agent', 'operator', 'jobs', 'chart', 'resources', 'runtime', 'runtime/cli'],

  'agent/decide': ['model'],
  'agent/chart': [...BASE, 'api', 'resources', 'cluster', ...adapters('etcd', 'kube', 'pki')],
  agent: [
    ...BASE,
    'agent/decide',
    'agent/chart',
    'runtime/cli',
    ...adapters('dns', 'etcd', 'kube', 'pki', 'volume', 'transfer'),
  ],

  // In the operator, data flows from observation through planning and reconciliation to status.
  'operator/objects': KUBERNETES,
  'operator/tls': [...KUBERNETES, 'adapters/pki', 'operator/objects'],
  'operator/auth': [...KUBERNETES, 'adapters/etcd', 'operator/objects'],
  'operator/connection': [...KUBERNETES, ...operator('objects', 'tls', 'auth')],
  'operator/webhook': [...KUBERNETES, 'adapters/pki'],
  'operator/cluster/observe': [...KUBERNETES, 'operator/objects'],
  'operator/cluster/plan': [...KUBERNETES, ...operator('auth', 'tls')],
  'operator/cluster/reconcile': [
    ...KUBERNETES,
    ...operator('cluster/observe', 'cluster/plan', 'objects', 'tls', 'auth', 'backup'),
    'operator/connection',
  ],
  'operator/cluster/status': [...KUBERNETES, ...operator('cluster/observe', 'cluster/plan', 'tls')],
  'operator/cluster': [
    ...KUBERNETES,
    ...operator('cluster/observe', 'cluster/plan', 'cluster/reconcile', 'cluster/status', 'objects', 'tls'),
  ],
  'operator/backup': [...KUBERNETES, ...operator('cluster/observe', 'objects')],
  'operator/restore': [
    ...KUBERNETES,
    ...operator('cluster/observe', 'cluster/plan', 'objects', 'backup'),
    'jobs/backup-format',
  ],
  operator: [
    ...KUBERNETES,
    'runtime/cli',
    ...adapters('dns', 'etcd', 'pki'),
    ...operator('cluster', 'cluster/observe', 'cluster/reconcile'),
    ...operator('auth', 'backup', 'connection', 'objects', 'restore', 'tls', 'webhook'),
  ],

  'jobs/backup-format': [...BASE, 'backup-catalog', ...adapters('etcd', 'backup-store')],
  jobs: [
    ...BASE,
    'jobs/backup-format',
    'api',
    'resources',
    'cluster',
    'backup-catalog',
    ...adapters('dns', 'etcd', 'kube', 'pki', 'backup-store', 'transfer'),
  ],

  chart: [...KUBERNETES, 'backup-catalog', 'jobs', ...adapters('etcd', 'pki', 'transfer')],

  plugin: [...KUBERNETES, ...CLI, 'backup-catalog', 'jobs', 'adapters/backup-store'],

  'playground/install': BASE,
  'playground/local': [...BASE, 'cluster', 'resources', ...adapters('dns', 'etcd', 'volume', 'transfer')],
  'playground/demo': [...BASE, 'adapters/etcd', 'runtime/terminal', 'playground/local'],
  'playground/commands': [
    ...BASE,
    ...CLI,
    'backup-catalog',
    'jobs',
    'jobs/backup-format',
    ...adapters('etcd', 'backup-store'),
    ...playground('install', 'local', 'demo'),
  ],
};

/** Returns the component of a file such as `src/model/member.ts`. */
export function componentOf(path: string): string {
  const matching = Object.keys(ALLOWED_IMPORTS).filter((name) => path.startsWith(`src/${name}/`));
  return matching.toSorted((a, b) => b.length - a.length)[0] ?? '';
}

/** The only files that may import each library. */
export const LIBRARIES: Readonly<Record<string, readonly string[]>> = {
  etcd3: ['src/**/etcd3-*.ts'],
  cockatiel: ['src/adapters/etcd/etcd3-*.ts'],
  '@grpc/grpc-js': ['src/**/etcd3-*.ts'],
  'dns-packet': ['src/adapters/dns/*.ts', 'src/playground/local/dns-*.ts'],
  undici: ['src/playground/install/*.ts', 'src/adapters/kube/connection-pool.ts'],
  socks: ['src/adapters/kube/connection-pool.ts'],
  croner: ['src/operator/backup/next-scheduled-run-time.ts'],
  pino: ['src/runtime/logger.ts'],
  'prom-client': [
    'src/agent/agent-metrics.ts',
    'src/agent/http/status-server.ts',
    'src/operator/*.ts',
    'src/operator/cluster/*.ts',
    'src/runtime/process-metrics.ts',
  ],
  commander: [
    'src/runtime/cli/*.ts',
    'src/{agent,operator}/*command.ts',
    'src/runtime/terminal/output-option.ts',
    'src/plugin/commands/*.ts',
    'src/playground/commands/*.ts',
  ],
  'cli-table3': ['src/runtime/terminal/*.ts', 'src/playground/*/*.ts'],
  'js-yaml': ['src/runtime/terminal/print-result.ts', 'src/adapters/kube/kube-config-files.ts'],
  '@bomb.sh/tab': ['src/plugin/commands/run-complete.ts'],
  '@peculiar/x509': ['src/adapters/pki/x509-issuer.ts'],
  'reflect-metadata': ['src/adapters/pki/x509-issuer.ts'],
  '@kubernetes/client-node': [
    'src/adapters/kube/kube-config-{files,users}.ts',
    'src/adapters/kube/kubernetes-models.ts',
  ],
  '@aws-sdk/client-s3': ['src/adapters/backup-store/s3-*.ts'],
  '@azure/identity': ['src/adapters/backup-store/azure-store.ts'],
  '@azure/storage-blob': ['src/adapters/backup-store/azure-store.ts'],
  '@google-cloud/storage': ['src/adapters/backup-store/gcs-store.ts'],
  yauzl: ['src/jobs/restore/unpack-snapshot.ts'],
  valibot: ['src/!(runtime)/**/*.ts'],
};
