/** A cluster as far as its certificates go, with Secrets in memory. */

import { createHash } from 'node:crypto';
import type { TestContext } from 'node:test';
import type { LiveObject } from '../../../src/adapters/kube/kube-object.ts';
import type { ObjectWriter } from '../../../src/adapters/kube/object-api.ts';
import { leadsTo } from '../../../src/adapters/pki/read-certificate.ts';
import { issueCa, issueLeaf } from '../../../src/adapters/pki/x509-issuer.ts';
import type { TlsSpec } from '../../../src/api/types/security-spec.ts';
import type { AgentStatus } from '../../../src/model/agent-status.ts';
import type { EtcdSide, Side } from '../../../src/model/certificates.ts';
import { CertificateKeeper, type Keeping } from '../../../src/operator/tls/certificate-keeper.ts';
import { dataIn } from '../../../src/operator/tls/secret-contents.ts';
import { objectNamesOf } from '../../../src/resources/names.ts';
import { ownerReferenceOf } from '../../../src/resources/object-metadata.ts';
import { fakeRecords } from '../../adapters/controller-runtime/election/fake-records.ts';
import { anAgentStatus } from '../../support/an-agent-status.ts';
import { seededRandom } from '../../support/test-seed.ts';

export const START_MS = Date.parse('2026-05-01T12:00:00Z');
export const DAY_MS = 86_400_000;
const NAMES = objectNamesOf('demo');
const LABELS = { 'etcd.etcd.io/cluster': 'demo', 'app.kubernetes.io/managed-by': 'quorate' };
/** Names of the members that there are, as others dial them. */
export const HOSTS = [0, 1, 2].map((ordinal) => `demo-${ordinal}.demo-peer.shop.svc.cluster.local`);
const SECRET_OF: Readonly<Record<Side, string>> = {
  client: 'demo-server-tls',
  peer: 'demo-peer-tls',
  agent: 'demo-agent-tls',
};

/** What its Pod has, and what its etcd has read at its start. */
export type CertifiedMember = {
  readonly loaded: Map<EtcdSide, string>;
  readonly files: Map<Side, { readonly certificate: string; readonly ca: string }>;
};

const NO_CERT_MANAGER: Pick<ObjectWriter, 'apply'> = {
  apply: async () => ({ kind: 'not-found', message: 'the server could not find the requested resource' }),
};

export function aCertifiedCluster(
  t: TestContext,
  tls: TlsSpec = {},
  writer: Pick<ObjectWriter, 'apply'> = NO_CERT_MANAGER,
) {
  const records = fakeRecords();
  let nowMs = START_MS;
  let request = '';
  let wanted = tls;
  let users: readonly string[] = [];
  const members: CertifiedMember[] = [];
  let isHeld = false;
  let uid: string | undefined;
  let clusterDomain = 'cluster.local';
  const issuer = { ca: issueCa, leaf: issueLeaf };
  const anOperator = () =>
    new CertificateKeeper({ secrets: records, writer, issuer, nowMs: () => nowMs, random: seededRandom });
  let keeper = anOperator();
  const textOf = (name: string, key: string): string => {
    const secret = records.get(name);
    return secret === undefined ? '' : (dataIn(secret).get(key) ?? '');
  };
  const takeUp = (member: CertifiedMember): void => {
    for (const side of ['client', 'peer', 'agent'] as const) {
      const name = SECRET_OF[side];
      member.files.set(side, { certificate: textOf(name, 'tls.crt'), ca: textOf(name, 'ca.crt') });
    }
  };
  const restart = (member: CertifiedMember): void => {
    takeUp(member);
    for (const side of ['client', 'peer'] as const) {
      member.loaded.set(side, member.files.get(side)?.ca ?? '');
    }
  };
  return {
    records,
    textOf,
    members,
    takeUp,
    restart,
    join: () => {
      const member: CertifiedMember = { loaded: new Map(), files: new Map() };
      restart(member);
      members.push(member);
    },
    ask: (word: string) => {
      request = word;
    },
    want: (other: TlsSpec) => {
      wanted = other;
    },
    /** Users of etcd who have no password. */
    know: (others: readonly string[]) => {
      users = others;
    },
    /** Another operator takes over, which knows nothing but what the Secrets say. */
    restartOperator: () => {
      keeper = anOperator();
    },
    /** As with `spec.pause`. */
    hold: (isPaused: boolean) => {
      isHeld = isPaused;
    },
    /** As `--cluster-domain` of the operator. */
    setDomain: (domain: string) => {
      clusterDomain = domain;
    },
    /** The UID of the cluster; unless given, its objects have no owner. */
    own: (clusterUid: string) => {
      uid = clusterUid;
    },
    expiries: () => keeper.expiriesOf('shop/demo'),
    later: (ms: number) => {
      nowMs += ms;
    },
    /** As people write a Secret. */
    give: (name: string, texts: Readonly<Record<string, string>>) => {
      records.put(name, aSecret(name, texts));
    },
    keep: (heard: readonly (AgentStatus | undefined)[] = members.map(statusOf)): Promise<Keeping> =>
      keeper.keep(
        {
          names: NAMES,
          namespace: 'shop',
          clusterDomain,
          tls: wanted,
          users,
          hosts: HOSTS,
          request,
          statuses: heard,
          isInUse: members.length > 0,
          isHeld,
          metadataOf: (name) => ({
            ...{ name, namespace: 'shop', labels: LABELS },
            ...(uid === undefined ? {} : { ownerReferences: [ownerReferenceOf('demo', uid)] }),
          }),
        },
        t.signal,
      ),
    /** Whether every member takes what every other one shows now, and what every agent shows. */
    isAtPeace: () =>
      members.every((one) =>
        members.every(
          (other) =>
            leadsTo(other.files.get('peer')?.certificate ?? '', one.loaded.get('peer') ?? '') &&
            leadsTo(other.files.get('agent')?.certificate ?? '', one.loaded.get('client') ?? '') &&
            leadsTo(one.files.get('client')?.certificate ?? '', other.files.get('client')?.ca ?? ''),
        ),
      ),
  };
}

export function statusOf(member: CertifiedMember): AgentStatus {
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

function aSecret(name: string, texts: Readonly<Record<string, string>>): LiveObject {
  const data = Object.fromEntries(
    Object.entries(texts).map(([key, text]) => [key, Buffer.from(text).toString('base64')]),
  );
  return { metadata: { name, namespace: 'shop', uid: `uid-${name}`, resourceVersion: '1' }, data };
}
