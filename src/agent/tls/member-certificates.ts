import { readFile } from 'node:fs/promises';
import * as v from 'valibot';
import { issuerExpiryMsOf, readCertificate } from '../../adapters/pki/read-certificate.ts';
import { type MountedTls, TlsWatch } from '../../adapters/pki/read-mounted-tls-secret.ts';
import { writeFileDurably } from '../../adapters/volume/write-file-durably.ts';
import type { AgentStatus } from '../../model/agent-status.ts';
import { type CertificatesFinding, SIDES, type Side } from '../../model/mounted-certificate-state.ts';
import type { Clock } from '../../runtime/clock.ts';
import type { Logger } from '../../runtime/logger.ts';
import type { TlsMaterial } from '../../runtime/tls-material.ts';
import type { TlsSettings } from './tls-settings.ts';

/**
 * The digests of the CAs that etcd loaded at its last start. etcd reads CAs only once (3.5–3.7, etcd-io/etcd#11555).
 * The file is stored next to the gate, so it lasts exactly as long as the Pod and survives an agent restart.
 */
type LoadedCas = { readonly client?: string | undefined; readonly peer?: string | undefined };

const loadedCasSchema = v.object({ client: v.exactOptional(v.string()), peer: v.exactOptional(v.string()) });

/** Reads the file at `path`. Returns undefined if it is missing or unreadable. */
async function readLoadedCas(path: string, signal: AbortSignal): Promise<LoadedCas | undefined> {
  try {
    const parsed = v.safeParse(
      loadedCasSchema,
      JSON.parse(await readFile(path, { encoding: 'utf8', signal })),
    );
    return parsed.success ? parsed.output : undefined;
  } catch {
    return undefined;
  }
}

/** @throws Error if the file cannot be written */
async function writeLoadedCas(path: string, loadedCas: LoadedCas): Promise<void> {
  await writeFileDurably(path, `${JSON.stringify(loadedCas)}\n`);
}

type MemberCertificatesOptions = {
  readonly settings: TlsSettings;
  /** The file that records which CAs etcd was started with. */
  readonly loadedCasPath: string;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Called when the certificate files have changed. */
  readonly onChange: () => void;
};

/** The kubelet delivers updated files within two minutes. Waiting longer would itself cause an outage. */
const TRUST_MS_MAX = 180_000;

/** Loads a member's certificates from the Pod's mounts, and reloads them at runtime. */
export class MemberCertificates {
  readonly #options: MemberCertificatesOptions;
  readonly #watches: ReadonlyMap<Side, TlsWatch>;
  readonly #unreadable = new Map<Side, string>();
  #started: LoadedCas | undefined;
  #isRecordRead = false;
  #towardsEtcd: TlsMaterial | undefined;
  #firstCheckMs: number | undefined;

  constructor(options: MemberCertificatesOptions) {
    this.#options = options;
    const { settings, clock, logger, onChange } = options;
    this.#watches = new Map(
      sidesOf(settings.folders).map(([side, folder]) => [
        side,
        new TlsWatch({
          directory: folder,
          nowMs: () => clock.nowMs(),
          onChange: () => {
            this.#unreadable.delete(side);
            logger.info({ side, folder }, 'certificate loaded');
            onChange();
          },
          onUnreadable: (why) => {
            this.#unreadable.set(side, why);
            logger.warn({ side, folder }, `failed to load the certificate: ${why}`);
          },
        }),
      ]),
    );
  }

  /** Returns the material in use for `side`, or undefined if that side has no TLS or nothing usable was read yet. */
  materialOf(side: Side): MountedTls | undefined {
    return this.#watches.get(side)?.material;
  }

  /**
   * The agent's client certificate for etcd, and the CAs that it trusts there. The same object until either changes.
   */
  get etcdClientMaterial(): TlsMaterial | undefined {
    const agentMaterial = this.materialOf('agent');
    const members = this.materialOf('client');
    if (agentMaterial === undefined || members === undefined) {
      return undefined;
    }
    const { ca } = members;
    const cached = this.#towardsEtcd;
    if (cached?.certificate !== agentMaterial.certificate || cached.ca !== ca) {
      this.#towardsEtcd = { certificate: agentMaterial.certificate, key: agentMaterial.key, ca };
    }
    return this.#towardsEtcd;
  }

  /** Rereads the files that were not checked recently, and returns whether etcd can start with them. */
  async refresh(signal: AbortSignal): Promise<CertificatesFinding> {
    if (this.#watches.size === 0) {
      return { kind: 'unused' };
    }
    this.#firstCheckMs ??= this.#options.clock.nowMs();
    await Promise.all([...this.#watches.values()].map((watch) => watch.refresh(signal)));
    if (!this.#isRecordRead) {
      this.#started = await readLoadedCas(this.#options.loadedCasPath, signal);
      this.#isRecordRead = true;
    }
    const missing = [...this.#watches.keys()].filter((side) => this.materialOf(side) === undefined);
    const [first] = missing;
    if (first !== undefined) {
      return {
        kind: 'unusable',
        why: this.#unreadable.get(first) ?? 'the certificate files have not been read yet',
      };
    }
    return this.#isWaitingForCas()
      ? { kind: 'unusable', why: 'the CAs mounted in the Pod do not match the expected CAs yet' }
      : { kind: 'usable' };
  }

  /** Must be called when etcd starts. Records the current CAs, which etcd trusts from then on. */
  async recordLoadedCas(): Promise<void> {
    if (this.#watches.size === 0) {
      return;
    }
    const client = this.materialOf('client')?.caDigest;
    const peer = this.materialOf('peer')?.caDigest;
    this.#started = { client, peer };
    await writeLoadedCas(this.#options.loadedCasPath, this.#started);
  }

  /** Returns the mounted certificates, their expiry times, and the CAs that etcd loaded at startup. */
  status(): NonNullable<AgentStatus['certificates']> {
    return [...this.#watches.keys()].flatMap((side) => {
      const material = this.materialOf(side);
      const notAfterMs = material && expiryMsOf(material);
      if (material === undefined || notAfterMs === undefined) {
        return [];
      }
      const loaded = side === 'agent' ? material.caDigest : this.#started?.[side];
      return [
        {
          side,
          certificate: material.certificateDigest,
          authorities: material.caDigest,
          loadedAuthorities: loaded ?? null,
          notAfter: new Date(notAfterMs).toISOString(),
        },
      ];
    });
  }

  /**
   * Returns whether to wait for the expected CAs. Only the first start in a Pod waits; later starts use the mounted
   * CAs.
   */
  #isWaitingForCas(): boolean {
    const { settings, clock } = this.#options;
    const waitedMs = clock.nowMs() - (this.#firstCheckMs ?? clock.nowMs());
    if (this.#started !== undefined || waitedMs >= TRUST_MS_MAX) {
      return false;
    }
    return (['client', 'peer'] as const).some((side) => {
      const [material, trust] = [this.materialOf(side), settings.trust[side]];
      return material !== undefined && trust !== undefined && material.caDigest !== trust;
    });
  }
}

/** The status is built for every observation, and verifying a signature is expensive. */
const expiries = new WeakMap<MountedTls, number | undefined>();

/** A certificate is useless once its CA has expired. */
function expiryMsOf(material: MountedTls): number | undefined {
  if (!expiries.has(material)) {
    const { certificate, ca } = material;
    const facts = readCertificate(certificate);
    expiries.set(material, facts && Math.min(facts.notAfterMs, issuerExpiryMsOf(certificate, ca)));
  }
  return expiries.get(material);
}

function sidesOf(folders: TlsSettings['folders']): readonly (readonly [Side, string])[] {
  return SIDES.flatMap((side) => {
    const folder = folders[side];
    return folder === undefined ? [] : [[side, folder] as const];
  });
}
