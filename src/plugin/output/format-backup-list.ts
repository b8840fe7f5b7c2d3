/** Formats the output of `kubectl etcd backups`. */

import type { BackupCatalog, StoredHistory } from '../../api/types/backup-catalog.ts';
import type { ArchiveStatus } from '../../api/types/etcd-backup.ts';
import type { CachedBackup } from '../../resources/read/parse-backup-resource.ts';
import { plainTable } from '../../runtime/terminal/plain-table.ts';

export type ListedStore = Pick<BackupCatalog, 'location' | 'time' | 'histories'> & {
  /** The EtcdBackup that reported the listing. */
  readonly backup?: string;
  readonly clusterUID?: string;
};

/** Returns the newest listing of each store, extended by what an archive has stored since. */
export function storesOf(backups: readonly CachedBackup[]): readonly ListedStore[] {
  const listed = backups.flatMap(({ name, spec, status: { catalog } }) =>
    catalog === undefined ? [] : [{ name, spec, catalog }],
  );
  return [
    ...Map.groupBy(listed, ({ spec, catalog }) => `${catalog.location} ${spec.local?.claimName}`).values(),
  ].flatMap((group) => {
    const newest = group.toSorted((a, b) => a.catalog.time.localeCompare(b.catalog.time)).at(-1);
    if (newest === undefined) {
      return [];
    }
    const { location, time, histories, clusterUID } = newest.catalog;
    const archives = backups
      .filter(({ name }) => group.some((each) => each.name === name))
      .flatMap(({ status }) => status.archive ?? []);
    return [
      {
        backup: newest.name,
        location,
        time,
        clusterUID,
        histories: histories.map((history) => archives.reduce(extended, history)),
      },
    ];
  });
}

function extended(
  history: StoredHistory,
  { history: id, newestRevision: revision = 0, newestTime: time }: ArchiveStatus,
): StoredHistory {
  const last = history.ranges.at(-1);
  return id !== history.id || last === undefined || time === undefined || revision <= last.to.revision
    ? history
    : {
        ...history,
        latest: { revision, time },
        ranges: [...history.ranges.slice(0, -1), { ...last, to: { revision, time } }],
      };
}

export function formatBackupList(stores: readonly ListedStore[]): string {
  return stores.map(storeText).join('\n');
}

function storeText({ location, time, backup, histories, clusterUID }: ListedStore): string {
  const title = `${location} (listed at ${time}${backup === undefined ? '' : ` by EtcdBackup ${backup}`})`;
  return [
    title,
    ...(histories.length === 0 ? ['No backups.'] : histories.map((each) => historyText(each, clusterUID))),
  ]
    .join('\n\n')
    .concat('\n');
}

function historyText(history: StoredHistory, ownUid: string | undefined): string {
  const {
    id,
    path,
    clusterUID,
    parent,
    snapshots,
    unusableSnapshots,
    unusableReason,
    latest,
    ranges,
    gaps,
    omitted,
  } = history;
  const owner =
    ownUid === undefined ? '' : clusterUID === ownUid ? ' (this cluster)' : ' (another cluster of this name)';
  const facts = [
    `path ${path}`,
    ...(clusterUID === undefined ? [] : [`cluster UID ${clusterUID}${owner}`]),
    ...(parent === undefined ? [] : [`parent ${parent}`]),
    ...(history.replacedBy === undefined ? [] : [`replaced by ${history.replacedBy}`]),
    ...(history.takeoverTime === undefined ? [] : [`taken over at ${history.takeoverTime}`]),
    `${snapshots} ${snapshots === 1 ? 'snapshot' : 'snapshots'}${unusableSnapshots === undefined ? '' : ` (${unusableSnapshots} unusable)`}`,
  ];

  const rows = [
    ...ranges.map(({ from, to, keyID }) => ({
      from,
      to,
      kind: 'restorable',
      note: keyID === undefined ? '' : `key ${keyID}`,
    })),
    ...gaps.map(({ from, to, cause }) => ({
      from,
      to,
      kind: 'gap',
      note: cause === 'TimesUnknown' ? 'restorable by revision only' : 'changes are missing',
    })),
  ]
    .toSorted((a, b) => a.from.revision - b.from.revision)
    .map(({ kind, from, to, note }) =>
      from.revision === to.revision && from.time === to.time
        ? [kind, String(from.revision), from.time, '', note]
        : [kind, `${from.revision}-${to.revision}`, from.time, to.time, note],
    );

  return [
    `History ${id}: ${facts.join(', ')}`,
    plainTable(['STATE', 'REVISIONS', 'FROM', 'TO', 'NOTE'], rows),
    ...(latest === undefined
      ? []
      : [
          `A restore ${history.isDefault ? 'without a revision or time' : `with --history ${id}`} gives revision ${latest.revision} (${latest.time}).`,
        ]),
    ...(unusableReason === undefined ? [] : [`Unusable: ${unusableReason}.`]),
    ...(omitted === undefined
      ? []
      : [
          `${omitted} older entries are not shown. To see them, pass the URL of the backup store to this command.`,
        ]),
  ].join('\n');
}
