import { type VolumeStore, VolumeUnwritableError } from '../../src/adapters/volume/volume-store.ts';
import type { LogTail } from '../../src/model/log-tail.ts';
import type { Marker } from '../../src/model/marker.ts';
import { parseMarker } from '../../src/model/marker.ts';
import type { EtcdId } from '../../src/model/member.ts';
import type { DiscardedCopy, MarkerFinding, Volume, Wal } from '../../src/model/volume.ts';
import { seededRandom } from './test-seed.ts';

/** A volume in memory. It obeys the contract of `VolumeStore` as the real one does. */
export type FakeVolume = {
  readonly store: VolumeStore;
  /** In `data/`, or where a plain etcd left it. */
  readonly putData: (clusterId: EtcdId, memberId: EtcdId, place?: string) => void;
  /** What there is to replay of the log in `data/`; nothing unless said. */
  readonly putLog: (log: LogTail) => void;
  readonly putMarker: (marker: Marker) => void;
  readonly putMarkerText: (text: string) => void;
  /** From now on no marker can be written. */
  readonly fill: () => void;
  /** From now on nothing can be read or written. */
  readonly takeAway: () => void;
  /** What was done so far, in order: `read`, `marker released`, `aside RemovedData`, … */
  readonly story: string[];
};

const OWN_DATA: ReadonlySet<string> = new Set([
  'RemovedData',
  'DataUnusable',
  'DataRolledBack',
  'DataTooOld',
]);

type Aside = {
  readonly reason: string;
  readonly data: Exclude<Wal, { kind: 'none' }> | undefined;
  readonly clusterId: EtcdId | undefined;
  readonly discarded: DiscardedCopy | undefined;
};

/** A new, empty volume. */
export function aFakeVolume(): FakeVolume {
  let marker: MarkerFinding = { kind: 'none' };
  let data: Exclude<Wal, { kind: 'none' }>[] = [];
  let state: 'sound' | 'full' | 'gone' = 'sound';
  let aside: Aside[] = [];
  let log: LogTail = { kind: 'read', entries: 0n, lastIndex: 0n, lastV2Index: null };
  let names = 0;
  let asides = 0;
  const story: string[] = [];
  const refuse = (code: string, remedy: string): never => {
    throw new VolumeUnwritableError(`The volume at memory refused a write (${code}); ${remedy}.`);
  };
  const demand = (): void => {
    if (state === 'gone') {
      refuse('EIO', 'check its mount and permissions');
    }
  };
  const isOwnCopy = ({ reason, clusterId }: (typeof aside)[number]): boolean =>
    OWN_DATA.has(reason) && marker.kind === 'present' && marker.marker.clusterId === clusterId;
  /** Only a volume that no agent has written to is looked through for data outside `data/`. */
  const found = (): Volume => {
    const own = data.find((each) => each.place === undefined);
    const places = marker.kind === 'none' ? data.flatMap(({ place }) => place ?? []).toSorted() : [];
    const [place] = places;
    const wal = own ?? data.find((each) => place !== undefined && each.place === place) ?? { kind: 'none' };
    const prunable = aside.filter(isOwnCopy).length;
    const discarded = aside.flatMap((copy) => copy.discarded ?? []);
    return own === undefined && places.length > 1
      ? {
          kind: 'unreadable',
          why: `there is data of etcd in several places: ${places.join(', ')}`,
          holdsData: true,
        }
      : { kind: 'readable', marker, wal, prunable, ...(discarded.length === 0 ? {} : { discarded }) };
  };
  const store: VolumeStore = {
    read: async () => {
      story.push('read');
      return state === 'gone' ? { kind: 'unreadable', why: 'EIO: i/o error' } : found();
    },
    measure: async () => undefined,
    readLog: async (minor) => {
      story.push(`read log for 3.${minor}`);
      return data.some((each) => each.place === undefined)
        ? log
        : { kind: 'unknown', why: 'ENOENT: no such file or directory' };
    },
    readLastEntry: async () =>
      log.kind === 'read' && data.some((each) => each.place === undefined)
        ? { term: 2n, index: log.lastIndex }
        : { unreadable: 'ENOENT: no such file or directory' },
    writeMarker: async (fields) => {
      demand();
      if (state === 'full') {
        refuse('ENOSPC', 'free or enlarge it');
      }
      names += 1;
      const volumeId =
        marker.kind === 'present' ? marker.marker.volumeId : `volume-${names}-${seededRandom()}`;
      marker = { kind: 'present', marker: { volumeId, ...fields } };
      story.push(fields.released ? 'marker released' : 'marker');
      return marker.marker;
    },
    quarantineData: async (reason, _message, place, generation) => {
      demand();
      const copy = aside.find(({ discarded }) => place === `${discarded?.place}/data`);
      const moved = copy?.data ?? data.find((each) => each.place === place);
      aside = aside.filter((each) => each !== copy);
      asides += 1;
      const where = `quarantine/${asides}-${reason}`;
      const whose = moved?.kind === 'present' ? moved : undefined;
      const discarded =
        generation === undefined || whose === undefined
          ? undefined
          : {
              place: where,
              clusterId: whose.clusterId,
              memberId: whose.memberId,
              generation,
              ...(marker.kind === 'present' ? { marker: marker.marker } : {}),
            };
      aside.push({ reason, data: moved, clusterId: whose?.clusterId, discarded });
      data = data.filter((each) => each.place !== place);
      story.push(`aside ${reason}`);
      return where;
    },
    adoptData: async (place) => {
      demand();
      data = data.map((each) => {
        const { place: at, ...rest } = each;
        return at === place ? rest : each;
      });
      story.push(`taken in ${place}`);
    },
    restoreDiscardedData: async (place) => {
      demand();
      const copy = aside.find(({ discarded }) => discarded?.place === place);
      if (copy?.data === undefined) {
        refuse('ENOENT', 'check its mount and permissions');
      } else {
        data = [copy.data];
        aside = aside.filter((each) => each !== copy);
        story.push(`taken back ${place}`);
      }
    },
    pruneQuarantine: async (keep) => {
      demand();
      const own = aside.filter(isOwnCopy);
      const old = own.length - Math.min(keep, own.length);
      aside = [...aside.filter((copy) => !isOwnCopy(copy)), ...own.slice(old)];
      story.push(`pruned ${old}`);
      return old;
    },
  };
  return {
    store,
    story,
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
    takeAway: () => {
      state = 'gone';
    },
  };
}
