/**
 * The certificates that the operator shows to the agents and to the etcd of each cluster, signed by that cluster's
 * own CA.
 */
import type { RecordKeeper } from '../../adapters/kube/object-api.ts';
import type { KeyPair } from '../../adapters/pki/certificate.ts';
import { isKeyOf, readCertificate } from '../../adapters/pki/read-certificate.ts';
import { renewalMs } from '../../adapters/pki/validity.ts';
import { ROOT } from '../../model/etcd-auth.ts';
import { objectNamesOf } from '../../resources/names.ts';
import { createHttpClient, type HttpClient } from '../../runtime/http-client.ts';
import type { TlsMaterial } from '../../runtime/tls-material.ts';
import { ClusterSecrets, SecretsError } from '../objects/cluster-secrets.ts';
import { type ClusterCa, signerOf, trustBundleOf } from './cluster-ca.ts';
import type { Issuer } from './issuer.ts';
import { pairOf, readCa } from './secret-contents.ts';

type OperatorIdentitiesDeps = {
  readonly secrets: RecordKeeper;
  readonly issuer: Issuer;
  readonly nowMs: () => number;
};

/** Agents accept a certificate of this name (see `src/agent/http/pages.ts`). */
const OPERATOR_NAME = 'quorate-operator';
/** The key is in memory only, so the lifetime can be short. */
const LIFE_MS = 7 * 86_400_000;

type Issued = { readonly material: TlsMaterial; readonly trust: string; readonly renewAtMs: number };

/** What certificates are made of. */
type Authority = {
  readonly ca: ClusterCa;
  /** What agents show to etcd and to each other; undefined if there is none. */
  readonly agent: KeyPair | undefined;
};

type Known = {
  readonly http: HttpClient;
  authority: Authority;
  operator: Issued;
  /** Made when it is first needed. */
  root: Issued | undefined;
};

export class OperatorIdentities {
  readonly #deps: OperatorIdentitiesDeps;
  readonly #known = new Map<string, Known>();

  constructor(deps: OperatorIdentitiesDeps) {
    this.#deps = deps;
  }

  /** For requests to the agents of the cluster of `key`; undefined until its CA is known. */
  httpOf(key: string): HttpClient | undefined {
    return this.#known.get(key)?.http;
  }

  /** Notes the CA of the cluster. Without a key to sign with, the operator goes on with what it has. */
  async take(key: string, authority: Authority): Promise<void> {
    const known = this.#known.get(key);
    const trust = trustBundleOf(authority.ca, 'agent');
    const operator = await this.#issued(known?.operator, OPERATOR_NAME, authority, trust);
    if (operator === undefined) {
      return;
    }
    if (known !== undefined) {
      Object.assign(known, { authority, operator });
      return;
    }
    const added: Known = {
      authority,
      operator,
      root: undefined,
      http: createHttpClient({ identity: () => added.operator.material }),
    };
    this.#known.set(key, added);
  }

  /**
   * The certificate for etcd's user root. etcd takes the common name of a certificate for the name of the user
   * (3.5–3.7, `AuthInfoFromTLS`). @throws SecretsError
   */
  async asRoot(key: string): Promise<TlsMaterial> {
    const known = this.#known.get(key);
    const { authority } = known ?? {};
    const trust = authority === undefined ? '' : trustBundleOf(authority.ca, 'client');
    const root = authority && (await this.#issued(known?.root, ROOT, authority, trust));
    if (known === undefined || root === undefined) {
      throw new SecretsError({ kind: 'failed', why: 'the operator has no certificate for it yet' });
    }
    known.root = root;
    return root.material;
  }

  /**
   * Renews what the operator shows, whatever else is done for the cluster. Reads the Secrets if the CA is not known yet:
   * the operator has just started, or the cluster is paused.
   */
  async ensure(key: string, namespace: string, cluster: string, signal: AbortSignal): Promise<void> {
    const authority =
      this.#known.get(key)?.authority ??
      (await this.#read(namespace, cluster, signal).catch(() => undefined));
    if (authority !== undefined) {
      await this.take(key, authority).catch(() => undefined);
    }
  }

  forget(key: string): void {
    void this.#known.get(key)?.http.close();
    this.#known.delete(key);
  }

  async #read(namespace: string, cluster: string, signal: AbortSignal): Promise<Authority | undefined> {
    const secrets = new ClusterSecrets(this.#deps.secrets, { namespace, name: cluster });
    const { caSecret, agentSecret } = objectNamesOf(cluster);
    const secret = await secrets.read(caSecret, signal);
    const ca = secret === undefined ? undefined : readCa(secret);
    return ca === undefined ? undefined : { ca, agent: pairOf(await secrets.read(agentSecret, signal)) };
  }

  /** Returns `before` for as long as it is new; undefined if there is nothing to show. */
  async #issued(
    before: Issued | undefined,
    commonName: string,
    { ca, agent }: Authority,
    trust: string,
  ): Promise<Issued | undefined> {
    const nowMs = this.#deps.nowMs();
    if (before !== undefined && before.trust === trust && nowMs < before.renewAtMs) {
      return before;
    }
    const signer = signerOf(ca);
    if (!isKeyOf(signer.certificate, signer.key)) {
      // The key of a given CA is in a Secret that may be away. Agents open their pages to each other, too.
      const isKnown = before?.material.certificate === agent?.certificate && before?.trust === trust;
      return agent === undefined || isKnown
        ? before
        : { material: { ...agent, ca: trust }, trust, renewAtMs: nowMs };
    }
    const request = {
      commonName,
      dnsNames: [],
      ipAddresses: [],
      usages: ['client'],
      lifeMs: LIFE_MS,
    } as const;
    const leaf = await this.#deps.issuer.leaf(signer, request, nowMs);
    const facts = readCertificate(leaf.certificate);
    return {
      material: { ...leaf, ca: trust },
      trust,
      renewAtMs: facts === undefined ? nowMs : renewalMs(facts),
    };
  }
}
