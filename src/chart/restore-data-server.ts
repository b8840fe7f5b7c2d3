/** Prepares and serves the data of a restore inside the setup Job. For an EtcdRestore, a separate Job does this. */

import { randomUUID } from 'node:crypto';
import { serveData } from '../adapters/transfer/serve-data-directory.ts';
import { parseQuantity } from '../api/quantity.ts';
import { folderOf, historyIdOf } from '../backup-catalog/backup-names.ts';
import { isPermanent, problemOf } from '../jobs/job-runtime/job-errors.ts';
import { prepareCopy } from '../jobs/restore/prepare-data-to-serve.ts';
import { QUOTA_BYTES_DEFAULT, quotaFitting } from '../model/disk-space-budget.ts';
import type { JobFacts } from '../model/restore/state-machine-types.ts';
import type { RestoreSelection, Transaction } from '../model/restore-progress-record.ts';
import type { ObservedCluster } from '../resources/read/observed-cluster.ts';
import type { BackupPick, RestoreJobConfig } from '../resources/restore/restore-job-config.ts';
import { POD_ADDRESS_VARIABLE, RESTORE_PORT } from '../resources/restore/restore-job-config.ts';
import {
  type RestoreTarget,
  restoreInputsOf,
  survivorPickOf,
} from '../resources/restore/restore-job-inputs.ts';
import { pause } from '../runtime/abort-signals.ts';
import { errorText } from '../runtime/error-text.ts';
import { urlHostOf } from '../runtime/ip-address.ts';
import type { ChartConfig } from './config.ts';
import { chartNamesOf, tlsModeOf } from './config.ts';
import type { ChartContext } from './job-context.ts';
import type { RestoreValues } from './restore-requests.ts';
import { storeFieldsOf } from './take-backup.ts';

/** The retries outlast the restart of a store or a Pod. */
const ATTEMPTS_MAX = 6;
const RETRY_MS = 10_000;

const DOWNLOADING = {
  kind: 'working',
  progress: { reason: 'Downloading', message: 'Downloading and verifying the data to restore.' },
} as const;

export class RestoreDataServer {
  readonly #context: ChartContext;
  readonly #stop = new AbortController();
  #facts: JobFacts = { kind: 'absent' };
  #attempts = 0;

  constructor(context: ChartContext) {
    this.#context = context;
  }

  get facts(): JobFacts {
    return this.#facts;
  }

  /** A failed attempt makes the server absent again, until the last attempt. */
  start(
    restore: RestoreValues,
    active: Transaction,
    maxLearners: number,
    observed: Pick<ObservedCluster, 'pods'>,
  ): void {
    const { config, logger } = this.#context;
    const { signal } = this.#stop;
    this.#facts = DOWNLOADING;
    // The survivor's Pod has just been replaced, so DNS caches may still have its old address.
    const address = observed.pods.find(({ name }) => name === active.survivor?.name)?.podIP;
    this.#serve(jobConfigOf(config, restore, active, { maxLearners, address }), signal).catch(
      async (error: unknown) => {
        this.#attempts += 1;
        if (isPermanent(error) || this.#attempts >= ATTEMPTS_MAX) {
          this.#facts = { kind: 'failed', failure: problemOf(error) };
          return;
        }
        logger.warn({ why: errorText(error) }, 'failed to prepare the data; retrying');
        await pause(RETRY_MS, signal);
        this.#facts = { kind: 'absent' };
      },
    );
  }

  [Symbol.dispose](): void {
    this.#stop.abort();
  }

  async #serve(job: RestoreJobConfig, signal: AbortSignal): Promise<void> {
    const identity = job.isSecure ? await this.#context.loadIdentity(signal) : undefined;
    // Each attempt produces a different cluster ID, so the ID shows which copy the seed downloaded.
    const onSelected = async (selection: RestoreSelection): Promise<void> => {
      this.#facts = { ...DOWNLOADING, selection };
    };
    const { dataDirectory, manifest, selection, remarks, ...copy } = await prepareCopy(
      job,
      randomUUID(),
      identity,
      onSelected,
      signal,
    );
    const { server, listSha256, bytes } = await serveData(dataDirectory, {
      host: '0.0.0.0',
      port: RESTORE_PORT,
      identity,
    });
    signal.addEventListener('abort', () => server.close());
    const host = urlHostOf(this.#context.environment[POD_ADDRESS_VARIABLE] ?? '');
    const summary = [
      `Revision ${copy.revision} was prepared${manifest ? ` from ${manifest.stored.name}` : ''}.`,
      ...remarks,
    ].join(' ');
    this.#context.logger.info(summary);
    this.#facts = {
      kind: 'serving',
      listSha256,
      summary,
      selection,
      url: `${identity === undefined ? 'http' : 'https'}://${host}:${RESTORE_PORT}`,
      data: { ...copy, bytes, ...(manifest && { parent: historyIdOf(manifest.cluster) }) },
    };
  }
}

function jobConfigOf(
  config: ChartConfig,
  restore: RestoreValues,
  active: Transaction,
  { maxLearners, address }: { readonly maxLearners: number; readonly address: string | undefined },
): RestoreJobConfig {
  const { name, namespace, backup, security, volumeSize } = config;
  const quotaBytes = Object(config.options)['quotaBackendBytes'] ?? QUOTA_BYTES_DEFAULT;
  const target: RestoreTarget = {
    ...config,
    names: chartNamesOf(name),
    tls: tlsModeOf(security),
    quotaBytes: Math.min(quotaFitting(parseQuantity(volumeSize) ?? 0), quotaBytes),
    missingAuth: config.rootPasswordSecret === null ? 'set auth.rbac.create=true' : undefined,
  };
  return {
    restore: { name: restore.name, namespace, uid: active.uid, generation: 1 },
    ...(backup === null ? { store: null, isEncrypted: false } : storeFieldsOf(backup)),
    pick:
      active.survivor === undefined
        ? pickOf(config, restore)
        : survivorPickOf(target, active.survivor.name, maxLearners, address && urlHostOf(address)),
    ...restoreInputsOf(target, active, { bumpsRevision: true, skipsHashCheck: false }),
    targetFolder: folderOf(config),
    isSecure: security !== 'none',
    replaces: null,
  };
}

function pickOf(config: ChartConfig, { path, time, history }: RestoreValues): BackupPick {
  const selected = history === '' ? {} : { history };
  if (path !== '' && !path.endsWith('/')) {
    return { kind: 'named', name: path, ...selected };
  }
  const own = folderOf(config);
  const folder = path || own;
  return {
    kind: 'newest',
    folder,
    ...selected,
    ...(folder === own ? { schedule: config.name } : {}),
    ...(time === '' ? {} : { untilMs: Date.parse(time) }),
  };
}
