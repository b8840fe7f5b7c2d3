import type { KubernetesClient } from '../../src/agent/kubernetes/kubernetes-client-interface.ts';
import { formatFormationRecord, parseFormationRecord } from '../../src/model/cluster-formation-record.ts';
import { type Known, known, unknown } from '../../src/model/known-or-unknown-value.ts';
import type { SiblingPod } from '../../src/model/peer-pod-state.ts';
import { UID, unformed } from './member-view-fixture.ts';

/** An in-memory Kubernetes API that satisfies the `KubernetesClient` contract. */
export type FakeClusterApi = {
  readonly api: KubernetesClient;
  readonly scale: (replicas: number) => void;
  readonly deleteSet: () => void;
  readonly removeRecord: () => void;
  readonly writeRecord: (text: string) => void;
  readonly recordText: () => string | undefined;
  readonly putPod: (name: string, uid: string, address: string) => void;
  readonly deletePod: (uid: string) => void;
  readonly removePod: (name: string) => void;
  readonly fail: (how: Failure) => void;
  /** Every call made so far, such as `readPod demo-1`. */
  readonly calls: string[];
};

type Failure = 'unreachable' | 'unavailable' | 'lose-acks' | 'not-at-all';
type Pod = Extract<SiblingPod, { kind: 'present' }>;

/** Returns a fake with a StatefulSet of size 3, an Unformed record and no Pods. */
export function aFakeClusterApi(): FakeClusterApi {
  const set = { uid: UID, replicas: 3, deleting: false };
  const pods = new Map<string, Pod>();
  const calls: string[] = [];
  let record: { text: string; version: number } | undefined = {
    text: formatFormationRecord(unformed()),
    version: 1,
  };
  let failure: Failure = 'not-at-all';
  let versions = 1;
  const write = (text: string): void => {
    versions += 1;
    record = { text, version: versions };
  };
  /** Returns why the call fails, or undefined if it succeeds. */
  const checkFailure = (signal: AbortSignal): Known<never> | undefined => {
    if (signal.aborted) {
      return unknown('the API server did not respond (aborted)');
    }
    switch (failure) {
      case 'unreachable':
        return unknown('the API server is refusing connections');
      case 'unavailable':
        return unknown('the API server returned HTTP 503');
      default:
        return undefined;
    }
  };
  const api: KubernetesClient = {
    readStatefulSet: async (signal) => {
      calls.push('readStatefulSet');
      return checkFailure(signal) ?? known({ ...set }, 0);
    },
    readRecord: async (signal) => {
      calls.push('readRecord');
      const missing = checkFailure(signal);
      if (missing !== undefined || record === undefined) {
        return missing ?? known('absent' as const, 0);
      }
      const parsed = parseFormationRecord(record.text);
      return 'invalid' in parsed
        ? unknown(`the formation record cannot be parsed (${parsed.invalid})`)
        : known({ record: parsed, resourceVersion: String(record.version) }, 0);
    },
    swapRecord: async (next, resourceVersion, signal) => {
      calls.push(`swapRecord ${next.phase}`);
      const missing = checkFailure(signal);
      if (missing?.known === false || record === undefined) {
        return {
          kind: 'unknown',
          why: missing?.known === false ? missing.why : 'the API server returned HTTP 404',
        };
      }
      if (String(record.version) !== resourceVersion) {
        return { kind: 'conflict' };
      }
      write(formatFormationRecord(next));
      return failure === 'lose-acks'
        ? { kind: 'unknown', why: 'the API server did not respond (reset)' }
        : { kind: 'written' };
    },
    isNamespaceDeleting: async () => ({ known: false, why: 'only a migrating agent may read its namespace' }),
    readPod: async (name, signal) => {
      calls.push(`readPod ${name}`);
      return checkFailure(signal) ?? known<SiblingPod>(pods.get(name) ?? { kind: 'absent' }, 0);
    },
  };
  return {
    api,
    calls,
    scale: (replicas) => {
      set.replicas = replicas;
    },
    deleteSet: () => {
      set.deleting = true;
    },
    removeRecord: () => {
      record = undefined;
    },
    writeRecord: write,
    recordText: () => record?.text,
    putPod: (name, podUid, address) =>
      void pods.set(name, { kind: 'present', podUid, address, running: address !== '', deleting: false }),
    deletePod: (uid) => {
      for (const [name, pod] of pods) {
        if (pod.podUid === uid) {
          pods.set(name, { ...pod, deleting: true });
        }
      }
    },
    removePod: (name) => void pods.delete(name),
    fail: (how) => {
      failure = how;
    },
  };
}
