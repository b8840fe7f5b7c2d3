/** Helpers for quorate's custom resources on a test API server. */
import type { RuleSubject } from '../../src/api/validation/rule-definition.ts';
import { type RealApiAnswer, type RealApiClient, valueAt } from '../support/real-api-server-client.ts';

export const API = '/apis/etcd.etcd.io/v1alpha1';

/** The plural of each kind, as used in API paths. */
export const PLURALS: Readonly<Record<string, string>> = {
  EtcdCluster: 'etcdclusters',
  EtcdBackup: 'etcdbackups',
  EtcdRestore: 'etcdrestores',
};

/** Returns an object of `kind` as a user would write it. */
export function anObject<Spec>(kind: string, { metadata, spec }: RuleSubject<Spec>): object {
  return { apiVersion: 'etcd.etcd.io/v1alpha1', kind, metadata, spec };
}

/** Creates `object`. `query` is appended to the path, for example `?dryRun=All`. */
export function create(api: RealApiClient, object: object, query = ''): Promise<RealApiAnswer> {
  return api.send('POST', `${collectionOf(object)}${query}`, object);
}

/** Returns the collection path of `object`. The namespace defaults to `default`. */
export function collectionOf(object: unknown): string {
  const namespace = valueAt(object, 'metadata.namespace') ?? 'default';
  return `${API}/namespaces/${namespace}/${PLURALS[String(valueAt(object, 'kind'))]}`;
}

/** Returns the path of `object`. */
export function pathOf(object: unknown): string {
  return `${collectionOf(object)}/${valueAt(object, 'metadata.name')}`;
}

/** Returns the error message of a response. */
export function messageOf(answer: RealApiAnswer): string {
  return String(valueAt(answer.body, 'message'));
}
