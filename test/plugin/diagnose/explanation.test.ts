import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { explain } from '../../../src/plugin/diagnose/explanation.ts';
import { explanationText } from '../../../src/plugin/output/explanation-text.ts';
import { noPaint } from '../../../src/runtime/terminal/paint.ts';
import { aCondition, aHappening, anExamination, aSeenPod, NOW_MS } from '../../support/an-observation.ts';

const PROGRAMS = { program: 'kubectl etcd -n prod', kubectl: 'kubectl -n prod' };

function firstLine(parts: Parameters<typeof anExamination>[0], member?: string): string {
  const text = explanationText(explain(anExamination(parts), member, PROGRAMS), noPaint);
  return text.split('\n')[0] ?? '';
}

function patch(spec: object): string {
  return `kubectl -n prod patch etcd demo --type=merge -p '${JSON.stringify({ spec })}'`;
}

const pulling = {
  reason: 'ImagePullBackOff',
  message: 'container etcd: Back-off pulling image "quay.io/coreos/etcd:v3.6.99"',
};
const crashing = { reason: 'CrashLoopBackOff', message: 'container etcd: back-off 10s restarting' };
const lost = aCondition(
  'QuorumLost',
  'True',
  'QuorumLost',
  'No majority answers. Gone: demo-0 (its volume is empty). Left: demo-2 (term 4, entry 8). Nothing is changed.',
);
const claim = {
  name: 'data-demo-2',
  ordinal: 2,
  uid: 'c',
  deleting: false,
  createdAtMs: NOW_MS,
  isNew: true,
  hasVolume: false,
  requestedBytes: undefined,
  capacityBytes: undefined,
};

describe('the first line names the cause, and the command against it', () => {
  const cases: Readonly<Record<string, readonly [Parameters<typeof anExamination>[0], string]>> = {
    'an image that is not there': [
      {
        pods: [aSeenPod(2, { ready: false, problem: pulling })],
        replicas: 1,
        status: { targetVersion: 'v3.6.99' },
      },
      `demo-2 does not start, since its image quay.io/coreos/etcd:v3.6.99 cannot be had. Next: ${patch({ version: 'v3.6.16' })}`,
    ],
    'too little memory': [
      {
        pods: [
          aSeenPod(0, {
            ready: false,
            problem: crashing,
            ends: [{ container: 'etcd', reason: 'OOMKilled', exitCode: 137, atMs: NOW_MS }],
          }),
        ],
        replicas: 1,
        spec: { resources: { limits: { memory: '2Gi' } } },
      },
      `demo-0 is killed for memory again and again. Next: ${patch({ resources: { limits: { memory: '4096Mi' } } })}`,
    ],
    'a StorageClass that is not there': [
      {
        claims: [claim],
        happenings: [
          aHappening('data-demo-2', 'ProvisioningFailed', {
            message: 'storageclass.storage.k8s.io "fsat" not found',
          }),
        ],
      },
      `demo-2 gets no volume: there is no StorageClass "fsat". Next: ${patch({ storage: { storageClassName: null } })}`,
    ],
    'a quota': [
      {
        pods: [aSeenPod(0)],
        happenings: [
          aHappening('demo', 'FailedCreate', {
            message: 'pods "demo-1" is forbidden: exceeded quota: small, used: 1',
          }),
        ],
      },
      'demo gets no Pod, since the quota small is used up. Next: kubectl -n prod describe resourcequota',
    ],
    'a node that is gone': [
      { pods: [aSeenPod(0), aSeenPod(1), aSeenPod(2, { ready: false, isNodeLost: true })] },
      'demo-2 is away with its node node2, which does not answer: bring that back. Next: kubectl describe node node2',
    ],
    'a quorum that is gone for good': [
      {
        pods: [0, 1, 2].map((ordinal) => aSeenPod(ordinal, { ready: false })),
        status: {
          phase: 'Failed',
          conditions: [lost],
          quorumLoss: {
            cause: 'VolumesLost',
            lostMembers: [{ name: 'demo-0', message: 'its volume is empty' }],
            nextRecovery: { generation: 2, attempt: 1 },
          },
        },
      },
      'Nothing can be written: the quorum is lost. Next: kubectl etcd -n prod recover demo',
    ],
    'members that hang': [
      {
        status: {
          members: [0, 1, 2].map((ordinal) => ({
            name: `demo-${ordinal}`,
            reason: ordinal === 0 ? 'QuorumLost' : 'EtcdUnresponsive',
          })),
          conditions: [aCondition('QuorumLost', 'True', 'QuorumLost', 'This voter knows no leader.')],
        },
      },
      'etcd of demo-1 and demo-2 hangs: it runs and answers nobody, so that nothing can be written. Next: kubectl -n prod delete pod demo-1 demo-2 --grace-period=1',
    ],
    'a right that the operator lacks': [
      {
        pods: [],
        replicas: undefined,
        status: {
          phase: 'Failed',
          conditions: [
            aCondition(
              'Available',
              'False',
              'SecretsForbidden',
              'The operator has no access to Secrets. To give it access: kubectl --namespace prod create rolebinding x --serviceaccount=etcd:operator',
            ),
          ],
        },
      },
      'The operator has no access to Secrets. Next: kubectl --namespace prod create rolebinding x --serviceaccount=etcd:operator',
    ],
    'a database that is nearly full': [
      {
        spec: { storage: { size: '10Gi' }, etcd: { quotaBackendBytes: '1Gi' } },
        status: {
          members: [
            {
              name: 'demo-0',
              reason: 'SpaceLow',
              message: 'Serving as leader. The database takes more than 80 % of its quota of 1074 MB.',
            },
          ],
        },
      },
      `demo-0: The database takes more than 80 % of its quota of 1074 MB. Next: ${patch({ etcd: { quotaBackendBytes: '2048Mi' } })}`,
    ],
    'a backup that has failed': [
      {
        status: {
          conditions: [
            aCondition(
              'BackupReady',
              'False',
              'BackupLate',
              'EtcdBackup nightly is behind: the one of today has failed. See: kubectl describe etcdbackup nightly',
            ),
          ],
        },
      },
      'EtcdBackup nightly is behind: the one of today has failed. Next: kubectl -n prod describe etcdbackup nightly',
    ],
    'a certificate of somebody’s own that ends': [
      {
        spec: { security: { tls: { enabled: true, certificateSecret: 'own', caSecret: 'ca' } } },
        status: {
          conditions: [
            aCondition('TLSReady', 'True', 'CertificateExpiring', 'The certificate expires soon.'),
          ],
        },
      },
      String.raw`The certificate expires soon. Next: kubectl -n prod patch secret own -p "{\"data\":{\"tls.crt\":\"$(base64 -w0 tls.crt)\",\"tls.key\":\"$(base64 -w0 tls.key)\"}}"`,
    ],
    'a pause that somebody forgot': [
      { status: { conditions: [aCondition('Progressing', 'False', 'Paused', 'spec.pause is true.')] } },
      `spec.pause is true. Next: ${patch({ pause: false })}`,
    ],
    'a version with a known hole': [
      {
        status: {
          conditions: [
            aCondition(
              'UpgradeBlocked',
              'False',
              'KnownBugs',
              'etcd 3.6.3 can fail. Set spec.version to 3.6.4 or newer.',
            ),
          ],
        },
      },
      `etcd 3.6.3 can fail. Next: ${patch({ version: 'v3.6.4' })}`,
    ],
  };
  for (const [what, [parts, line]] of Object.entries(cases)) {
    it(`of ${what}`, () => assert.equal(firstLine(parts), line));
  }

  it('of an operator that is scaled to nothing', () => {
    const operator = {
      namespace: 'etcd',
      name: 'op',
      isAvailable: false,
      isWanted: false,
      sinceMs: undefined,
    };
    const line = firstLine({ operators: [operator] });
    assert.match(line, /^No operator runs, .* Next: kubectl -n etcd scale deployment op --replicas=1$/);
  });
});

describe('an explanation', () => {
  it('offers no recovery while members only have to start again', () => {
    const parts = {
      pods: [aSeenPod(0, { ready: false, problem: crashing })],
      replicas: 1,
      status: { conditions: [lost] },
    };
    const { troubles } = explain(anExamination(parts), undefined, PROGRAMS);
    assert.deepEqual(
      troubles.map(({ reason }) => reason),
      ['CrashLoopBackOff', 'NoQuorum'],
    );
    assert.ok(troubles.every(({ remedy }) => !remedy.includes('recover')));
  });

  it('offers no recovery while Kubernetes calls a Pod ready', () => {
    assert.match(firstLine({ status: { conditions: [lost] } }), /Next: .* status demo --watch$/);
  });

  it('offers no recovery while Pods are missing', () => {
    const parts = { pods: [], status: { phase: 'Failed', conditions: [lost] } } as const;
    assert.match(
      firstLine(parts),
      /have no Pod, and Kubernetes does not say why\. Next: .* describe etcd demo$/,
    );
  });

  it('has no Pod deleted that would take its data along', () => {
    const parts = {
      spec: { storage: { medium: 'Ephemeral' } },
      status: { members: [{ name: 'demo-1', reason: 'EtcdUnresponsive' }], conditions: [lost] },
    } as const;
    assert.match(
      firstLine(parts),
      /^etcd of demo-1 hangs: .* Next: kubectl etcd -n prod status demo --watch$/,
    );
  });

  it('says so where all is well, or on its way', () => {
    assert.equal(firstLine({ probes: { 'demo-0': true } }), 'demo is well: 3 of 3 members serve.');
    const progress = aCondition('Progressing', 'True', 'Scaling', 'demo-3 joins.');
    assert.equal(
      firstLine({ status: { phase: 'Scaling', conditions: [progress] } }),
      'demo is Scaling, which takes its time: demo-3 joins.',
    );
  });

  it('does not call a cluster healthy from its status alone', () => {
    assert.match(firstLine({}), /neither a member nor the operator's Lease could confirm/);
    assert.match(
      firstLine({ probes: { 'demo-2': false } }),
      /^Nothing can be written|^No member confirms a quorum/,
    );
  });

  it('is about one member where one is named', () => {
    const pods = [aSeenPod(0), aSeenPod(1, { ready: false, problem: crashing })];
    assert.equal(firstLine({ pods, replicas: 2 }, 'demo-0'), 'demo-0 serves.');
    assert.match(
      firstLine({ pods, replicas: 2 }, 'demo-1'),
      /^demo-1 does not run: its container etcd ends again/,
    );
  });
});
