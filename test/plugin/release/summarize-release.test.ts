import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { lastStatus } from '../../../src/cluster/members/member-health.ts';
import type { AgentStatus } from '../../../src/model/agent-status.ts';
import { explain } from '../../../src/plugin/diagnose/explain-cluster-problems.ts';
import { formatProblemExplanation } from '../../../src/plugin/output/format-problem-explanation.ts';
import { clusterReportOf } from '../../../src/plugin/output/status-output-data.ts';
import { type ReleaseSummaryInput, summarizeRelease } from '../../../src/plugin/release/summarize-release.ts';
import { noPaint } from '../../../src/runtime/terminal/text-colors.ts';
import { anAgentStatus } from '../../support/agent-status-fixture.ts';
import type { AnyLiveObject } from '../../support/any-object.ts';
import { anExamination, anInspectedPod, NOW_MS } from '../../support/examination-fixture.ts';
import { anObservedCluster } from '../../support/observed-cluster-fixture.ts';

type Pod = ReleaseSummaryInput['pods'][number];

const STATUS = { ...anAgentStatus(), podUid: anInspectedPod(0).uid };
const SET: AnyLiveObject = {
  metadata: { name: 'demo', uid: 'set', resourceVersion: '1' },
  spec: { replicas: 1, template: {} },
};

function aRelease(pod: Partial<Pod> = {}, facts: Partial<ReleaseSummaryInput> = {}) {
  const pods = [{ ...anInspectedPod(0), answer: { status: STATUS }, ...pod }];
  const common = {
    name: 'demo',
    namespace: 'prod',
    nowMs: NOW_MS,
    record: { kind: 'absent' },
    jobs: [],
  } as const;
  return summarizeRelease({ ...common, set: SET, pods, ...facts });
}

function why(...args: Parameters<typeof aRelease>): string {
  const observation = { ...anExamination({}), ...aRelease(...args), replicas: 1, operators: [] };
  const programs = { program: 'kubectl etcd', kubectl: 'kubectl' };
  return formatProblemExplanation(explain(observation, undefined, programs), noPaint).split('\n\n')[0] ?? '';
}

function reporting(reason: string, message: string, fields: Partial<AgentStatus> = {}): Partial<Pod> {
  return { answer: { status: { ...STATUS, decision: { ...STATUS.decision, reason, message }, ...fields } } };
}

describe('a release of the etcd chart', () => {
  it('has a status from its agents, which is never stale', () => {
    const report = clusterReportOf(aRelease(), NOW_MS + 3_600_000);
    assert.partialDeepStrictEqual(report, {
      phase: 'Running',
      ready: 1,
      leader: 'demo-0',
      version: 'v3.6.16',
    });
    assert.deepEqual([report.message, report.staleSince], [null, null]);
    assert.equal(why(), 'demo is healthy: 1 of 1 members are serving.');
  });

  it('names an expired certificate first, although the Pod is still ready', () => {
    const digests = { certificate: '', authorities: '', loadedAuthorities: null };
    const pod = reporting('EtcdUnresponsive', 'etcd does not respond.', {
      etcd: { ...STATUS.etcd, state: 'unresponsive' },
      certificates: [{ ...digests, side: 'client', notAfter: new Date(NOW_MS - 1_000).toISOString() }],
    });
    assert.match(why(pod), /^The server certificate expired on .*Also: demo-0: etcd does not respond/s);
    assert.equal(clusterReportOf(aRelease(pod), NOW_MS).ready, 0);
  });

  it('names a member that has not loaded its renewed CA', () => {
    const notAfter = new Date(NOW_MS + 30 * 86_400_000).toISOString();
    const peer = {
      side: 'peer',
      notAfter,
      certificate: '',
      authorities: 'new',
      loadedAuthorities: 'old',
    } as const;
    assert.match(
      why({ answer: { status: { ...STATUS, certificates: [peer] } } }),
      /not loaded the renewed CA on demo-0/,
    );
  });

  it('is told how to move a member off a node that has a quorum', () => {
    const pods = [0, 1, 2].map((ordinal) => ({ ...anInspectedPod(ordinal), nodeName: 'one' }));
    const nodes = ['one', 'two'].map((name) => ({ name, labels: {}, taints: [] }));
    const observation = { ...anExamination({}), ...aRelease(), pods, nodes, replicas: 3, operators: [] };
    const { otherwise } = explain(observation, undefined, { program: 'kubectl etcd', kubectl: 'kubectl' });
    assert.match(otherwise, /on the node one.*Next: kubectl etcd replace demo demo-2$/);
  });

  it('says how to continue after its setup Job has failed', () => {
    const job = { name: 'demo-setup-abcdef', state: 'failed', detail: 'DeadlineExceeded' } as const;
    assert.match(aRelease({}, { jobs: [job] }).cluster.status?.message ?? '', /upgrade again/);
  });

  it('names a restarting Pod that may have data before it suggests a backup', () => {
    const EMPTY = { hasData: false, data: null };
    const { observed } = anObservedCluster(3).gated(1, 'QuorumLost', EMPTY).gated(2, 'QuorumLost', EMPTY);
    const pods = observed.pods.map((each, ordinal) => {
      const pod = anInspectedPod(ordinal, { ready: false });
      const status = { ...STATUS, ...lastStatus(each), podUid: pod.uid };
      return { ...pod, answer: ordinal === 0 ? { why: 'refused', isDenied: false } : { status } };
    });
    const { message = '' } = aRelease({}, { pods, record: observed.record }).cluster.status ?? {};
    assert.match(message, /data of demo-0 is not known.*restore the newest one/);
  });

  it('gets no advice that needs an EtcdCluster', () => {
    const problem = { reason: 'ErrImagePull', container: 'etcd', message: 'container etcd: not found' };
    const texts = [
      why({ ready: false, problem }),
      why(reporting('SpaceExhausted', 'etcd rejects writes.')),
      why(reporting('FormationBlocked', 'The volumes have data.')),
      why({ ...reporting('TooManyVolumesEmpty', 'The volume is empty.'), ready: false }),
    ];
    for (const text of texts) {
      assert.match(text, /Next: kubectl describe pod demo-0/);
      assert.doesNotMatch(text, /spec\.|Also/);
    }
  });

  it('is not called healthy if the user may not query the agents', () => {
    assert.match(why({ answer: { why: 'Forbidden', isDenied: true } }), /^The Pods .* could not be read/);
  });

  it('passes on why an agent does not respond', () => {
    const answer = { why: 'certificate has expired', isDenied: false };
    assert.match(
      why({ answer }),
      /^demo-0: .*\(certificate has expired\)\. Next: kubectl logs demo-0 -c agent/,
    );
  });

  it('reports a failed Job, but not a running backup', () => {
    const job = { name: 'demo-backup-1', detail: 'Last log line: no bucket.' };
    assert.match(why({}, { jobs: [{ ...job, state: 'failed' }] }), /logs job\/demo-backup-1\n.*no bucket/);
    assert.match(why({}, { jobs: [{ ...job, state: 'backing-up' }] }), /^demo is healthy/);
  });
});
