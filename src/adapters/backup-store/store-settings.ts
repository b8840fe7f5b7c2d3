/**
 * The location and credentials of a store: everything that an adapter needs, regardless of where the values come from.
 */

export type S3Settings = {
  readonly kind: 's3';
  readonly bucket: string;
  /** The prefix of all object names, without leading or trailing slashes. */
  readonly path: string;
  readonly region: string | undefined;
  /** If undefined, the store is AWS S3. */
  readonly endpoint: string | undefined;
  readonly forcePathStyle: boolean;
  /** If undefined, the default AWS credential chain provides the Pod's identity. */
  readonly credentials:
    | { readonly accessKeyId: string; readonly secretAccessKey: string; readonly sessionToken?: string }
    | undefined;
  /** A CA certificate in PEM format, trusted in addition to the default root certificates. */
  readonly ca: string | undefined;
  /** Server-side encryption. Without it, the default of the bucket applies. */
  readonly encryption?:
    | { readonly algorithm: 'AES256' | 'aws:kms' | 'aws:kms:dsse'; readonly kmsKeyId: string | undefined }
    | undefined;
};

export type GcsSettings = {
  readonly kind: 'gcs';
  readonly bucket: string;
  readonly path: string;
  readonly endpoint: string | undefined;
  /** A service account key in JSON format. If undefined, the Pod's identity is used. */
  readonly serviceAccount: string | undefined;
  readonly kmsKeyName?: string | undefined;
};

export type AzureSettings = {
  readonly kind: 'azure';
  readonly account: string;
  readonly container: string;
  readonly path: string;
  /** Defaults to `https://ACCOUNT.blob.core.windows.net`. */
  readonly endpoint: string | undefined;
  /** Without a key and a SAS, the identity of the Pod is used. */
  readonly accountKey: string | undefined;
  readonly sasToken?: string | undefined;
  readonly encryptionScope?: string | undefined;
};

type FolderSettings = { readonly kind: 'folder'; readonly folder: string };

export type StoreSettings = S3Settings | GcsSettings | AzureSettings | FolderSettings;
