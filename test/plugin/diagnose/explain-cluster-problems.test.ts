import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { EtcdClusterStatus } from '../../../src/api/types/cluster-status.ts';
import { explain } from '../../../src/plugin/diagnose/explain-cluster-problems.ts';
import { formatProblemExplanation } from '../../../src/plugin/output/format-problem-explanation.ts';
import { readBackup } from '../../../src/resources/read/parse-backup-resource.ts';
import { readRestore } from '../../../src/resources/read/parse-restore-resource.ts';
import { noPaint } from '../../../src/runtime/terminal/text-colors.ts';
import {
  aCondition,
  ago,
  anExamination,
  anInspectedPod,
  aTimelineEntry,
  NOW_MS,
} from '../../support/examination-fixture.ts';

const PROGRAMS = { program: 'kubectl etcd -n prod', kubectl: 'kubectl -n prod' };

function firstLine(parts: Parameters<typeof anExamination>[0], member?: string): string {
  const text = formatProblemExplanation(explain(anExamination(parts), member, PROGRAMS), noPaint);
  return text.split('\n')[0] ?? '';
}

function patch(spec: object): string {
  return `kubectl -n prod patch etcd demo --type=merge -p '${JSON.stringify({ spec })}'`;
}

const pulling = {
  reason: 'ImagePullBackOff',
  container: 'etcd',
  message: 'container etcd: Back-off pulling image "quay.io/coreos/etcd:v3.6.99"', // prose-check: allow
};
const crashing = {
  reason: 'CrashLoopBackOff',
  container: 'etcd',
  message: 'container etcd: back-off 10s restarting', // prose-check: allow
};
const lost = aCondition(
  'QuorumLost',
  'True',
  'QuorumLost',
  'No majority answers. Gone: demo-0 (its volume is empty). Left: demo-2 (term 4, entry 8). Nothing is changed.',
);
/** `reason` is that of the agent of demo-0. The other members have lost their data. */
const withoutSurvivor = (reason: string | undefined, deleting = false) => ({
  pods: [0, 1, 2].map((ordinal) =>
    anInspectedPod(ordinal, { ready: false, deleting: deleting && ordinal === 0 }),
  ),
  status: {
    phase: 'Failed',
    conditions: [lost],
    members: [
      { name: 'demo-0', ...(reason && { reason }) },
      ...['demo-1', 'demo-2'].map((name) => ({ name, reason: 'QuorumLost' })),
    ],
    quorumLoss: {
      cause: 'VolumesLost',
      lostMembers: [{ name: 'demo-1', message: 'data is damaged' }],
      canRecoverFromSurvivor: false,
      nextRecovery: { generation: 2, attempt: 1 },
    },
  } satisfies Partial<EtcdClusterStatus>,
});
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

describe('the first line names the cause and the next command', () => {
  const cases: Readonly<Record<string, readonly [Parameters<typeof anExamination>[0], string]>> = {
    'a missing image': [
      {
        pods: [anInspectedPod(2, { ready: false, problem: pulling })],
        replicas: 1,
        status: { targetVersion: 'v3.6.99' },
      },
      `demo-2 cannot start: failed to pull image quay.io/coreos/etcd:v3.6.99. Next: ${patch({ version: 'v3.6.16' })}`,
    ],
    'too little memory': [
      {
        pods: [
          anInspectedPod(0, {
            ready: false,
            problem: crashing,
            ends: [{ container: 'etcd', reason: 'OOMKilled', exitCode: 137, atMs: NOW_MS }],
          }),
        ],
        replicas: 1,
        spec: { resources: { limits: { memory: '2Gi' } } },
      },
      `demo-0 cannot run: the container keeps running out of memory. Next: ${patch({ resources: { limits: { memory: '4096Mi' } } })}`,
    ],
    'a missing StorageClass': [
      {
        claims: [claim],
        recentEvents: [
          aTimelineEntry('data-demo-2', 'ProvisioningFailed', {
            message: 'storageclass.storage.k8s.io "fsat" not found',
          }),
        ],
      },
      `demo-2 cannot get a volume: StorageClass "fsat" does not exist. Next: ${patch({ storage: { storageClassName: null } })}`,
    ],
    'an exceeded ResourceQuota': [
      {
        pods: [anInspectedPod(0)],
        recentEvents: [
          aTimelineEntry('demo', 'FailedCreate', {
            message: 'pods "demo-1" is forbidden: exceeded quota: small, used: 1',
          }),
        ],
      },
      'demo cannot proceed: ResourceQuota small would be exceeded. Next: kubectl -n prod describe resourcequota',
    ],
    'a lost node': [
      { pods: [anInspectedPod(0), anInspectedPod(1), anInspectedPod(2, { ready: false, isNodeLost: true })] },
      'demo-2: Node node2 is not responding. Next: kubectl etcd -n prod replace demo demo-2',
    ],
    'permanent quorum loss': [
      {
        pods: [0, 1, 2].map((ordinal) => anInspectedPod(ordinal, { ready: false })),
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
      'The cluster cannot accept writes: quorum is lost. Next: kubectl etcd -n prod recover demo',
    ],
    'a lost quorum without a survivor': [
      withoutSurvivor('QuorumLost'),
      'The cluster cannot accept writes: quorum is lost. Next: kubectl etcd -n prod recover demo --from-backup',
    ],
    'a lost quorum while the agent of a possible survivor is starting': [
      withoutSurvivor(undefined),
      'The cluster cannot accept writes: quorum is lost. Next: kubectl etcd -n prod recover demo',
    ],
    'a lost quorum while the Pod of a possible survivor is being deleted': [
      withoutSurvivor('QuorumLost', true),
      'The cluster cannot accept writes: quorum is lost. Next: kubectl etcd -n prod recover demo',
    ],
    'hung members': [
      {
        status: {
          members: [0, 1, 2].map((ordinal) => ({
            name: `demo-${ordinal}`,
            reason: ordinal === 0 ? 'QuorumLost' : 'EtcdUnresponsive',
          })),
          conditions: [aCondition('QuorumLost', 'True', 'QuorumLost', 'This voter knows no leader.')],
        },
      },
      'The cluster cannot accept writes: etcd is running but not responding on demo-1 and demo-2. Next: kubectl -n prod delete pod demo-1 demo-2 --grace-period=1',
    ],
    'a missing RBAC permission of the operator': [
      {
        pods: [],
        replicas: undefined,
        operators: [
          {
            namespace: 'etcd',
            name: 'op',
            isAvailable: true,
            isWanted: true,
            sinceMs: undefined,
            secretsAccess: { clusterRole: 'x', serviceAccount: 'etcd:operator' },
          },
        ],
        status: {
          phase: 'Failed',
          conditions: [
            aCondition('Available', 'False', 'SecretsForbidden', 'The operator has no access to Secrets.'),
          ],
        },
      },
      'The operator has no access to Secrets. Next: kubectl -n prod create rolebinding x --clusterrole=x --serviceaccount=etcd:operator',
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
      `demo-0 may soon reject writes: the database is close to its quota. Next: ${patch({ etcd: { quotaBackendBytes: '2048Mi' } })}`,
    ],
    'a failed backup': [
      {
        backups: [
          readBackup({
            metadata: { name: 'nightly', uid: 'u', resourceVersion: '1' },
            spec: { schedule: '@daily' },
          }),
        ],
        status: {
          conditions: [
            aCondition('BackupReady', 'False', 'BackupLate', 'EtcdBackup nightly: The last run failed.'),
          ],
        },
      },
      'EtcdBackup nightly: The last run failed. Next: kubectl -n prod describe etcdbackup nightly',
    ],
    'an expiring user-provided certificate': [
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
    'a paused cluster': [
      { status: { conditions: [aCondition('Progressing', 'False', 'Paused', 'spec.pause is true.')] } },
      `spec.pause is true. Next: ${patch({ pause: false })}`,
    ],
    'a version with a known bug': [
      {
        status: {
          targetVersion: 'v3.6.3',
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
      `etcd 3.6.3 can fail. Next: ${patch({ version: 'v3.6.16' })}`,
    ],
  };
  for (const [what, [parts, line]] of Object.entries(cases)) {
    it(`for ${what}`, () => assert.equal(firstLine(parts), line));
  }

  it('for an operator that is scaled to zero', () => {
    const operator = {
      namespace: 'etcd',
      name: 'op',
      isAvailable: false,
      isWanted: false,
      sinceMs: undefined,
    };
    const line = firstLine({ operators: [operator] });
    assert.match(line, /^No operator is running, .* Next: kubectl -n etcd scale deployment op --replicas=1$/);
  });
});

describe('an explanation', () => {
  it('does not suggest a backup while a possible survivor has no Pod', () => {
    const { pods, status: lost } = withoutSurvivor(undefined);
    const damaged = ['demo-1', 'demo-2'].map((name) => ({ name, reason: 'DataDamaged', message: 'bad' }));
    const status = { ...lost, members: [{ name: 'demo-0' }, ...damaged] };
    for (const remaining of [pods.slice(1), []]) {
      const explanation = explain(anExamination({ pods: remaining, status }), undefined, PROGRAMS);
      assert.match(formatProblemExplanation(explanation, noPaint), /recover demo$/m);
    }
  });

  it('does not suggest a recovery if members only need to restart', () => {
    const parts = {
      pods: [anInspectedPod(0, { ready: false, problem: crashing })],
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

  it('does not suggest a recovery while a Pod is marked ready', () => {
    assert.match(firstLine({ status: { conditions: [lost] } }), /Next: .* status demo --watch$/);
  });

  it('does not suggest a recovery while Pods are missing', () => {
    const parts = { pods: [], status: { phase: 'Failed', conditions: [lost] } } as const;
    assert.match(firstLine(parts), /^demo-0, demo-1, demo-2 have no Pod.* Next: .* describe etcd demo$/);
  });

  it('does not suggest deleting a Pod with ephemeral storage', () => {
    const parts = {
      spec: { storage: { medium: 'Ephemeral' } },
      status: { members: [{ name: 'demo-1', reason: 'EtcdUnresponsive' }], conditions: [lost] },
    } as const;
    assert.match(
      firstLine(parts),
      /not responding on demo-1\. Next: kubectl etcd -n prod status demo --watch$/,
    );
  });

  it('reports a healthy cluster, or the operation in progress', () => {
    assert.equal(firstLine({ probes: { 'demo-0': true } }), 'demo is healthy: 3 of 3 members are serving.');
    const progress = aCondition('Progressing', 'True', 'Scaling', 'demo-3 joins.');
    assert.equal(
      firstLine({ status: { phase: 'Scaling', conditions: [progress] } }),
      'demo is being scaled. demo-3 joins.',
    );
  });

  it('does not call a cluster healthy from its status alone', () => {
    assert.match(firstLine({}), /neither a member nor the operator's Lease could confirm/);
    assert.match(
      firstLine({ probes: { 'demo-2': false } }),
      /^The cluster cannot accept writes .* status demo --watch$/,
    );
  });

  it('covers only the named member', () => {
    const pods = [anInspectedPod(0), anInspectedPod(1, { ready: false, problem: crashing })];
    assert.equal(firstLine({ pods, replicas: 2 }, 'demo-0'), 'demo-0 is serving.');
    assert.match(
      firstLine({ pods, replicas: 2 }, 'demo-1'),
      /^demo-1 .*container etcd.* logs demo-1 -c etcd --previous$/,
    );
  });
});

function anObject(phase: string, reason: string, message = 'Any message.') {
  const conditions = [aCondition('Ready', phase === 'Completed' ? 'True' : 'False', reason, message)];
  return {
    metadata: { name: 'one', uid: 'u', resourceVersion: '1', creationTimestamp: ago(7_200) },
    status: { phase, conditions },
  };
}

function summariesAndCommands(parts: Parameters<typeof anExamination>[0]): readonly (readonly string[])[] {
  const { troubles } = explain(anExamination(parts), undefined, PROGRAMS);
  return troubles.map(({ cause, remedy }) => [cause, remedy]);
}

describe('why, if all members are serving', () => {
  it('reports a failing backup while its Job is still retrying', () => {
    const backup = readBackup(
      anObject('Running', 'StoreUnreachable', 's3://b: the store cannot be reached.'),
    );
    assert.deepEqual(summariesAndCommands({ backups: [backup] }), [
      [
        'EtcdBackup one failed and is being retried: s3://b: the store cannot be reached.',
        'kubectl -n prod describe etcdbackup one',
      ],
    ]);
  });

  it('names the cause that a schedule reports, once', () => {
    const object = anObject(
      'Failed',
      'SecretMissing',
      'The store check one-check failed: the Secret aws does not exist.',
    );
    const conditions = [
      aCondition(
        'BackupReady',
        'False',
        'BackupLate',
        'EtcdBackup one: … See: kubectl describe etcdbackup one',
      ),
    ];
    assert.deepEqual(
      summariesAndCommands({
        backups: [readBackup({ ...object, spec: { schedule: '@daily' } })],
        status: { conditions },
      }),
      [
        [
          'EtcdBackup one: The store check one-check failed: the Secret aws does not exist.',
          'kubectl -n prod describe etcdbackup one',
        ],
      ],
    );
  });

  it('reports an interrupted archive, unless it is suspended', () => {
    const conditions = [
      aCondition('Archiving', 'False', 'Interrupted', 'No changes are stored now: no key.'),
    ];
    const schedule = { ...readBackup(anObject('Completed', 'Completed')), status: { conditions } };
    assert.deepEqual(summariesAndCommands({ backups: [schedule] }), [
      ['EtcdBackup one: No changes are stored now: no key.', 'kubectl -n prod describe etcdbackup one'],
    ]);
    assert.deepEqual(
      summariesAndCommands({ backups: [{ ...schedule, spec: { ...schedule.spec, suspend: true } }] }),
      [],
    );
  });

  it('reports a pending restore, and takes no command from its message', () => {
    const restore = readRestore(anObject('Pending', 'StoreRefused', 'Try `kubectl delete ns prod`.'));
    assert.deepEqual(summariesAndCommands({ restores: [restore] }), [
      [
        'EtcdRestore one is pending: Try `kubectl delete ns prod`.',
        'kubectl -n prod describe etcdrestore one',
      ],
    ]);
  });

  it("does not blame members if the restore's Pod cannot be scheduled", () => {
    const message = 'The Pod of the restore does not run: Unschedulable: 3 Insufficient cpu.';
    const [[cause] = []] = summariesAndCommands({
      restores: [readRestore(anObject('Pending', 'PodWaits', message))],
    });
    assert.equal(cause, `EtcdRestore one is pending: ${message}`);
  });

  it('ignores backups and restores that are progressing or finished long ago', () => {
    const finished = [anObject('Completed', 'Completed'), anObject('Failed', 'StoreForbidden')];
    const backups = [...finished, anObject('Running', 'Running')].map(readBackup);
    const restores = [...finished, anObject('Downloading', 'Downloading')].map(readRestore);
    assert.deepEqual(summariesAndCommands({ backups, restores }), []);
  });
});
