/**
 * Restores or recovers a local cluster. This process acts as both the operator and the restore Job: it runs the same
 * state machine, builds the data, and serves the data to the seed's agent.
 */

import { randomUUID } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { checkRestoredDataDirectory } from '../../adapters/etcd/check-restored-data-directory.ts';
import { serveData } from '../../adapters/transfer/serve-data-directory.ts';
import { memberNameOf, peerUrlOf } from '../../model/member-names-and-urls.ts';
import { acceptOrRejectRequest } from '../../model/restore/accept-or-reject-request.ts';
import { applyStateChange, readStoredState } from '../../model/restore/config-map-state.ts';
import { membersToStop } from '../../model/restore/members-to-stop.ts';
import { planRestores } from '../../model/restore/restore-state-machine.ts';
import type {
  JobFacts,
  RestoreFacts,
  RestoreRequest,
  StoredState,
} from '../../model/restore/state-machine-types.ts';
import type { Transaction } from '../../model/restore-progress-record.ts';
import { startRevisionOf } from '../../model/restore-revision-bump.ts';
import { NEWEST } from '../../model/surviving-member.ts';
import { ensureDirectory } from '../../runtime/ensure-directory.ts';
import { errorText } from '../../runtime/error-text.ts';
import { urlHostOf } from '../../runtime/ip-address.ts';
import { namesOf, PORTS, pathsOf, serviceAddressOf } from './cluster-paths-and-addresses.ts';
import {
  localClusterFacts,
  type MembersState,
  readFormation,
  swapFormation,
} from './cluster-state-for-restore.ts';
import { LocalClusterError } from './local-cluster-error.ts';
import { openExisting } from './state-directory.ts';
import { identityOf, isAlive } from './supervisor-processes.ts';

/** The revision of the source, and the revision floor if a backup store has raised it. */
export type BuiltRevision = { readonly revision: bigint; readonly revisionFloor?: number };

/** Where to build the data of the new generation, and for which member. */
export type RestoreDataTarget = {
  readonly dataDirectory: string;
  readonly memberName: string;
  readonly peerUrl: string;
  readonly token: string;
  readonly revisionFloor: number;
};

export type RestoreDataDeps = {
  /** `Survivor` recovers from the member with the newest raft log, and passes its ordinal to `build`. */
  readonly kind: 'Replace' | 'Survivor';
  /** Builds the data directory and returns the revision of its source, or rejects and leaves no directory. */
  readonly build: (target: RestoreDataTarget, survivor: number) => Promise<BuiltRevision>;
  /** Stops all members. */
  readonly stop: () => Promise<void>;
  /** Starts the members, and resolves when all of them are serving. */
  readonly start: () => Promise<void>;
};

const POLL_MS = 50;

/**
 * Resolves when the cluster serves the new data. If `signal` fires before the commit, the restore is rolled back.
 *
 * @throws LocalClusterError `RESTORE_FAILED`, or the error of `build` or `start`
 */
export async function restoreLocalCluster(
  folder: string,
  deps: RestoreDataDeps,
  signal: AbortSignal,
): Promise<void> {
  await using restore = new LocalRestore(folder, deps, signal);
  await restore.run();
}

/** Rolls back a restore whose command was killed. The members could not start otherwise. */
export async function rollBackAbandonedRestore(folder: string): Promise<void> {
  for (let read = readState(folder); isAbandoned(read.stored); read = readState(folder)) {
    const { stored, data, version } = read;
    const cluster = await localClusterFacts(folder, stored, 'stopped');
    const facts = { nowMs: Date.now(), stored, requests: [], cluster, isSafetyBackupRunning: false };
    const action = planRestores({ ...facts, job: { kind: 'absent' } });
    if (action.kind !== 'write') {
      return;
    }
    await swapFormation(folder, applyStateChange(data, action.change), version);
  }
}

/** Returns whether the process that ran the active restore has exited. A local restore is named after its process. */
function isAbandoned({ restores }: StoredState): boolean {
  const name = restores?.active?.name;
  return name !== undefined && !isAlive(JSON.parse(name));
}

export function readState(folder: string) {
  const { data, resourceVersion: version } = readFormation(folder);
  const stored = readStoredState(data);
  if ('invalid' in stored) {
    throw new LocalClusterError(
      'STATE_UNREADABLE',
      `the formation record (the ConfigMap that records whether the cluster was bootstrapped) cannot be read: ${stored.invalid}`,
    );
  }
  return { data, version, stored };
}

class LocalRestore implements AsyncDisposable {
  readonly #folder: string;
  readonly #deps: RestoreDataDeps;
  readonly #signal: AbortSignal;
  readonly #uid = randomUUID();
  readonly #createdAtMs = Date.now();
  readonly #cleanup = new AsyncDisposableStack();
  #members: MembersState = 'old';
  #job: JobFacts = { kind: 'absent' };
  #error: unknown;

  constructor(folder: string, deps: RestoreDataDeps, signal: AbortSignal) {
    this.#folder = folder;
    this.#deps = deps;
    this.#signal = signal;
  }

  async run(): Promise<void> {
    await rollBackAbandonedRestore(this.#folder);
    for (;;) {
      const { data, version, stored } = readState(this.#folder);
      const finished = stored.restores?.history.find(({ uid }) => uid === this.#uid);
      if (finished?.outcome === 'Completed') {
        return;
      }
      if (finished !== undefined) {
        throw this.#error ?? new LocalClusterError('RESTORE_FAILED', finished.message ?? finished.reason);
      }
      const facts = await this.#facts(stored);
      const action = planRestores(facts);
      const active = stored.restores?.active;
      if (action.kind === 'write') {
        await swapFormation(this.#folder, applyStateChange(data, action.change), version);
      } else if (active?.uid !== this.#uid) {
        throw new LocalClusterError('RESTORE_FAILED', notStartedText(facts));
      } else if (action.kind === 'start-job') {
        this.#job = await this.#prepare(active);
      } else {
        await this.#driveMembers(facts, active);
      }
    }
  }

  async #facts(stored: StoredState): Promise<RestoreFacts> {
    const { kind } = this.#deps;
    const { formation } = stored;
    const request: RestoreRequest = {
      name: JSON.stringify(identityOf(process.pid)),
      uid: this.#uid,
      specDigest: this.#uid,
      kind,
      createdAtMs: this.#createdAtMs,
      isDryRun: false,
      requiresQuorumLoss: false,
      isCancelled: this.#signal.aborted || (this.#error !== undefined && this.#job.kind !== 'failed'),
      survivor: kind === 'Survivor' ? NEWEST : undefined,
      expectedClusterId: formation.phase === 'Formed' ? formation.clusterId : undefined,
    };
    const cluster = await localClusterFacts(this.#folder, stored, this.#members);
    return {
      nowMs: Date.now(),
      stored,
      requests: [request],
      cluster,
      job: this.#job,
      isSafetyBackupRunning: false,
    };
  }

  async #prepare({ survivor, revisionFloor }: Transaction): Promise<JobFacts> {
    const paths = pathsOf(this.#folder);
    const { file } = openExisting(paths);
    const names = namesOf(file.name, file.namespace, file.block);
    const ordinal = survivor?.ordinal ?? 0;
    const work = join(paths.folder, `restore-${this.#uid}`);
    this.#cleanup.defer(() => rm(work, { recursive: true, force: true }));

    try {
      ensureDirectory(work, 0o700);
      const dataDirectory = join(work, 'data');
      const member = { memberName: memberNameOf(names, ordinal), peerUrl: peerUrlOf(names, ordinal) };
      const built = await this.#deps.build(
        { ...member, dataDirectory, token: this.#uid, revisionFloor },
        ordinal,
      );

      const revision = Number(built.revision);
      const clusterId = await checkRestoredDataDirectory(dataDirectory, false, this.#signal);

      const host = serviceAddressOf(file.block);
      const { server, listSha256, bytes } = await serveData(dataDirectory, {
        host,
        port: PORTS.restore,
        identity: undefined,
      });
      this.#cleanup.defer(() => void server.close());

      const data = {
        clusterId,
        revision,
        startRevision: startRevisionOf(revision, built.revisionFloor ?? revisionFloor),
        bytes,
      };
      return {
        kind: 'serving',
        url: `http://${urlHostOf(host)}:${PORTS.restore}`,
        listSha256,
        data,
        summary: '',
      };
    } catch (error) {
      this.#error = error;
      return { kind: 'failed', failure: { reason: 'JobFailed', message: errorText(error) } };
    }
  }

  /** Stops all members together, and starts them together when the restore record points them to the new data. */
  async #driveMembers(facts: RestoreFacts, { state }: Transaction): Promise<void> {
    if (this.#members === 'old' && (state === 'Seeding' || membersToStop(facts).length > 0)) {
      await this.#deps.stop();
      this.#members = 'stopped';
    } else if (this.#members === 'stopped' && state === 'Seeding') {
      this.#members = 'starting';
      const started = this.#deps.start().then(
        () => {
          this.#members = 'serving';
        },
        (error: unknown) => {
          this.#error = error;
        },
      );
      this.#cleanup.defer(() => started);
    } else {
      // This ignores the signal, because the loop must continue after an interruption to roll the restore back.
      await delay(POLL_MS);
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#cleanup.disposeAsync();
  }
}

function notStartedText(facts: RestoreFacts): string {
  const [request] = facts.requests;
  const record = facts.stored.restores;
  const admission = request && record && acceptOrRejectRequest(request, record, facts);
  return `the restore cannot start. ${admission?.kind === 'pending' ? admission.progress.message : ''}`.trim();
}
