import type { VersionedRecord } from '../../../../src/model/cluster-formation-record.ts';
import { type Known, known, unknown } from '../../../../src/model/known-or-unknown-value.ts';
import type { VotersReport } from '../../../../src/model/member-list-query-result.ts';
import type { Volume } from '../../../../src/model/member-volume-state.ts';
import type { Marker } from '../../../../src/model/volume-identity-marker.ts';
import {
  aMarker,
  aMember,
  anUnstartedLearner,
  aQuorum,
  blocked,
  CLUSTER,
  discarding,
  emptyVolume,
  FOREIGN_CLUSTER,
  formed,
  forming,
  memberId,
  NOW_MS,
  recorded,
  SEED_TOKEN,
  unformed,
} from '../../../support/member-view-fixture.ts';

export const VOLUMES = {
  unreadable: { kind: 'unreadable', why: 'EACCES' },
  'own data': withData('present'),
  'own data without a marker': withData('none'),
  'a blank log': withBlankLog(),
  'a blank log, intends to seed': withBlankLog({
    clusterId: null,
    intent: { kind: 'seed', token: SEED_TOKEN },
  }),
  'foreign data': withForeignData('present'),
  'data of an unknown owner': withForeignData('none'),
  'own data where an unmanaged etcd left it': withData('none', 'default.etcd'),
  'foreign data where an unmanaged etcd left it': withForeignData('none', '.'),
  'data in several places': { kind: 'unreadable', why: 'a.etcd, b.etcd', holdsData: true },
  'unreadable data': {
    kind: 'readable',
    marker: { kind: 'present', marker: aMarker({ released: true }) },
    wal: { kind: 'unreadable', why: 'torn' },
    prunable: 0,
  },
  'unreadable data, never formed': {
    kind: 'readable',
    marker: { kind: 'none' },
    wal: { kind: 'unreadable', why: 'torn', place: 'default.etcd' },
    prunable: 0,
  },
  'new and empty': { kind: 'readable', marker: { kind: 'none' }, wal: { kind: 'none' }, prunable: 0 },
  'empty, marker garbled': {
    kind: 'readable',
    marker: { kind: 'invalid', why: 'no JSON' },
    wal: { kind: 'none' },
    prunable: 0,
  },
  'empty with a marker': emptyVolume({ clusterId: null, clusterUid: null, maxLearners: null }),
  'empty, intends to seed': emptyVolume({ clusterId: null, intent: { kind: 'seed', token: SEED_TOKEN } }),
  'empty, intends to join': emptyVolume({ intent: { kind: 'join', memberId: null } }),
  'empty, registered': emptyVolume({ intent: { kind: 'join', memberId: memberId(1) } }),
  'empty, once released': emptyVolume({ intent: { kind: 'join', memberId: memberId(1) }, released: true }),
} as const satisfies Record<string, Volume>;

export const RECORDS = {
  unknown: unknown('the API server timed out'),
  absent: known('absent', NOW_MS),
  Unformed: recorded(unformed()),
  'Unformed, discarding': recorded(discarding()),
  'Forming, mine': recorded(forming()),
  'Forming, my ordinal on another volume': recorded(forming({ volumeId: 'volume-0' })),
  'Forming, elsewhere': recorded(forming({ ordinal: 0, volumeId: 'volume-0' })),
  Formed: recorded(formed()),
  Blocked: recorded(blocked()),
} as const satisfies Record<string, Known<VersionedRecord | 'absent'>>;

export const VOTERS = {
  silent: { kind: 'silent', why: 'connection refused' },
  foreign: { kind: 'foreign', clusterId: FOREIGN_CLUSTER, from: 'http://x:2380' },
  'local list without me': {
    kind: 'local-list',
    clusterId: CLUSTER,
    members: [aMember(0)],
    why: 'no leader',
  },
  'during an election': aQuorum([aMember(0), aMember(2)], { leader: null }),
  'list me as a voter': aQuorum([aMember(0), aMember(1, { contact: { kind: 'refuses' } }), aMember(2)]),
  'list me unstarted': aQuorum([aMember(0), anUnstartedLearner(1), aMember(2)]),
  'do not list me': aQuorum([aMember(0), aMember(2)]),
} as const satisfies Record<string, VotersReport>;

function withData(marker: 'present' | 'none', place?: string): Volume {
  return {
    kind: 'readable',
    marker: marker === 'none' ? { kind: 'none' } : { kind: 'present', marker: aMarker({ released: true }) },
    wal: { kind: 'present', clusterId: CLUSTER, memberId: memberId(1), ...placed(place) },
    prunable: 0,
  };
}

/** Returns a volume whose etcd was killed before it wrote its first entry. */
function withBlankLog(marker: Partial<Marker> = {}): Volume {
  return {
    kind: 'readable',
    marker: { kind: 'present', marker: aMarker({ released: true, ...marker }) },
    wal: { kind: 'present', clusterId: CLUSTER, memberId: memberId(1), isBlank: true },
    prunable: 0,
  };
}

function placed(place: string | undefined): { readonly place?: string } {
  return place === undefined ? {} : { place };
}

function withForeignData(marker: 'present' | 'none', place?: string): Volume {
  const foreign = aMarker({ clusterUid: 'uid-0', clusterId: FOREIGN_CLUSTER, released: true });
  return {
    kind: 'readable',
    marker:
      marker === 'none' ? { kind: 'none' } : { kind: 'present', marker: { ...foreign, clusterId: null } },
    wal: { kind: 'present', clusterId: FOREIGN_CLUSTER, memberId: memberId(1), ...placed(place) },
    prunable: 0,
  };
}
