/** Builds admission reviews as the API server sends them. */

import type { RuleSubject } from '../../../src/api/validation/rule-definition.ts';
import type { KindName } from '../../../src/api/validation/rules-by-resource-kind.ts';
import { statusFor } from '../../api/rule-case.ts';

const PLURALS: Readonly<Record<KindName, string>> = {
  EtcdCluster: 'etcdclusters',
  EtcdBackup: 'etcdbackups',
  EtcdRestore: 'etcdrestores',
};

type ReviewedChange = {
  readonly next: RuleSubject<unknown> | undefined;
  readonly before: RuleSubject<unknown> | undefined;
  readonly isScale?: boolean | undefined;
};

/** Returns the body of a review. Whether it is a create, an update or a delete depends on which objects are set. */
export function aReview(kind: KindName, { next, before, isScale = false }: ReviewedChange): object {
  const objectOf = (input: RuleSubject<unknown> | undefined): object | null => {
    if (input === undefined) {
      return null;
    }
    const { isFormed: _isFormed, migrationState: _state, ...object } = input;
    const status = statusFor(input);
    return isScale
      ? { metadata: input.metadata, spec: { replicas: Reflect.get(Object(input.spec), 'size') } }
      : { apiVersion: 'etcd.etcd.io/v1alpha1', kind, ...object, status };
  };
  return {
    apiVersion: 'admission.k8s.io/v1',
    kind: 'AdmissionReview',
    request: {
      uid: '705ab4f5-6393-11e8-b7cc-42010a800002',
      kind: { group: 'etcd.etcd.io', version: 'v1alpha1', kind },
      resource: { group: 'etcd.etcd.io', version: 'v1alpha1', resource: PLURALS[kind] },
      ...(isScale ? { subResource: 'scale' } : {}),
      namespace: (next ?? before)?.metadata.namespace,
      operation: next === undefined ? 'DELETE' : before === undefined ? 'CREATE' : 'UPDATE',
      object: objectOf(next),
      oldObject: objectOf(before),
    },
  };
}
