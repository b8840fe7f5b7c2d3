/**
 * The volumes that an adoption finds.
 * - `forced`: the late member continued alone after a forced recovery.
 * - `shrunk`: the other members were removed one at a time.
 * - `late` and `lost`: there is one history. A lost volume returns only after the user has continued without it.
 */
export type AdoptionStory = {
  readonly volumes: 'forced' | 'shrunk' | 'late' | 'lost';
  /** Whether the data lists the peer URLs of the etcd chart. */
  readonly isChart?: boolean;
};
