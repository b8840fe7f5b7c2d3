/** Decides what happens to restored data that is downloaded before the cutover. */

import type { MemberView } from '../../../model/agent-observed-state.ts';
import { memberNameOf } from '../../../model/member-names-and-urls.ts';
import type { Volume } from '../../../model/member-volume-state.ts';
import type { Delivery } from '../../../model/restore-delivery-record.ts';
import { versionedRecordOf } from '../startup/volume-data-ownership.ts';

export type DownloadPlan =
  | { readonly kind: 'download'; readonly source: Delivery }
  /** `unknown` means that the formation record was not read for this view. */
  | { readonly kind: 'keep' | 'discard' | 'unknown' };

export function planDownload(view: MemberView): DownloadPlan {
  const versioned = versionedRecordOf(view);
  if (versioned === undefined || !view.intent.known) {
    return { kind: 'unknown' };
  }

  const { record, restore, delivery } = versioned;
  if (record.phase !== 'Formed') {
    // An outdated copy would take the space that the seed needs.
    return { kind: restore !== undefined && isDownloaded(view, restore) ? 'keep' : 'discard' };
  }

  if (
    delivery?.generation !== record.generation ||
    delivery.to !== memberNameOf(view.self.names, view.self.ordinal)
  ) {
    return { kind: 'discard' };
  }
  return isDownloaded(view, delivery) ? { kind: 'keep' } : { kind: 'download', source: delivery };
}

export function downloadOf({
  volume,
}: Pick<MemberView, 'volume'>): Extract<Volume, { kind: 'readable' }>['download'] {
  return volume.kind === 'readable' ? volume.download : undefined;
}

export function isDownloaded(view: MemberView, { listSha256 }: Pick<Delivery, 'listSha256'>): boolean {
  return downloadOf(view)?.listSha256 === listSha256;
}
