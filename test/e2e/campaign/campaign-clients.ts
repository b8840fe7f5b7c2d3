/** The applications of a campaign. They connect from this machine, with only what the connection Secret publishes. */

import { createEtcd3Clients, type HashingEtcd3 } from '../../../src/adapters/etcd/etcd3-clients.ts';
import { pause } from '../../../src/runtime/abort-signals.ts';
import { errorText } from '../../../src/runtime/error-text.ts';
import type { TlsMaterial } from '../../../src/runtime/tls-material.ts';
import type { Operation, Request } from '../../scenario/histories/operation.ts';
import { sendRequest } from '../../scenario/histories/send-request.ts';
import { createPrng } from '../../simulation/prng.ts';

export type Published = Readonly<Record<string, string | undefined>>;

/** An acknowledged write of a key that is never written again. */
export type Write = {
  readonly key: string;
  readonly clusterId: string;
  readonly revision: number;
  readonly atMs: number;
};

const PACE_MS = 300;
const LOGIN_EVERY_MS = 10_000;
const deadline = (ms = 1_500) => ({ deadline: Date.now() + ms });

export class CampaignClients {
  readonly writes: Write[] = [];
  /** Each cluster ID has its own key, because a restore resets the value. */
  readonly history: Operation[] = [];
  voters: readonly string[] = [];
  /** The error of the last write or login, if it failed. */
  error: string | undefined = 'no write was attempted';
  #loginError: string | undefined;
  /** Whether the last login showed that authentication is disabled. */
  isOpen: boolean | undefined;
  #published: Published = {};
  #material: TlsMaterial | undefined;
  #addresses: readonly string[] = [];
  #token: string | undefined;
  #next = 0;
  readonly #withTokens = new WeakSet<HashingEtcd3>();
  readonly #clients = this.#createClients();
  /** A login must not send the previous token. */
  readonly #logins = this.#createClients();

  /** Sets the content of the connection Secret, and the addresses that the Service would send requests to. */
  update(published: Published, addresses: readonly string[]): void {
    const { 'tls.crt': certificate, 'tls.key': key = '', 'ca.crt': ca = '' } = published;
    if (certificate !== this.#material?.certificate || ca !== (this.#material?.ca ?? '')) {
      this.#material = certificate === undefined ? undefined : { certificate, key, ca };
    }
    this.#published = published;
    this.#addresses = addresses;
  }

  async run(seed: number, signal: AbortSignal): Promise<void> {
    const repeat = async (everyMs: number, act: () => Promise<void>): Promise<void> => {
      while (!signal.aborted) {
        await (this.#addresses.length === 0 ? undefined : act());
        await pause(this.#addresses.length === 0 ? PACE_MS : everyMs, signal);
      }
    };
    const random = createPrng(seed);
    await Promise.all([
      repeat(PACE_MS, () => this.#write()),
      repeat(LOGIN_EVERY_MS, () => this.#logIn()),
      repeat(3 * PACE_MS, () => this.#listVoters()),
      ...[0, 1].map((client) => repeat(3 * PACE_MS, () => this.#extendHistory(client, random.chance(0.5)))),
    ]);
    this.#clients.close();
    this.#logins.close();
  }

  /** Returns the keys of all writes that the cluster has, and its ID. */
  async readAll(
    prefix = 'write/',
  ): Promise<{ readonly clusterId: string; readonly keys: ReadonlySet<string> }> {
    const range = { ...rangeOf(prefix), keys_only: true };
    const { header, kvs } = await (await this.#connect()).kv.range(range, deadline(10_000));
    return { clusterId: hexOf(header.cluster_id), keys: new Set(kvs.map(({ key }) => String(key))) };
  }

  /** Writes keys that no check of acknowledged writes covers. Returns the cluster ID. */
  async putKeys(prefix: string, count: number): Promise<string> {
    const success = Array.from({ length: count }, (_, index) => ({
      request_put: { key: Buffer.from(prefix + index) },
    }));
    return hexOf((await (await this.#connect()).kv.txn({ success }, deadline())).header.cluster_id);
  }

  async deleteKeys(prefix: string): Promise<string> {
    return hexOf(
      (await (await this.#connect()).kv.deleteRange(rangeOf(prefix), deadline())).header.cluster_id,
    );
  }

  /** Works without `run`, and closes its connections. */
  async readAfterLogin(): ReturnType<CampaignClients['readAll']> {
    await this.#logIn();
    return this.readAll().finally(() => {
      this.#clients.close();
      this.#logins.close();
    });
  }

  async #write(): Promise<void> {
    const key = `write/${this.#next++}`;
    try {
      const put = { key: Buffer.from(key), value: Buffer.from(key) };
      const { header } = await (await this.#connect()).kv.put(put, deadline());
      this.writes.push({
        key,
        clusterId: hexOf(header.cluster_id),
        revision: Number(header.revision),
        atMs: Date.now(),
      });
      this.error = this.#loginError;
    } catch (error) {
      this.error = errorText(error);
    }
  }

  /** An operation is recorded only if a write after it shows that the same cluster has answered. */
  async #extendHistory(client: number, isRead: boolean): Promise<void> {
    const key = `history/${this.writes.at(-1)?.clusterId}`;
    const request: Request = isRead
      ? { kind: 'get', key }
      : { kind: 'put', key, value: String(this.#next++) };
    const call = Number(process.hrtime.bigint() - STARTED_NS);
    const etcd = await this.#connect().catch(() => undefined);
    const answer = etcd && (await sendRequest(etcd, request).catch(() => undefined));
    const returned = Number(process.hrtime.bigint() - STARTED_NS);
    const status = answer && (await etcd?.cluster.memberList({}, deadline()).catch(() => undefined));
    if (status && key === `history/${hexOf(status.header.cluster_id)}`) {
      this.history.push({ ...request, ...answer, client, call, return: returned });
    } else if (!isRead) {
      this.history.push({ ...request, client, call });
    }
  }

  async #listVoters(): Promise<void> {
    const listed = await this.#connect()
      .then(({ cluster }) => cluster.memberList({ linearizable: true } as object, deadline()))
      .catch(() => undefined);
    this.voters = listed?.members.flatMap(({ name, isLearner }) => (isLearner ? [] : name)) ?? this.voters;
  }

  /** etcd checks whether authentication is enabled before it checks the password. */
  async #logIn(): Promise<void> {
    const { username: name = 'root', password } = this.#published;
    try {
      const etcd = await this.#logins.reach(this.#published['endpoint'] ?? '', AbortSignal.timeout(1_000));
      this.#token = (await etcd.auth.authenticate({ name, password: password ?? '' }, deadline(5_000))).token;
      [this.isOpen, this.#loginError] = [false, undefined];
    } catch (error) {
      const text = errorText(error);
      this.isOpen =
        text.includes('not enabled') || (text.includes('authentication failed') ? false : undefined);
      this.#loginError = text.includes('authentication failed') ? text : undefined;
      this.#token = undefined;
    }
  }

  async #connect(): Promise<HashingEtcd3> {
    const etcd = await this.#clients.reach(this.#published['endpoint'] ?? '', AbortSignal.timeout(1_000));
    if (!this.#withTokens.has(etcd)) {
      this.#withTokens.add(etcd);
      // Without a token, the client certificate identifies the user.
      const invalidate = (): void => {
        this.#token = undefined;
      };
      etcd.useTokens({ get: async () => this.#token, invalidate });
    }
    return etcd;
  }

  #createClients() {
    let turn = 0;
    const find = async (url: string): Promise<string> =>
      `${new URL(url).protocol}//${this.#addresses[turn++ % this.#addresses.length]}:${new URL(url).port}`;
    return createEtcd3Clients(find, () => this.#material);
  }
}

const STARTED_NS = process.hrtime.bigint();

/** `prefix` ends with a slash. */
function rangeOf(prefix: string) {
  return { key: Buffer.from(prefix), range_end: Buffer.from(prefix.replace(/\/$/, '0')) };
}

function hexOf(id: string): string {
  return BigInt(id).toString(16);
}
