import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { runDoctorChecks } from '../../../src/plugin/diagnose/doctor-checks.ts';
import { explain } from '../../../src/plugin/diagnose/explain-cluster-problems.ts';
import { formatProblemExplanation } from '../../../src/plugin/output/format-problem-explanation.ts';
import { noPaint } from '../../../src/runtime/terminal/text-colors.ts';
import {
  aCondition,
  ago,
  anExamination,
  anInspectedPod,
  aTimelineEntry,
  NOW_MS,
} from '../../support/examination-fixture.ts';

type Parts = NonNullable<Parameters<typeof anExamination>[0]>;

const PROGRAMS = { program: 'kubectl etcd', kubectl: 'kubectl' };
const NAMES = ['demo-0', 'demo-1', 'demo-2'];
const CAUSE = 'The volume has no free space left';
const ADVICE = 'Expand the volume of this member';

const explanationOf = (parts: Parts, member?: string) => explain(anExamination(parts), member, PROGRAMS);
const textOf = (parts: Parts, member?: string) =>
  formatProblemExplanation(explanationOf(parts, member), noPaint);
const countOf = (part: string, text: string) => text.split(part).length - 1;
const anEntry = (subject: string, reason: string, secondsAgo: number, isWarning = true) =>
  aTimelineEntry(subject, reason, { by: 'agent', atMs: NOW_MS - secondsAgo * 1_000, isWarning });

describe('why, if several members have the same problem', () => {
  const message = `${CAUSE}. ${ADVICE}.`;
  const parts: Parts = {
    pods: [0, 1, 2].map((ordinal) => anInspectedPod(ordinal, { ready: false })),
    recentEvents: NAMES.map((name) => aTimelineEntry(name, 'VolumeFull', { by: 'agent', message })),
    status: {
      members: NAMES.map((name) => ({ name, reason: 'VolumeFull', message })),
      conditions: [aCondition('Available', 'False', 'NoMemberServes', `demo-0: VolumeFull: ${message}`)],
    },
  };

  it('states the cause, the advice and the command once, and names all members in the first line', () => {
    const text = textOf(parts);
    assert.deepEqual(
      [CAUSE, ADVICE, 'Next:'].map((part) => countOf(part, text)),
      [1, 1, 1],
      text,
    );
    assert.ok(text.startsWith(`demo-0, demo-1 and demo-2: ${CAUSE}. Next: `), text);
    assert.match(text, /agent +demo-0,demo-1,demo-2 +VolumeFull \(x3\) \(see above\)$/m);
  });

  it('still has one complete entry for each member in JSON', () => {
    const { troubles, timeline } = explanationOf(parts);
    assert.deepEqual(
      troubles.map((each) => [each.member, each.message]),
      NAMES.map((name) => [name, message]),
    );
    assert.equal(timeline.filter((entry) => entry.message === message).length, 3);
  });

  it('groups by cause even if the reasons differ, and keeps other causes apart', () => {
    const failing = (ordinal: number, reason: string, text: string) =>
      anInspectedPod(ordinal, { ready: false, problem: { reason, container: 'etcd', message: text } });
    const pods = [
      failing(0, 'ErrImagePull', 'failed to pull and unpack image "etcd:9": not found'),
      failing(1, 'CrashLoopBackOff', 'back-off 10s'), // prose-check: allow
      failing(2, 'ImagePullBackOff', 'Back-off pulling image "etcd:9"'), // prose-check: allow
    ];
    const [first, detail, second, ...rest] = textOf({ pods }).split('\n');
    assert.match(first ?? '', /^demo-0 and demo-2 cannot start: .*etcd:9/);
    assert.match(detail ?? '', /^ {2}ErrImagePull \(demo-0\): .*not found/);
    assert.match(second ?? '', /^Also: demo-1 cannot run/);
    assert.equal(countOf('Next:', rest.join('\n')), 0);
  });
});

describe('the timeline', () => {
  it('collapses repeated entries into the latest, with a count', () => {
    const events = [50, 40, 30, 20, 10].map((seconds, index) =>
      anEntry('demo-0', index % 2 === 0 ? 'EtcdFails' : 'EtcdStarting', seconds),
    );
    const entries = explanationOf({ recentEvents: events }).timeline.filter(({ by }) => by === 'agent');
    assert.deepEqual(
      entries.map(({ reason, count, atMs }) => [reason, count, NOW_MS - atMs]),
      [
        ['EtcdStarting', 2, 20_000],
        ['EtcdFails', 3, 10_000],
      ],
    );
    assert.match(textOf({ recentEvents: events }), /demo-0 +EtcdFails \(x3\) EtcdFails\.$/m);
  });

  it("does not move a member's entry past a later change of that member", () => {
    const events = [
      anEntry('demo-0', 'Serving', 30, false),
      anEntry('demo-0', 'EtcdFails', 20),
      anEntry('demo-1', 'Serving', 10, false),
    ];
    assert.match(
      textOf({ recentEvents: events }),
      /demo-0 +Serving .*\n.*demo-0 +EtcdFails .*\n.*demo-1 +Serving /,
    );
  });
});

describe('a cluster that is being created', () => {
  const unbound = { reason: 'Unschedulable', message: 'pod has unbound immediate PersistentVolumeClaims.' };
  const creating = (podAgeMs: number): Parts => ({
    pods: [
      anInspectedPod(0, { ready: false }),
      anInspectedPod(1, { ready: false, problem: unbound, createdAtMs: NOW_MS - podAgeMs }),
    ],
    status: {
      phase: 'Creating',
      members: [{ name: 'demo-0', role: 'Voter', reason: 'EtcdStarting', message: 'etcd is starting.' }],
      conditions: [
        aCondition('Available', 'False', 'NoMemberServes'),
        aCondition('Ready', 'False', 'NotAsWanted'),
        aCondition('Progressing', 'True', 'Creating'),
        aCondition('TLSReady', 'False', 'TLSUnderWay'),
        aCondition('AuthReady', 'False', 'AuthDisabled'),
      ],
    },
  });

  it('has no problem, no warning in the timeline, and no failed check', () => {
    const { troubles, timeline, otherwise } = explanationOf(creating(5_000));
    assert.deepEqual([troubles, timeline.filter(({ isWarning }) => isWarning)], [[], []]);
    assert.match(otherwise, /^demo is being created/);
    const findings = runDoctorChecks(anExamination(creating(5_000)), PROGRAMS);
    assert.deepEqual(
      findings.filter(({ verdict }) => verdict === 'bad'),
      [],
    );
  });

  it('has no problem in a member that is still starting', () => {
    const { troubles, otherwise } = explanationOf(creating(5_000), 'demo-0');
    assert.deepEqual(troubles, []);
    assert.match(otherwise, /^demo-0 is not ready yet.* etcd is starting\.$/);
  });

  it('has a problem if a PVC stays unbound', () => {
    const { troubles } = explanationOf(creating(120_000));
    assert.deepEqual(
      troubles.map(({ diagnosis }) => diagnosis),
      ['VolumeUnbound'],
    );
  });

  it('is not called healthy before the operator has written a status', () => {
    const seen = anExamination({ pods: [], replicas: undefined });
    const { status: _, ...cluster } = seen.cluster;
    const metadata = { ...cluster.metadata, creationTimestamp: ago(2) };
    const { troubles, otherwise } = explain(
      { ...seen, cluster: { ...cluster, metadata } },
      undefined,
      PROGRAMS,
    );
    assert.deepEqual(troubles, []);
    assert.match(otherwise, /^demo is being created/);
  });
});
