import {
  type VolumeStore,
  VolumeUnwritableError,
} from '../../src/adapters/volume/member-volume-interface.ts';
import type { EtcdId } from '../../src/model/member.ts';
import type { DiscardedCopy, MarkerFinding, Volume, Wal } from '../../src/model/member-volume-state.ts';
import type { Marker } from '../../src/model/volume-identity-marker.ts';
import { parseMarker } from '../../src/model/volume-identity-marker.ts';
import type { LogTail } from '../../src/model/wal-v2-entry-scan-result.ts';
import { seededRandom } from './test-seed.ts';

/** An in-memory volume that satisfies the `VolumeStore` contract. */
export type FakeVolume = {
  readonly store: VolumeStore;
  /** Adds data in `data/`, or at the path that a plain etcd used. */
  readonly putData: (clusterId: EtcdId, memberId: EtcdId, place?: string) => void;
  /** Sets the WAL tail of `data/`. By default, there are no entries to replay. */
  readonly putLog: (log: LogTail) => void;
  readonly putMarker: (marker: Marker) => void;
  readonly putMarkerText: (text: string) => void;
  /** Makes all later marker writes fail. */
  readonly fill: () => void;
  /** Makes all later reads and writes fail. */
  readonly makeUnreadable: () => void;
  /** The operations so far, in order, such as `read`, `marker released` and `aside RemovedData`. */
  readonly operations: string[];
};

const OWN_DATA: ReadonlySet<string> = new Set([
  'RemovedData',
  'DataUnusable',
  'DataRolledBack',
  'DataTooOld',
]);

type QuarantinedCopy = {
  readonly reason: string;
  readonly data: Exclude<Wal, { kind: 'none' }> | undefined;
  readonly clusterId: EtcdId | undefined;
  readonly discarded: DiscardedCopy | undefined;
};

/** Returns a new, empty volume. */
export function aFakeVolume(): FakeVolume {
  let marker: MarkerFinding = { kind: 'none' };
  let data: Exclude<Wal, { kind: 'none' }>[] = [];
  let state: 'sound' | 'full' | 'gone' = 'sound';
  let quarantined: QuarantinedCopy[] = [];
  let log: LogTail = { kind: 'read', entries: 0n, lastIndex: 0n, lastV2Index: null };
  let names = 0;
  let quarantineCount = 0;
  const operations: string[] = [];
  const refuse = (code: string, remedy: string): never => {
    throw new VolumeUnwritableError(`The in-memory volume refused a write (${code}); ${remedy}.`);
  };
  const assertAccessible = (): void => {
    if (state === 'gone') {
      refuse('EIO', 'check the mount and its permissions');
    }
  };
  const isOwnCopy = ({ reason, clusterId }: (typeof quarantined)[number]): boolean =>
    OWN_DATA.has(reason) && marker.kind === 'present' && marker.marker.clusterId === clusterId;
  /** Reads the volume. Data outside `data/` is only found if the volume has no marker. */
  const found = (): Volume => {
    const own = data.find((each) => each.place === undefined);
    const places = marker.kind === 'none' ? data.flatMap(({ place }) => place ?? []).toSorted() : [];
    const [place] = places;
    const wal = own ?? data.find((each) => place !== undefined && each.place === place) ?? { kind: 'none' };
    const prunable = quarantined.filter(isOwnCopy).length;
    const discarded = quarantined.flatMap((copy) => copy.discarded ?? []);
    return own === undefined && places.length > 1
      ? {
          kind: 'unreadable',
          why: `etcd data exists in several directories: ${places.join(', ')}`,
          holdsData: true,
        }
      : { kind: 'readable', marker, wal, prunable, ...(discarded.length === 0 ? {} : { discarded }) };
  };
  const store: VolumeStore = {
    read: async () => {
      operations.push('read');
      return state === 'gone' ? { kind: 'unreadable', why: 'EIO: i/o error' } : found();
    },
    probeWrite: async () => undefined,
    installSnapshot: async () => undefined,
    commitLog: async () => undefined,
    discardDownload: async () => undefined,
    deleteTemporaryFiles: async () => undefined,
    measure: async () => undefined,
    readLog: async (minor) => {
      operations.push(`read log for 3.${minor}`);
      return data.some((each) => each.place === undefined)
        ? log
        : { kind: 'unknown', why: 'ENOENT: no such file or directory' };
    },
    readLastEntry: async () =>
      log.kind === 'read' && data.some((each) => each.place === undefined)
        ? { term: 2n, index: log.lastIndex }
        : { unreadable: 'ENOENT: no such file or directory' },
    writeMarker: async (fields) => {
      assertAccessible();
      if (state === 'full') {
        refuse('ENOSPC', 'free up space or expand the volume');
      }
      names += 1;
      const volumeId =
        marker.kind === 'present' ? marker.marker.volumeId : `volume-${names}-${seededRandom()}`;
      marker = { kind: 'present', marker: { volumeId, ...fields } };
      operations.push(fields.released ? 'marker released' : 'marker');
      return marker.marker;
    },
    quarantineData: async (reason, _message, place, generation) => {
      assertAccessible();
      const copy = quarantined.find(({ discarded }) => place === `${discarded?.place}/data`);
      const moved = copy?.data ?? data.find((each) => each.place === place);
      quarantined = quarantined.filter((each) => each !== copy);
      quarantineCount += 1;
      const where = `quarantine/${quarantineCount}-${reason}`;
      const wal = moved?.kind === 'present' ? moved : undefined;
      const discarded =
        generation === undefined || wal === undefined
          ? undefined
          : {
              place: where,
              clusterId: wal.clusterId,
              memberId: wal.memberId,
              generation,
              ...(marker.kind === 'present' ? { marker: marker.marker } : {}),
            };
      quarantined.push({ reason, data: moved, clusterId: wal?.clusterId, discarded });
      data = data.filter((each) => each.place !== place);
      operations.push(`aside ${reason}`);
      return where;
    },
    adoptData: async (place) => {
      assertAccessible();
      data = data.map((each) => {
        const { place: at, ...rest } = each;
        return at === place ? rest : each;
      });
      operations.push(`taken in ${place}`);
    },
    restoreDiscardedData: async (place) => {
      assertAccessible();
      const copy = quarantined.find(({ discarded }) => discarded?.place === place);
      if (copy?.data === undefined) {
        refuse('ENOENT', 'check the mount and its permissions');
      } else {
        data = [copy.data];
        quarantined = quarantined.filter((each) => each !== copy);
        operations.push(`taken back ${place}`);
      }
    },
    pruneQuarantine: async (keep) => {
      assertAccessible();
      const own = quarantined.filter(isOwnCopy);
      const old = own.length - Math.min(keep, own.length);
      quarantined = [...quarantined.filter((copy) => !isOwnCopy(copy)), ...own.slice(old)];
      operations.push(`pruned ${old}`);
      return old;
    },
  };
  return {
    store,
    operations,
    putData: (clusterId, memberId, place) => {
      const others = data.filter((each) => each.place !== place);
      data = [...others, { kind: 'present', clusterId, memberId, ...(place === undefined ? {} : { place }) }];
    },
    putLog: (tail) => {
      log = tail;
    },
    putMarker: (present) => {
      marker = { kind: 'present', marker: present };
    },
    putMarkerText: (text) => {
      const parsed = parseMarker(text);
      marker =
        'invalid' in parsed ? { kind: 'invalid', why: parsed.invalid } : { kind: 'present', marker: parsed };
    },
    fill: () => {
      state = 'full';
    },
    makeUnreadable: () => {
      state = 'gone';
    },
  };
}
