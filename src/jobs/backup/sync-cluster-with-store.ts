/** Besides the data, backup Pods store the spec and the Secrets of their cluster, and report a takeover mark. */

import { failureText } from '../../adapters/kube/api-call-outcome.ts';
import type { KubeObject, LiveObject } from '../../adapters/kube/kubernetes-models.ts';
import type { ResourceType } from '../../adapters/kube/resource-type.ts';
import { ETCD_CLUSTER } from '../../api/custom-resource-kinds.ts';
import type { EtcdBackupStatus, StoredSpecStatus } from '../../api/types/etcd-backup.ts';
import type { SnapshotDocuments } from '../../backup-catalog/manifest.ts';
import { findTakeover, writeTakeover } from '../../backup-catalog/takeover-marks.ts';
import { lineageOf } from '../../model/restore-progress-record.ts';
import { type BackupJobConfig, STATUS_OWNERS } from '../../resources/backup/backup-job-config.ts';
import {
  type ClientSecret,
  clientSecretsOf,
  possibleNamesOf,
  rotationAnnotationsOf,
} from '../../resources/backup/client-secrets.ts';
import { CONFIG_MAP, SECRET } from '../../resources/kubernetes-resource-kinds.ts';
import { isManagedForCluster } from '../../resources/labels.ts';
import { objectNamesOf } from '../../resources/object-names.ts';
import { entriesForBackup } from '../../resources/read/observed-cluster.ts';
import { isRevoked, readCluster } from '../../resources/read/parse-cluster-resource.ts';
import { readRecord } from '../../resources/read/parse-kubernetes-objects.ts';
import { templateOf, withRunningVersion } from '../../resources/restore/cluster-template.ts';
import { pause } from '../../runtime/abort-signals.ts';
import { errorText } from '../../runtime/error-text.ts';
import type { Logger } from '../../runtime/logger.ts';
import {
  type Content,
  type StoredDocument,
  snapshotDocumentsOf,
  storeDocument,
} from '../backup-format/cluster-documents.ts';
import type { KeyedStore } from '../backup-format/encryption.ts';
import { backupFolderOf } from '../job-runtime/report-stored-backups.ts';
import type { JobStatus } from '../job-runtime/status-writer.ts';
import { ClusterGoneError } from './take-backup.ts';

type SyncDeps = KeyedStore & {
  readonly status: Pick<JobStatus, 'api' | 'writerOf'>;
  readonly config: BackupJobConfig;
  readonly logger: Logger;
  readonly signal: AbortSignal;
};

const TAKEOVER_POLL_MS = 10_000;
const SPEC_POLL_MS = 30_000;

export class ClusterSync {
  readonly #deps: SyncDeps;
  /** The last status that each field manager wrote, and the last content that was stored, as JSON. */
  readonly #written = new Map<string, string>();
  #stored: StoredSpecStatus = {};
  #spec: StoredDocument<'spec'> | undefined;
  #secrets: StoredDocument<'secrets'> | undefined;
  #documents: SnapshotDocuments | undefined;

  constructor(deps: SyncDeps) {
    this.#deps = deps;
  }

  /**
   * Returns the cluster as it is now, because it can be restored while a Job waits. If Kubernetes does not tell, returns
   * the cluster that the Job was created for.
   * @throws ClusterGoneError
   */
  async currentCluster(): Promise<BackupJobConfig['cluster']> {
    const { cluster } = this.#deps.config;
    try {
      await this.#readCluster();
      const formation = await this.#read(CONFIG_MAP, objectNamesOf(cluster.name).formation);
      const { record, restores } = entriesForBackup(readRecord(formation)) ?? {};
      if (record?.phase !== 'Formed' || record.clusterUid !== cluster.uid) {
        return cluster;
      }
      const { parent: _parent, replaces: _replaces, ...fixed } = cluster;
      const { generation, clusterId: id } = record;
      return { ...fixed, generation, id, ...lineageOf(restores, id) };
    } catch (error) {
      if (error instanceof ClusterGoneError) {
        throw error;
      }
      return cluster;
    }
  }

  /** Returns the documents for a snapshot. If Kubernetes does not respond, returns the last ones that were read. */
  readonly documents = async (version: string): Promise<SnapshotDocuments | undefined> => {
    await this.#storeSpec(version);
    return this.#documents;
  };

  /** Syncs once, before a backup. Returns why the spec or the Secrets were not stored. */
  async runOnce(): Promise<string | undefined> {
    const { schedule } = this.#deps.config;
    const storedSpec = await this.#storeSpec();
    // An archive reports more recent results.
    if (schedule?.maxLagMs === undefined) {
      await this.#report(STATUS_OWNERS.spec, async () => ({ storedSpec }));
    }
    if (schedule !== null) {
      await this.#report(STATUS_OWNERS.takeover, () => this.#checkTakeover());
    }
    return storedSpec.error;
  }

  /** Syncs until the signal fires. Neither part needs a running member. */
  async run(): Promise<void> {
    const { signal } = this.#deps;
    const repeat = async (everyMs: number, owner: string, step: () => Promise<EtcdBackupStatus>) => {
      while (!signal.aborted) {
        await this.#report(owner, step);
        await pause(everyMs, signal);
      }
    };
    await Promise.all([
      repeat(TAKEOVER_POLL_MS, STATUS_OWNERS.takeover, () => this.#checkTakeover()),
      repeat(SPEC_POLL_MS, STATUS_OWNERS.spec, async () => ({ storedSpec: await this.#storeSpec() })),
    ]);
  }

  /** A step that fails leaves the status as it is, because an unreachable store proves nothing. */
  async #report(owner: string, step: () => Promise<EtcdBackupStatus>): Promise<void> {
    const { status, config, logger, signal } = this.#deps;
    try {
      const fields = await step();
      if (this.#written.get(owner) !== JSON.stringify(fields) && !signal.aborted) {
        await status.writerOf(config.backup, owner).writeResult(fields, signal);
        this.#written.set(owner, JSON.stringify(fields));
      }
    } catch (error) {
      logger.warn({ why: errorText(error), owner }, 'failed to update the status of the EtcdBackup');
    }
  }

  async #checkTakeover(): Promise<EtcdBackupStatus> {
    const { store, config, signal } = this.#deps;
    const { cluster, backup } = config;
    const folder = backupFolderOf(config);
    const takeover =
      cluster.id === undefined ? undefined : await findTakeover(store, folder, cluster.id, signal);
    if (takeover === undefined) {
      return {};
    }
    if (!isRevoked(await this.#readCluster(), takeover)) {
      return { takeover };
    }
    const author = `EtcdCluster ${backup.namespace}/${cluster.name}`;
    await writeTakeover(store, folder, { ...takeover, revision: 'revoked' }, author, signal);
    return {};
  }

  /** Stores the spec with the version that runs, and the Secrets. */
  async #storeSpec(memberVersion?: string): Promise<StoredSpecStatus> {
    const { store, key, config, signal } = this.#deps;
    const place = { store, key, folder: backupFolderOf(config), clusterUid: config.cluster.uid };
    try {
      const readAtMs = Date.now();
      const cluster = await this.#readCluster();
      const spec = { ...templateOf(cluster.spec) };
      const running = memberVersion ?? cluster.status?.version ?? '';
      const updateSpec = (before: Content<'spec'> | undefined) => withRunningVersion(spec, running, before);
      const desired = config.includesSecrets && key ? clientSecretsOf(config.cluster.name, spec) : undefined;
      const found = await this.#readSecrets(desired ?? []);
      // The stored copy of a Secret that was deleted by mistake can be the last one.
      const update = (before: Content<'secrets'> = {}) =>
        Object.fromEntries(
          Object.entries({ ...before, ...found }).filter(([id]) => desired?.some((each) => each.id === id)),
        );
      const seal = () => {
        const numbers = this.#spec && {
          spec: this.#spec.number,
          ...(this.#secrets && { secrets: this.#secrets.number }),
        };
        const secrets = desired && update(this.#secrets?.content);
        const documents = { spec: updateSpec(this.#spec?.content), secrets, ...(numbers && { numbers }) };
        return snapshotDocumentsOf(documents, key, readAtMs);
      };

      const content = JSON.stringify([spec, running, found]);
      this.#documents = await seal();
      if (this.#written.get('content') !== content) {
        this.#spec = await storeDocument(place, 'spec', updateSpec, signal);
        this.#secrets = desired && (await storeDocument(place, 'secrets', update, signal));
        this.#documents = await seal();
        this.#stored = desired
          ? { secrets: desired.filter(({ id }) => this.#secrets?.content[id]).map(({ name }) => name) }
          : {};
        this.#written.set('content', content);
      }
      return this.#stored;
    } catch (error) {
      return { ...this.#stored, error: errorText(error) };
    }
  }

  async #readSecrets(desired: readonly ClientSecret[]): Promise<Content<'secrets'>> {
    const found: Content<'secrets'> = {};
    for (const wanted of desired) {
      const { id, keys } = wanted;
      for (const each of possibleNamesOf(wanted)) {
        const secret = await this.#read(SECRET, each);
        const data = Object.entries<string>(secret?.data ?? {}).filter(
          ([key]) => keys?.includes(key) ?? true,
        );
        if (
          secret &&
          data.length > 0 &&
          (keys !== undefined || isManagedForCluster(secret, this.#deps.config.cluster.name))
        ) {
          found[id] ??= {
            data: Object.fromEntries(data),
            ...rotationAnnotationsOf(secret.metadata.annotations),
          };
        }
      }
    }
    return found;
  }

  async #readCluster() {
    const { name, uid } = this.#deps.config.cluster;
    const cluster = await this.#read(ETCD_CLUSTER, name);
    if (cluster?.metadata.uid !== uid) {
      throw new ClusterGoneError(`the EtcdCluster ${name} was deleted`);
    }
    return readCluster(cluster);
  }

  async #read<T extends KubeObject>(type: ResourceType<T>, name: string): Promise<LiveObject<T> | undefined> {
    const { status, config, signal } = this.#deps;
    const outcome = await status.api.read(type, { namespace: config.backup.namespace, name }, signal);
    if (outcome.kind !== 'done' && outcome.kind !== 'not-found') {
      throw new Error(`failed to read the ${type.kind} ${name}: ${failureText(outcome)}`);
    }
    return outcome.kind === 'done' ? outcome.value : undefined;
  }
}
