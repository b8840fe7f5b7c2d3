/** A fixture that simulates the certificates of a cluster, with in-memory Secrets. */

import { createHash } from 'node:crypto';
import type { TestContext } from 'node:test';
import { dataIn } from '../../../src/adapters/kube/kube-object.ts';
import type { ObjectWriter } from '../../../src/adapters/kube/object-client-interface.ts';
import { chainsTo } from '../../../src/adapters/pki/read-certificate.ts';
import { issueCa, issueLeaf } from '../../../src/adapters/pki/x509-issuer.ts';
import type { TlsSpec } from '../../../src/api/types/security-spec.ts';
import type { AgentStatus } from '../../../src/model/agent-status.ts';
import type { EtcdSide, Side } from '../../../src/model/mounted-certificate-state.ts';
import {
  type CertificateOutcome,
  CertificateReconciler,
} from '../../../src/operator/tls/certificate-reconciler.ts';
import { ownerReferenceOf } from '../../../src/resources/object-metadata.ts';
import { objectNamesOf } from '../../../src/resources/object-names.ts';
import { fakeRecords } from '../../adapters/controller-runtime/election/fake-records.ts';
import { anAgentStatus } from '../../support/agent-status-fixture.ts';
import type { AnyLiveObject } from '../../support/any-object.ts';
import { seededRandom } from '../../support/test-seed.ts';

export const START_MS = Date.parse('2026-05-01T12:00:00Z');
export const DAY_MS = 86_400_000;
const NAMES = objectNamesOf('demo');
const LABELS = { 'etcd.etcd.io/cluster': 'demo', 'app.kubernetes.io/managed-by': 'quorate' };
/** The DNS names of the existing members. */
export const HOSTS = [0, 1, 2].map((ordinal) => `demo-${ordinal}.demo-peer.shop.svc.cluster.local`);
const SECRET_OF: Readonly<Record<Side, string>> = {
  client: 'demo-server-tls',
  peer: 'demo-peer-tls',
  agent: 'demo-agent-tls',
};

/** The CAs that a member's etcd loaded at startup, and the files that are mounted in its Pod. */
export type TlsMember = {
  readonly loaded: Map<EtcdSide, string>;
  readonly files: Map<Side, { readonly certificate: string; readonly ca: string }>;
};

const NO_CERT_MANAGER: Pick<ObjectWriter, 'apply'> = {
  apply: async () => ({ kind: 'not-found', message: 'the server could not find the requested resource' }),
};

export function aTlsCluster(
  t: TestContext,
  tls: TlsSpec = {},
  writer: Pick<ObjectWriter, 'apply'> = NO_CERT_MANAGER,
) {
  const records = fakeRecords();
  let nowMs = START_MS;
  let request = '';
  let desired = tls;
  let users: readonly string[] = [];
  const members: TlsMember[] = [];
  let isRenewOnly = false;
  let uid: string | undefined;
  let clusterDomain = 'cluster.local';
  const issuer = { ca: issueCa, leaf: issueLeaf };
  const newReconciler = () =>
    new CertificateReconciler({ secrets: records, writer, issuer, nowMs: () => nowMs, random: seededRandom });
  let reconciler = newReconciler();
  const textOf = (name: string, key: string): string => {
    const secret = records.get(name);
    return secret === undefined ? '' : (dataIn(secret).get(key) ?? '');
  };
  const reloadFiles = (member: TlsMember): void => {
    for (const side of ['client', 'peer', 'agent'] as const) {
      const name = SECRET_OF[side];
      member.files.set(side, { certificate: textOf(name, 'tls.crt'), ca: textOf(name, 'ca.crt') });
    }
  };
  const restart = (member: TlsMember): void => {
    reloadFiles(member);
    for (const side of ['client', 'peer'] as const) {
      member.loaded.set(side, member.files.get(side)?.ca ?? '');
    }
  };
  return {
    records,
    textOf,
    members,
    reloadFiles,
    restart,
    join: () => {
      const member: TlsMember = { loaded: new Map(), files: new Map() };
      restart(member);
      members.push(member);
    },
    requestRotation: (word: string) => {
      request = word;
    },
    setTls: (other: TlsSpec) => {
      desired = other;
    },
    /** Sets the etcd users that have no password. */
    setUsers: (others: readonly string[]) => {
      users = others;
    },
    /** Simulates an operator restart, which loses the cache. */
    restartOperator: () => {
      reconciler = newReconciler();
    },
    /** Simulates `spec.pause`. */
    setRenewOnly: (isPaused: boolean) => {
      isRenewOnly = isPaused;
    },
    /** Simulates the operator's `--cluster-domain`. */
    setDomain: (domain: string) => {
      clusterDomain = domain;
    },
    /** Sets the UID of the cluster. By default, its objects have no owner. */
    own: (clusterUid: string) => {
      uid = clusterUid;
    },
    expiries: () => reconciler.expiries(),
    advance: (ms: number) => {
      nowMs += ms;
    },
    /** Writes a Secret as a user would. */
    putSecret: (name: string, texts: Readonly<Record<string, string>>) => {
      records.put(name, aSecret(name, texts));
    },
    reconcile: (
      statuses: readonly (AgentStatus | undefined)[] = members.map(statusOf),
    ): Promise<CertificateOutcome> =>
      reconciler.reconcile(
        {
          names: NAMES,
          namespace: 'shop',
          clusterDomain,
          tls: desired,
          users: users.map((name) => ({ name, hasPassword: false })),
          hosts: HOSTS,
          request,
          statuses,
          isInUse: members.length > 0,
          isRenewOnly,
          metadataOf: (name) => ({
            name,
            namespace: 'shop',
            labels: LABELS,
            ...(uid === undefined ? {} : { ownerReferences: [ownerReferenceOf('demo', uid)] }),
          }),
        },
        t.signal,
      ),
    /** Returns whether every member trusts the certificates that all members and agents currently present. */
    isMutuallyTrusted: () =>
      members.every((one) =>
        members.every(
          (other) =>
            chainsTo(other.files.get('peer')?.certificate ?? '', one.loaded.get('peer') ?? '') &&
            chainsTo(other.files.get('agent')?.certificate ?? '', one.loaded.get('client') ?? '') &&
            chainsTo(one.files.get('client')?.certificate ?? '', other.files.get('client')?.ca ?? ''),
        ),
      ),
  };
}

export function statusOf(member: TlsMember): AgentStatus {
  const certificates = [...member.files].map(([side, { certificate, ca }]) => ({
    side,
    certificate: digestOf(certificate),
    authorities: digestOf(ca),
    loadedAuthorities: digestOf(side === 'agent' ? ca : (member.loaded.get(side) ?? '')),
    notAfter: '2026-08-01T00:00:00Z',
  }));
  return { ...anAgentStatus(), certificates };
}

export function digestOf(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}

function aSecret(name: string, texts: Readonly<Record<string, string>>): AnyLiveObject {
  const data = Object.fromEntries(
    Object.entries(texts).map(([key, text]) => [key, Buffer.from(text).toString('base64')]),
  );
  return { metadata: { name, namespace: 'shop', uid: `uid-${name}`, resourceVersion: '1' }, data };
}
