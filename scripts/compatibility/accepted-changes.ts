/**
 * The differences from the last release that were reviewed. After a release, set `LAST_RELEASE_COMMIT`, and move this list
 * to that of the earlier baseline.
 */

export type AcceptedChanges = readonly { readonly reason: string; readonly changes: readonly string[] }[];

export const ACCEPTED_CHANGES: AcceptedChanges = [];
