import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { blockToTry, namesOf, pathsOf } from '../../../src/playground/local/cluster-paths-and-addresses.ts';
import {
  agentCommandLine,
  etcdCommandLine,
  type LocalPodTemplate,
} from '../../../src/playground/local/container-command-lines.ts';
import { LOW_MEMORY_ENVIRONMENT } from '../../../src/runtime/low-memory-settings.ts';

const BLOCK = blockToTry(0, 0);

const TEMPLATE: LocalPodTemplate = {
  names: namesOf('demo', 'default', BLOCK),
  clusterUid: 'set-1',
  block: BLOCK,
  paths: pathsOf('/state'),
  etcdVersion: '3.6.16',
  etcdPath: '/bin/etcd',
  agentEntry: ['/quorate.cjs'],
  agentEnv: { QUORATE_LOG_LEVEL: 'debug' },
  etcdOptions: { 'quota-backend-bytes': 1_000_000 },
  apiUrl: 'http://127.64.0.2:16443',
  graceSeconds: 30,
  supervisorMark: '1:2:/state',
  environment: { PATH: '/bin', QUORATE_API_TOKEN_FILE: '/token', ETCD_NAME: 'mine' },
};

describe('the commands of a Pod', () => {
  it('pass all required variables to the agent', () => {
    const { args, env } = agentCommandLine(TEMPLATE, 3, 'uid');
    assert.deepEqual(args.slice(-2), ['/quorate.cjs', 'agent']);
    assert.deepEqual(env, {
      PATH: '/bin',
      ETCD_NAME: 'mine',
      ...LOW_MEMORY_ENVIRONMENT,
      QUORATE_SUPERVISOR: '1:2:/state',
      QUORATE_CLUSTER: 'demo',
      QUORATE_CLUSTER_UID: 'set-1',
      QUORATE_FORM_COMMAND: "quorate form --state '/state' --without",
      QUORATE_NAMESPACE: 'default',
      QUORATE_SERVICE: 'demo-peer',
      QUORATE_CLUSTER_DOMAIN: 'cluster.local',
      QUORATE_POD_NAME: 'demo-3',
      QUORATE_POD_UID: 'uid',
      QUORATE_POD_IP: '127.64.0.13',
      QUORATE_HOST_TEMPLATE: '127.64.0.1{ordinal}',
      QUORATE_PEER_PORT: '2380',
      QUORATE_CLIENT_PORT: '2379',
      QUORATE_METRICS_PORT: '2381',
      QUORATE_AGENT_PORT: '2382',
      QUORATE_VOLUME: '/state/volumes/3',
      QUORATE_GATE: '/state/run/3/etcd.yaml',
      QUORATE_ETCD_VERSION: '3.6.16',
      QUORATE_ETCD_OPTIONS: '{"quota-backend-bytes":1000000}',
      QUORATE_DNS_SERVERS: '127.64.0.2:15353',
      QUORATE_API_URL: 'http://127.64.0.2:16443',
      QUORATE_GRACE_SECONDS: '30',
      QUORATE_RUNTIME_LAG_MS: '0',
      QUORATE_LOG_LEVEL: 'debug',
    });
  });

  it("pass only the path of the gate to etcd, and none of the user's ETCD_ variables", () => {
    assert.deepEqual(etcdCommandLine(TEMPLATE, 3), {
      file: '/bin/etcd',
      args: ['--config-file=/state/run/3/etcd.yaml'],
      cwd: '/proc',
      env: {
        GOTRACEBACK: 'none',
        PATH: '/bin',
        QUORATE_API_TOKEN_FILE: '/token',
        QUORATE_SUPERVISOR: '1:2:/state',
      },
    });
  });
});
