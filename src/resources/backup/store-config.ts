/** The backup store in the config of a Job. Its fields are those of the EtcdBackup CRD, without the names of Secrets. */

import * as v from 'valibot';
import { ETCD_BACKUP_SCHEMA } from '../../api/generated/etcd-backup-schema.ts';
import type { AzureStore, GcsStore, LocalStore, S3Store } from '../../api/types/backup-store.ts';

type WithoutSecrets<Store> = Omit<Store, `${string}Secret`>;

export type StoreConfig =
  | { readonly storageType: 'S3'; readonly s3: WithoutSecrets<S3Store> }
  | { readonly storageType: 'GCS'; readonly gcs: WithoutSecrets<GcsStore> }
  | { readonly storageType: 'Azure'; readonly azure: WithoutSecrets<AzureStore> }
  | { readonly storageType: 'Local'; readonly local: Partial<LocalStore> };

const STORES = { S3: 's3', GCS: 'gcs', Azure: 'azure', Local: 'local' } as const;

export type StoreField = (typeof STORES)[keyof typeof STORES];

export function fieldsOfStore(
  store: StoreField,
): readonly { readonly name: string; readonly isRequired: boolean }[] {
  const prefix = `spec.${store}`;
  return Object.keys(ETCD_BACKUP_SCHEMA)
    .flatMap((path) => (path.startsWith(`${prefix}.`) ? path.slice(prefix.length + 1) : []))
    .filter((name) => !/Secret(\.|$)/.test(name))
    .map((name) => ({ name, isRequired: ETCD_BACKUP_SCHEMA[prefix]?.required?.includes(name) === true }));
}

function entryOf(store: StoreField, name: string, isRequired: boolean) {
  const { type, enum: choices } = ETCD_BACKUP_SCHEMA[`spec.${store}.${name}`] ?? {};
  const schema = choices ? v.picklist(choices) : type === 'boolean' ? v.boolean() : v.string();
  // A Job finds the PVC of a local store already mounted.
  return [name, isRequired && store !== 'local' ? schema : v.exactOptional(schema)] as const;
}

export const storeSchema = v.variant(
  'storageType',
  Object.entries(STORES).map(([type, store]) =>
    v.object({
      storageType: v.literal(type),
      [store]: v.object(
        Object.fromEntries(
          fieldsOfStore(store).map(({ name, isRequired }) => entryOf(store, name, isRequired)),
        ),
      ),
    }),
  ),
) as unknown as v.GenericSchema<StoreConfig>;
