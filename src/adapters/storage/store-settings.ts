/** Where a store is, and who we are to it: all that an adapter has to know, whoever found it out. */

export type S3Settings = {
  readonly kind: 's3';
  readonly bucket: string;
  /** Prefix of all names, without slashes around it. */
  readonly path: string;
  readonly region: string | undefined;
  /** Undefined: AWS itself. */
  readonly endpoint: string | undefined;
  readonly forcePathStyle: boolean;
  /** Undefined: whoever the Pod is, by the usual chain of AWS. */
  readonly credentials:
    | { readonly accessKeyId: string; readonly secretAccessKey: string; readonly sessionToken?: string }
    | undefined;
  /** In PEM, trusted beside those of the system. */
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
  /** The JSON of a service account's key. Undefined: whoever the Pod is. */
  readonly serviceAccount: string | undefined;
  readonly kmsKeyName?: string | undefined;
};

export type AzureSettings = {
  readonly kind: 'azure';
  readonly account: string;
  readonly container: string;
  readonly path: string;
  /** Undefined: `https://ACCOUNT.blob.core.windows.net`. */
  readonly endpoint: string | undefined;
  /** Without a key and a SAS, the identity of the Pod is used. */
  readonly accountKey: string | undefined;
  readonly sasToken?: string | undefined;
  readonly encryptionScope?: string | undefined;
};

type FolderSettings = { readonly kind: 'folder'; readonly folder: string };

export type StoreSettings = S3Settings | GcsSettings | AzureSettings | FolderSettings;
