/** API calls for commands that make several changes in a row. Each failure becomes an error that says what to do. */

import type { Outcome } from '../adapters/kube/api-call-outcome.ts';
import type { KubeObject, LiveObject } from '../adapters/kube/kube-object.ts';
import type { ObjectName, ObjectScope } from '../adapters/kube/object-client-interface.ts';
import type { ResourceType } from '../adapters/kube/resource-type.ts';
import type { Access } from './connect-to-kubernetes.ts';
import type { FailedApiRequest } from './explain-failure.ts';
import { explainFailure } from './explain-failure.ts';
import { listAll } from './inspect/list-all.ts';

export function checkedApi(access: Access, signal: AbortSignal) {
  const resultOf = async <T>(
    verb: FailedApiRequest['verb'],
    type: ResourceType,
    call: Promise<Outcome<T>>,
  ): Promise<T> => {
    const outcome = await call;
    if (outcome.kind !== 'done') {
      throw await explainFailure(access, { verb, type }, outcome, signal);
    }
    return outcome.value;
  };
  return {
    /** Returns undefined if the object does not exist. */
    find: async (type: ResourceType, place: ObjectName): Promise<LiveObject | undefined> => {
      const outcome = await access.api.read(type, place, signal);
      return outcome.kind === 'not-found' ? undefined : resultOf('get', type, Promise.resolve(outcome));
    },
    list: (type: ResourceType, scope: ObjectScope) =>
      resultOf('list', type, listAll(access.api, type, scope, signal)),
    create: (type: ResourceType, object: KubeObject) =>
      resultOf(
        'create',
        type,
        access.api.create(type, { apiVersion: type.apiVersion, kind: type.kind, ...object }, signal),
      ),
    dryRunCreate: (type: ResourceType, object: KubeObject) =>
      resultOf('create', type, access.api.dryRunCreate(type, object, signal)),
    update: (type: ResourceType, object: KubeObject) =>
      resultOf('update', type, access.api.update(type, object, signal)),
    apply: (type: ResourceType, object: KubeObject) =>
      resultOf('patch', type, access.api.apply(type, object, signal)),
    remove: (type: ResourceType, { metadata: { namespace, name, uid } }: LiveObject) =>
      resultOf('delete', type, access.api.remove(type, { namespace, name }, { uid }, signal)),
  };
}

export type CheckedApi = ReturnType<typeof checkedApi>;
