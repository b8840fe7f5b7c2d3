/** Prepares and serves the data of a restore inside the setup Job. For an EtcdRestore, a separate Job does this. */

import { randomUUID } from 'node:crypto';
import { serveData } from '../adapters/transfer/serve-data-directory.ts';
import { parseQuantity } from '../api/quantity.ts';
import { folderOf, historyIdOf } from '../backup-catalog/backup-names.ts';
import { problemOf } from '../jobs/job-runtime/job-errors.ts';
import { prepareCopy } from '../jobs/restore/prepare-data-to-serve.ts';
import { quotaFitting } from '../model/disk-space-budget.ts';
import { podNameOf } from '../model/member-names-and-urls.ts';
import type { JobFacts } from '../model/restore/state-machine-types.ts';
import type { Transaction } from '../model/restore-progress-record.ts';
import { PORTS } from '../resources/ports.ts';
import type { BackupPick, RestoreJobConfig } from '../resources/restore/restore-job-config.ts';
import { POD_ADDRESS_VARIABLE, RESTORE_PORT } from '../resources/restore/restore-job-config.ts';
import { urlHostOf } from '../runtime/ip-address.ts';
import type { TlsMaterial } from '../runtime/tls-material.ts';
import type { ChartConfig } from './config.ts';
import { hasTls, memberHostIn } from './config.ts';
import type { ChartContext } from './job-context.ts';
import { storeFieldsOf } from './take-backup.ts';

type RestoreValues = NonNullable<ChartConfig['restore']>;

export class RestoreDataServer {
  readonly #context: ChartContext;
  readonly #identity: TlsMaterial | undefined;
  readonly #stop = new AbortController();
  #facts: JobFacts = { kind: 'absent' };

  constructor(context: ChartContext, identity: TlsMaterial | undefined) {
    this.#context = context;
    this.#identity = identity;
  }

  get facts(): JobFacts {
    return this.#facts;
  }

  start(restore: RestoreValues, active: Transaction, maxLearners: number): void {
    this.#facts = {
      kind: 'working',
      progress: { reason: 'Downloading', message: 'Downloading and verifying the data to restore.' },
    };
    this.#serve(jobConfigOf(this.#context.config, restore, active, maxLearners), this.#stop.signal).catch(
      (error: unknown) => {
        this.#facts = { kind: 'failed', failure: problemOf(error) };
      },
    );
  }

  [Symbol.dispose](): void {
    this.#stop.abort();
  }

  async #serve(job: RestoreJobConfig, signal: AbortSignal): Promise<void> {
    const identity = this.#identity;
    // Each attempt produces a different cluster ID, so the ID shows which copy the seed downloaded.
    const { dataDirectory, manifest, ...copy } = await prepareCopy(job, randomUUID(), identity, signal);
    const { server, listSha256, bytes } = await serveData(dataDirectory, {
      host: '0.0.0.0',
      port: RESTORE_PORT,
      identity,
    });
    signal.addEventListener('abort', () => server.close());
    const host = urlHostOf(this.#context.environment[POD_ADDRESS_VARIABLE] ?? '');
    const summary = `Revision ${copy.revision} was prepared${manifest ? ` from ${manifest.stored.name}` : ''}.`;
    this.#context.logger.info(summary);
    this.#facts = {
      ...{ kind: 'serving', listSha256, summary },
      url: `${identity === undefined ? 'http' : 'https'}://${host}:${RESTORE_PORT}`,
      data: { ...copy, bytes, ...(manifest && { parent: historyIdOf(manifest.cluster) }) },
    };
  }
}

function jobConfigOf(
  config: ChartConfig,
  restore: RestoreValues,
  active: Transaction,
  maxLearners: number,
): RestoreJobConfig {
  const { name, namespace, version, backup, security } = config;
  const member = active.survivor?.name ?? podNameOf(name, 0);
  const host = memberHostIn(config, member);
  const isSecure = security !== 'none';
  const url = isSecure ? `https://${host}:${PORTS.agentTls}/data` : `http://${host}:${PORTS.agent}/data`;
  return {
    restore: { name: restore.name, namespace, uid: active.uid, generation: 1 },
    ...(backup === null ? { store: null, isEncrypted: false } : storeFieldsOf(backup)),
    pick:
      active.survivor === undefined
        ? pickOf(config, restore)
        : { kind: 'survivor', member, url, maxLearners },
    target: {
      ...{
        version,
        memberName: member,
        token: active.uid,
        revisionFloor: active.revisionFloor,
        bumpsRevision: true,
      },
      peerUrl: `${hasTls(config) ? 'https' : 'http'}://${host}:${PORTS.peer}`,
    },
    snapshot: {
      skipsHashCheck: false,
      bytesMax: quotaFitting(parseQuantity(config.volumeSize) ?? 0),
      ...(config.rootPasswordSecret === null ? { missingAuth: 'set auth.rbac.create=true' } : {}),
    },
    isSecure,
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
    ...{ kind: 'newest', folder, ...selected },
    // The directory of this release also has the safety backup of the data that is being replaced.
    ...(folder === own ? { schedule: config.name } : {}),
    ...(time === '' ? {} : { untilMs: Date.parse(time) }),
  };
}
