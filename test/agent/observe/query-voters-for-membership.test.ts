import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Resolver } from '../../../src/adapters/dns/resolver.ts';
import type { MemberApi } from '../../../src/adapters/etcd/member-api.ts';
import { createAddressBook } from '../../../src/agent/observe/host-name-resolver.ts';
import {
  statusesOfVoters,
  surveyVoters,
  type VotersQuery,
  type VotersSurveyDeps,
} from '../../../src/agent/observe/query-voters-for-membership.ts';
import type { VotersReport } from '../../../src/model/member-list-query-result.ts';
import { clientUrlOf, dnsNameOf, peerUrlOf } from '../../../src/model/member-names-and-urls.ts';
import { aFakeEtcd } from '../../support/fake-etcd.ts';
import type { FakeEtcd } from '../../support/fake-etcd-interface.ts';
import { aFakeResolver } from '../../support/fake-resolver.ts';
import { aManualClock } from '../../support/manual-clock.ts';
import {
  aMember,
  aQuorum,
  CLUSTER,
  FOREIGN_CLUSTER,
  memberId,
  NAMES,
} from '../../support/member-view-fixture.ts';

const PUBLISHED: Readonly<Record<string, readonly string[]>> = {
  [dnsNameOf(NAMES, 0)]: ['127.80.0.10'],
  [dnsNameOf(NAMES, 1)]: ['127.80.0.11'],
  [dnsNameOf(NAMES, 2)]: ['127.80.0.12'],
};

const ALL: VotersQuery = { ordinals: [0, 1, 2], clusterId: CLUSTER, contacts: false };

function threeVoters(): FakeEtcd {
  return aFakeEtcd(3, {
    clientUrl: (ordinal) => clientUrlOf(NAMES, ordinal),
    peerUrl: (ordinal) => peerUrlOf(NAMES, ordinal),
  });
}

function depsOf(etcd: FakeEtcd, resolver: Resolver = aFakeResolver(PUBLISHED)): VotersSurveyDeps {
  return {
    members: etcd.members,
    maintenance: etcd.maintenance,
    peers: etcd.peers,
    addresses: createAddressBook(resolver, { host: '', address: '' }, new AbortController().signal),
    clock: aManualClock(),
    names: NAMES,
    ordinal: 1,
  };
}

function contactsOf(report: VotersReport): readonly string[] {
  return 'members' in report ? report.members.map(({ contact }) => contact.kind) : [];
}

describe('a survey of the voters', () => {
  it('returns the confirmed list, its leader, and the time of the observation', async (t) => {
    const report = await surveyVoters(depsOf(threeVoters()), ALL, t.signal);
    assert.ok(report.kind === 'linearizable');
    assert.deepEqual(
      report.members.map(({ id }) => id),
      [memberId(0), memberId(1), memberId(2)],
    );
    assert.deepEqual(report.leader, {
      id: memberId(0),
      clientUrl: clientUrlOf(NAMES, 0),
      raftIndex: 100n,
      raftTerm: 2n,
      revision: undefined,
      dbSizeBytes: 20_480,
    });
    assert.equal(report.observedAtMs, 1_000_000);
  });

  it('dials no peer port unless requested, and then reports no member as responding', async (t) => {
    const etcd = threeVoters();
    const report = await surveyVoters(depsOf(etcd), ALL, t.signal);
    assert.deepEqual(contactsOf(report), ['silent', 'silent', 'silent']);
    assert.ok(!etcd.calls.some((call) => call.startsWith('contact')));
  });

  it('finishes at the first conclusive response, without waiting for hanging members', async (t) => {
    const etcd = threeVoters();
    const aborted = Promise.withResolvers<void>();
    const members: MemberApi = {
      ...etcd.members,
      listMembers: async (url, linearizable, signal) => {
        if (url === clientUrlOf(NAMES, 0)) {
          return etcd.members.listMembers(url, linearizable, signal);
        }
        signal.addEventListener('abort', () => aborted.resolve(), { once: true });
        await aborted.promise;
        return { kind: 'unknown', why: 'aborted' };
      },
    };
    const report = await surveyVoters({ ...depsOf(etcd), members }, ALL, t.signal);
    assert.equal(report.kind, 'linearizable');
  });

  it('reaches voters that still require TLS while TLS is being disabled', async (t) => {
    const etcd = aFakeEtcd(3, {
      clientUrl: (ordinal) => clientUrlOf({ ...NAMES, clientScheme: 'https' }, ordinal),
      peerUrl: (ordinal) => peerUrlOf({ ...NAMES, peerScheme: 'https' }, ordinal),
    });
    const report = await surveyVoters({ ...depsOf(etcd), channel: 'either' }, ALL, t.signal);
    assert.equal(report.kind, 'linearizable');
  });

  it('trusts a list even if no member reports a leader', async (t) => {
    const etcd = threeVoters();
    const maintenance = {
      ...etcd.maintenance,
      status: async () => ({ kind: 'unknown', why: 'slow' }) as const,
    };
    const report = await surveyVoters({ ...depsOf(etcd), maintenance }, ALL, t.signal);
    assert.ok(report.kind === 'linearizable');
    assert.equal(report.leader, null);
  });

  it('ignores a leader that is not listed', async (t) => {
    const etcd = threeVoters();
    etcd.lead(7);
    const report = await surveyVoters(depsOf(etcd), ALL, t.signal);
    assert.ok(report.kind === 'linearizable');
    assert.equal(report.leader, null);
  });

  it('takes the leader from the latest term, and the index from the most advanced voter', async (t) => {
    const etcd = threeVoters();
    const maintenance: VotersSurveyDeps['maintenance'] = {
      ...etcd.maintenance,
      status: async (url, signal) => {
        const answer = await etcd.maintenance.status(url, signal);
        if (answer.kind === 'unknown' || url === clientUrlOf(NAMES, 2)) {
          return { kind: 'unknown', why: 'slow' };
        }
        const isLate = url === clientUrlOf(NAMES, 1);
        const value = {
          ...answer.value,
          raftTerm: isLate ? 3n : 2n,
          raftIndex: isLate ? 90n : 95n,
          leaderId: isLate ? memberId(1) : null,
        };
        return { kind: 'answered', value };
      },
    };
    const report = await surveyVoters({ ...depsOf(etcd), maintenance }, ALL, t.signal);
    assert.ok(report.kind === 'linearizable');
    assert.equal(report.leader?.id, memberId(1));
    assert.equal(report.leader?.raftTerm, 3n);
  });

  it('does not trust responses from another cluster, and reports that cluster', async (t) => {
    const etcd = threeVoters();
    for (const ordinal of [0, 1, 2]) {
      etcd.disguise(ordinal, FOREIGN_CLUSTER);
    }
    assert.deepEqual(await surveyVoters(depsOf(etcd), ALL, t.signal), {
      kind: 'foreign',
      clusterId: FOREIGN_CLUSTER,
      from: peerUrlOf(NAMES, 0),
    });
  });

  it('picks the response from its own cluster among responses from another cluster', async (t) => {
    const etcd = threeVoters();
    etcd.disguise(0, FOREIGN_CLUSTER);
    etcd.disguise(1, FOREIGN_CLUSTER);
    const report = await surveyVoters(depsOf(etcd), ALL, t.signal);
    assert.ok(report.kind === 'linearizable' && report.clusterId === CLUSTER);
  });

  it('trusts any cluster ID from the local etcd if its cluster is not known yet', async (t) => {
    const etcd = threeVoters();
    etcd.disguise(1, FOREIGN_CLUSTER);
    const report = await surveyVoters(depsOf(etcd), { ...ALL, ordinals: [1], clusterId: null }, t.signal);
    assert.ok(report.kind === 'linearizable' && report.clusterId === FOREIGN_CLUSTER);
  });

  it('returns an unconfirmed local list if there is no quorum', async (t) => {
    const etcd = threeVoters();
    etcd.kill(1);
    etcd.kill(2);
    const report = await surveyVoters(depsOf(etcd), { ...ALL, contacts: true }, t.signal);
    assert.ok(report.kind === 'local-list');
    assert.equal(report.members.length, 3);
    assert.deepEqual(contactsOf(report), ['silent', 'silent', 'silent']);
    assert.match(report.why, /request timed out|UNAVAILABLE/);
  });

  it('is silent if no member responds, or there is no member to query', async (t) => {
    const etcd = threeVoters();
    for (const ordinal of [0, 1, 2]) {
      etcd.kill(ordinal);
    }
    const silent = await surveyVoters(depsOf(etcd), ALL, t.signal);
    assert.deepEqual(silent, { kind: 'silent', why: '14 UNAVAILABLE' });
    const empty = await surveyVoters(depsOf(etcd), { ...ALL, ordinals: [] }, t.signal);
    assert.ok(empty.kind === 'silent');
    assert.match(empty.why, /no member/);
  });
});

describe('the contact with each listed member', () => {
  const withContacts: VotersQuery = { ...ALL, contacts: true };

  it('reflects the state of its peer port', async (t) => {
    const etcd = threeVoters();
    etcd.kill(2);
    assert.deepEqual(contactsOf(await surveyVoters(depsOf(etcd), withContacts, t.signal)), [
      'answers',
      'answers',
      'refuses',
    ]);
  });

  it('is unresolved, and not dialed, if its name has no address', async (t) => {
    const etcd = threeVoters();
    const resolver = aFakeResolver({ ...PUBLISHED, [dnsNameOf(NAMES, 2)]: 'unknown' });
    const report = await surveyVoters(depsOf(etcd, resolver), withContacts, t.signal);
    assert.deepEqual(contactsOf(report), ['answers', 'answers', 'unresolved']);
    assert.ok(!etcd.calls.includes(`contact ${peerUrlOf(NAMES, 2)}`));
  });

  it('is misdirected for both members if two names resolve to one address', async (t) => {
    const etcd = threeVoters();
    const resolver = aFakeResolver({ ...PUBLISHED, [dnsNameOf(NAMES, 2)]: ['127.80.0.10'] });
    const report = await surveyVoters(depsOf(etcd, resolver), withContacts, t.signal);
    assert.deepEqual(contactsOf(report), ['misdirected', 'answers', 'misdirected']);
    assert.ok('members' in report);
    const [first] = report.members;
    assert.ok(first?.contact.kind === 'misdirected');
    assert.match(first.contact.why, /127\.80\.0\.10\b.*another member/);
  });
});

describe('the status of the voters', () => {
  const etcd = aFakeEtcd(4);
  const at = (ordinal: number) => ({ clientUrls: [etcd.clientUrl(ordinal)] });

  it('is requested only from voters whose peer port responds', async (t) => {
    etcd.kill(2);
    const members = [
      aMember(0, at(0)),
      aMember(1, { ...at(1), contact: { kind: 'refuses' } }),
      aMember(2, at(2)),
      aMember(3, { ...at(3), isLearner: true }),
      aMember(5, { clientUrls: [] }),
    ];
    const statuses = await statusesOfVoters(etcd, aQuorum(members), false, t.signal);
    assert.deepEqual([...statuses.keys()], [memberId(0)]);
    assert.deepEqual(etcd.calls, [`status ${etcd.clientUrl(0)}`, `status ${etcd.clientUrl(2)}`]);
  });

  it('records a voter that did not confirm the end of its compaction', async (t) => {
    const flushCompaction = async () => ({ kind: 'unknown', why: 'too slow' }) as const;
    const deps = { maintenance: { ...etcd.maintenance, flushCompaction } };
    const statuses = await statusesOfVoters(deps, aQuorum([aMember(0, at(0))]), true, t.signal);
    assert.equal(statuses.get(memberId(0))?.flushError, 'too slow');
  });

  it('is empty without a quorum', async (t) => {
    const statuses = await statusesOfVoters(etcd, { kind: 'unasked' }, false, t.signal);
    assert.equal(statuses.size, 0);
  });
});
