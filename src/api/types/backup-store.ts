/** The storage location of backups. An EtcdBackup writes to it, and an EtcdRestore reads from it. */
import type { LocalReference, SubdomainName } from './kubernetes.ts';

/** A storage location for backups. Set only the field that matches `storageType`. */
export interface BackupStore {
  /** The type of storage. `Local` is a PersistentVolumeClaim in the same namespace. */
  readonly storageType: 'S3' | 'GCS' | 'Azure' | 'Local';
  /** The S3 bucket. Required if `storageType` is `S3`. */
  readonly s3?: S3Store;
  /** The Google Cloud Storage bucket. Required if `storageType` is `GCS`. */
  readonly gcs?: GcsStore;
  /** The Azure Blob Storage container. Required if `storageType` is `Azure`. */
  readonly azure?: AzureStore;
  /** The volume. Required if `storageType` is `Local`. */
  readonly local?: LocalStore;
}

/** A bucket in Amazon S3 or in an S3-compatible store. */
export interface S3Store {
  /**
   * The name of the bucket.
   * @minLength 3
   * @maxLength 63
   */
  readonly bucket: string;
  /**
   * The region of the bucket.
   * @maxLength 63
   */
  readonly region?: string;
  /**
   * The URL of an S3-compatible store other than AWS, such as `https://minio.storage:9000`.
   * @maxLength 2048
   */
  readonly endpoint?: string;
  /**
   * The prefix of the object names.
   * @maxLength 512
   */
  readonly path?: string;
  /**
   * Uses path-style URLs, with the bucket in the path instead of the host name. Most stores other than AWS need this.
   * @default false
   */
  readonly forcePathStyle?: boolean;
  /**
   * The Secret with the access key ID and the secret access key. If no Secret is set, the Pod's cloud identity is used.
   */
  readonly credentialsSecret?: S3CredentialsSecret;
  /**
   * The name of a Secret with the access key ID in the key `accessKey`. Requires `secretKeySecret`. To use one Secret
   * for both values, set `credentialsSecret` instead.
   */
  readonly accessKeySecret?: SubdomainName;
  /** The name of a Secret with the secret access key in the key `secretKey`. Requires `accessKeySecret`. */
  readonly secretKeySecret?: SubdomainName;
  /** The Secret with the CA certificate of a store that uses a private CA. The default key is `ca.crt`. */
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

/** A reference to one key of a Secret in the same namespace. */
export interface SecretKeyReference extends LocalReference {
  /**
   * The key of the Secret that holds the value.
   * @assumed the default key in the description of the parent field
   */
  readonly key?: SecretKeyName;
}

/** A Secret in the same namespace with credentials for S3. */
export interface S3CredentialsSecret extends LocalReference {
  /** The key names in the Secret, if they differ from the defaults. */
  readonly keys?: S3CredentialKeys;
}

/** The keys of a Secret with credentials for S3. */
export interface S3CredentialKeys {
  /**
   * The key of the Secret that holds the access key ID.
   * @assumed `accessKey`, `AWS_ACCESS_KEY_ID` or `ACCESS_KEY_ID`
   */
  readonly accessKey?: SecretKeyName;
  /**
   * The key of the Secret that holds the secret access key.
   * @assumed `secretKey`, `AWS_SECRET_ACCESS_KEY` or `SECRET_ACCESS_KEY`
   */
  readonly secretKey?: SecretKeyName;
  /**
   * The key of the Secret that holds the session token of temporary credentials.
   * @assumed `sessionToken` or `AWS_SESSION_TOKEN`, if the Secret has one of them
   */
  readonly sessionToken?: SecretKeyName;
}

/** A Secret in the same namespace with an account key or a shared access signature (SAS) for Azure. */
export interface AzureCredentialsSecret extends LocalReference {
  /** The key names in the Secret, if they differ from the defaults. */
  readonly keys?: AzureCredentialKeys;
}

/** The keys of a Secret with credentials for Azure. */
export interface AzureCredentialKeys {
  /**
   * The key of the Secret that holds the storage account key.
   * @assumed `accountKey`, `AZURE_STORAGE_KEY` or `AZURE_STORAGE_ACCOUNT_KEY`
   */
  readonly accountKey?: SecretKeyName;
  /**
   * The key of the Secret that holds the SAS token.
   * @assumed `sasToken` or `AZURE_STORAGE_SAS_TOKEN`
   */
  readonly sasToken?: SecretKeyName;
}

/** A bucket in Google Cloud Storage. */
export interface GcsStore {
  /**
   * The name of the bucket.
   * @minLength 3
   * @maxLength 222
   */
  readonly bucket: string;
  /**
   * The prefix of the object names.
   * @maxLength 512
   */
  readonly path?: string;
  /**
   * The Secret with the service account credentials. The default key is `serviceAccount`, `credentials.json` or
   * `key.json`. If no Secret is set, the Pod's cloud identity is used.
   */
  readonly credentialsSecret?: SecretKeyReference;
  /**
   * The URL of a private or regional endpoint under `googleapis.com`, or of an emulator.
   * @maxLength 2048
   */
  readonly endpoint?: string;
  /**
   * The Cloud KMS key for server-side encryption, as `projects/…/cryptoKeys/NAME`.
   * @maxLength 2048
   */
  readonly kmsKeyName?: string;
}

/** A container in Azure Blob Storage. */
export interface AzureStore {
  /**
   * The name of the storage account.
   * @minLength 3
   * @maxLength 24
   */
  readonly account: string;
  /**
   * The name of the container.
   * @minLength 3
   * @maxLength 63
   */
  readonly container: string;
  /**
   * The prefix of the blob names.
   * @maxLength 512
   */
  readonly path?: string;
  /** The Secret with an account key or a SAS token. If no Secret is set, the Pod's cloud identity is used. */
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

/** A PersistentVolumeClaim in the same namespace. */
export interface LocalStore {
  /** The name of the PersistentVolumeClaim. */
  readonly claimName: SubdomainName;
  /**
   * The directory on the volume.
   * @maxLength 512
   */
  readonly path?: string;
}

/** Client-side encryption of backups. */
export interface BackupEncryption {
  /**
   * The Secret with the encryption key: 32 bytes, base64-encoded. The default key name is `key`. Additional lines of
   * the value can hold previous encryption keys, which are used only for decryption.
   */
  readonly keySecret: SecretKeyReference;
}
