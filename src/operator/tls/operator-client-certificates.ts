/**
 * The client certificates that the operator presents to a cluster's agents and etcd. That cluster's own CA signs
 * them.
 */
import type { RecordClient } from '../../adapters/kube/object-client-interface.ts';
import type { KeyPair } from '../../adapters/pki/certificate-types.ts';
import { isKeyOf, readCertificate } from '../../adapters/pki/read-certificate.ts';
import { renewalMs } from '../../adapters/pki/validity.ts';
import { pairOf } from '../../cluster/tls-secrets.ts';
import { ROOT } from '../../model/etcd-auth.ts';
import { objectNamesOf } from '../../resources/object-names.ts';
import { createHttpClient, type HttpClient } from '../../runtime/http-client.ts';
import type { TlsMaterial } from '../../runtime/tls-material.ts';
import { ClusterSecrets, SecretsError } from '../objects/cluster-secrets.ts';
import type { Issuer } from './certificate-reconcile-types.ts';
import { type ClusterCa, readCa, signerOf, trustBundleOf } from './cluster-ca.ts';

type OperatorIdentitiesDeps = {
  readonly secrets: RecordClient;
  /** Creates the client for the agents of one cluster. Only the simulator replaces it. */
  readonly openHttp?: typeof createHttpClient | undefined;
  readonly issuer: Issuer;
  readonly nowMs: () => number;
};

/** Agents accept a client certificate with this common name (see `src/agent/http`). */
const OPERATOR_NAME = 'quorate-operator';
/** The key exists only in memory, so the lifetime can be short. */
const LIFE_MS = 7 * 86_400_000;

type Issued = { readonly material: TlsMaterial; readonly trust: string; readonly renewAtMs: number };

/** The material from which the operator's certificates are issued. */
type Authority = {
  readonly ca: ClusterCa;
  /** The certificate that agents present to etcd and to each other, if there is one. */
  readonly agent: KeyPair | undefined;
};

type ClusterIdentities = {
  readonly http: HttpClient;
  authority: Authority;
  operator: Issued;
  /** Issued on first use. */
  root: Issued | undefined;
};

export class OperatorClientCertificates {
  readonly #deps: OperatorIdentitiesDeps;
  #known: ClusterIdentities | undefined;

  constructor(deps: OperatorIdentitiesDeps) {
    this.#deps = deps;
  }

  /** Returns the HTTP client for the agents, or undefined until the cluster's CA is known. */
  http(): HttpClient | undefined {
    return this.#known?.http;
  }

  /** Sets the CA of the cluster. If the CA has no signing key, the operator keeps using the certificate that it has. */
  async setAuthority(authority: Authority): Promise<void> {
    const known = this.#known;
    const trust = trustBundleOf(authority.ca, 'agent');
    const operator = await this.#ensureIssued(known?.operator, OPERATOR_NAME, authority, trust);
    if (operator === undefined) {
      return;
    }
    if (known !== undefined) {
      Object.assign(known, { authority, operator });
      return;
    }
    const added: ClusterIdentities = {
      authority,
      operator,
      root: undefined,
      http: (this.#deps.openHttp ?? createHttpClient)({ identity: () => added.operator.material }),
    };
    this.#known = added;
  }

  /**
   * Returns the certificate for etcd's root user. etcd uses the common name of a certificate as the user name (3.5–3.7,
   * `AuthInfoFromTLS`). @throws SecretsError
   */
  async asRoot(): Promise<TlsMaterial> {
    const known = this.#known;
    const { authority } = known ?? {};
    const trust = authority === undefined ? '' : trustBundleOf(authority.ca, 'client');
    const root = authority && (await this.#ensureIssued(known?.root, ROOT, authority, trust));
    if (known === undefined || root === undefined) {
      throw new SecretsError({
        kind: 'failed',
        why: 'the operator has no client certificate for this cluster yet',
      });
    }
    known.root = root;
    return root.material;
  }

  /**
   * Renews the operator's certificate, independently of any other work on the cluster. Reads the Secrets if the CA is
   * not known yet, which happens when the operator has just started or the cluster is paused.
   */
  async ensure(namespace: string, cluster: string, signal: AbortSignal): Promise<void> {
    const authority =
      this.#known?.authority ?? (await this.#read(namespace, cluster, signal).catch(() => undefined));
    if (authority !== undefined) {
      await this.setAuthority(authority).catch(() => undefined);
    }
  }

  /** Closes the connections to the agents. */
  close(): void {
    void this.#known?.http.close();
  }

  async #read(namespace: string, cluster: string, signal: AbortSignal): Promise<Authority | undefined> {
    const secrets = new ClusterSecrets(this.#deps.secrets, { namespace, name: cluster });
    const { caSecret, agentSecret } = objectNamesOf(cluster);
    const secret = await secrets.read(caSecret, signal);
    const ca = secret === undefined ? undefined : readCa(secret);
    return ca === undefined ? undefined : { ca, agent: pairOf(await secrets.read(agentSecret, signal)) };
  }

  /**
   * Returns `before` until it is due for renewal, and then a new certificate. Returns undefined if none is available.
   */
  async #ensureIssued(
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
      // The Secret with the key of a user-provided CA may be unavailable. Agents also accept each other's certificate,
      // so use that.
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
