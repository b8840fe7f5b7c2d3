/** Where backups are stored: shared by EtcdBackup, which writes there, and EtcdRestore, which reads. */
import type { LocalReference, SubdomainName } from './kubernetes.ts';

/** A place for backups. Exactly the part that `storageType` names is given. */
export interface BackupStore {
  /** Which kind of place. `Local` is a volume in the same namespace. */
  readonly storageType: 'S3' | 'GCS' | 'Azure' | 'Local';
  /** The bucket, for `S3`. */
  readonly s3?: S3Store;
  /** The bucket, for `GCS`. */
  readonly gcs?: GcsStore;
  /** The container, for `Azure`. */
  readonly azure?: AzureStore;
  /** The volume, for `Local`. */
  readonly local?: LocalStore;
}

/** A bucket that speaks the S3 protocol. */
export interface S3Store {
  /**
   * Name of the bucket.
   * @minLength 3
   * @maxLength 63
   */
  readonly bucket: string;
  /**
   * Region of the bucket.
   * @maxLength 63
   */
  readonly region?: string;
  /**
   * URL of a store other than AWS, such as `https://minio.storage:9000`.
   * @maxLength 2048
   */
  readonly endpoint?: string;
  /**
   * Prefix of the objects' names.
   * @maxLength 512
   */
  readonly path?: string;
  /**
   * Addresses the bucket in the path rather than in the host name, as most stores other than AWS want it.
   * @default false
   */
  readonly forcePathStyle?: boolean;
  /** The Secret with the access key and the secret key. Without any Secret, the cloud identity of the Pod is used. */
  readonly credentialsSecret?: S3CredentialsSecret;
  /** Secret with the key `accessKey`, together with `secretKeySecret`; `credentialsSecret` is the shorter way. */
  readonly accessKeySecret?: SubdomainName;
  /** Secret with the key `secretKey`, together with `accessKeySecret`. */
  readonly secretKeySecret?: SubdomainName;
  /** Secret with `ca.crt` of a store with its own authority. */
  readonly caSecret?: SecretKeyReference;
  /**
   * Server-side encryption of the objects.
   * @assumed `aws:kms` if `kmsKeyID` is set, and otherwise the default of the bucket
   */
  readonly serverSideEncryption?: 'AES256' | 'aws:kms' | 'aws:kms:dsse';
  /**
   * The ID, ARN or alias of the KMS key for server-side encryption.
   * @maxLength 2048
   */
  readonly kmsKeyID?: string;
}

/**
 * The name of a key in a Secret.
 * @minLength 1
 * @maxLength 253
 */
export type SecretKeyName = string;

/** One value in a Secret in the same namespace. */
export interface SecretKeyReference extends LocalReference {
  /**
   * The key that holds the value.
   * @assumed the key that the description of this reference names
   */
  readonly key?: SecretKeyName;
}

/** A Secret in the same namespace with credentials for S3. */
export interface S3CredentialsSecret extends LocalReference {
  /** The keys of the Secret, if they have other names than the usual ones. */
  readonly keys?: S3CredentialKeys;
}

/** The keys of a Secret with credentials for S3. */
export interface S3CredentialKeys {
  /**
   * The key with the access key ID.
   * @assumed `accessKey`, `AWS_ACCESS_KEY_ID` or `ACCESS_KEY_ID`
   */
  readonly accessKey?: SecretKeyName;
  /**
   * The key with the secret access key.
   * @assumed `secretKey`, `AWS_SECRET_ACCESS_KEY` or `SECRET_ACCESS_KEY`
   */
  readonly secretKey?: SecretKeyName;
  /**
   * The key with the session token of temporary credentials.
   * @assumed `sessionToken` or `AWS_SESSION_TOKEN`, if the Secret has one of them
   */
  readonly sessionToken?: SecretKeyName;
}

/** A Secret in the same namespace with an account key or a shared access signature (SAS) for Azure. */
export interface AzureCredentialsSecret extends LocalReference {
  /** The keys of the Secret, if they have other names than the usual ones. */
  readonly keys?: AzureCredentialKeys;
}

/** The keys of a Secret with credentials for Azure. */
export interface AzureCredentialKeys {
  /**
   * The key with the account key.
   * @assumed `accountKey`, `AZURE_STORAGE_KEY` or `AZURE_STORAGE_ACCOUNT_KEY`
   */
  readonly accountKey?: SecretKeyName;
  /**
   * The key with the SAS token.
   * @assumed `sasToken` or `AZURE_STORAGE_SAS_TOKEN`
   */
  readonly sasToken?: SecretKeyName;
}

/** A bucket of Google Cloud Storage. */
export interface GcsStore {
  /**
   * Name of the bucket.
   * @minLength 3
   * @maxLength 222
   */
  readonly bucket: string;
  /**
   * Prefix of the objects' names.
   * @maxLength 512
   */
  readonly path?: string;
  /** The Secret with the key `serviceAccount`, `credentials.json` or `key.json`. Without it, the cloud identity of the Pod is used. */
  readonly credentialsSecret?: SecretKeyReference;
  /**
   * The URL of a private or regional endpoint below `googleapis.com`, or of an emulator.
   * @maxLength 2048
   */
  readonly endpoint?: string;
  /**
   * The Cloud KMS key for server-side encryption, as `projects/…/cryptoKeys/NAME`.
   * @maxLength 2048
   */
  readonly kmsKeyName?: string;
}

/** A container of Azure Blob Storage. */
export interface AzureStore {
  /**
   * Storage account.
   * @minLength 3
   * @maxLength 24
   */
  readonly account: string;
  /**
   * Name of the container.
   * @minLength 3
   * @maxLength 63
   */
  readonly container: string;
  /**
   * Prefix of the blobs' names.
   * @maxLength 512
   */
  readonly path?: string;
  /** The Secret with an account key or a SAS. Without it, the cloud identity of the Pod is used. */
  readonly credentialsSecret?: AzureCredentialsSecret;
  /**
   * The URL of the blob service, such as `https://ACCOUNT.blob.core.chinacloudapi.cn`.
   * @assumed `https://ACCOUNT.blob.core.windows.net`
   * @maxLength 2048
   */
  readonly endpoint?: string;
  /**
   * The encryption scope for server-side encryption.
   * @maxLength 63
   */
  readonly encryptionScope?: string;
}

/** A volume in the same namespace. */
export interface LocalStore {
  /** Name of the PersistentVolumeClaim. */
  readonly claimName: SubdomainName;
  /**
   * Folder on the volume.
   * @maxLength 512
   */
  readonly path?: string;
}

/** Encryption of snapshots. */
export interface BackupEncryption {
  /** The Secret with the key `key`: 32 bytes in base64. Further lines may hold earlier keys, which only decrypt. */
  readonly keySecret: SecretKeyReference;
}
