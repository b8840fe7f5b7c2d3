import {
  type ResourceLocation,
  type ResourceType,
  resourcePath,
} from '../../src/adapters/kube/resource-type.ts';
import type { RealApiClient } from './real-api-server-client.ts';

/** The write API of the fake controllers. Each call returns the resulting object, or undefined if it lost a race. */
export type FakeControllerApi = {
  create(type: ResourceType, object: FakeControllerObject): Promise<unknown>;
  /** Merges `change` into the object or its status, if the object still has this UID. */
  patch(type: ResourceType, place: ResourceLocation, uid: string, change: object): Promise<unknown>;
  /** Replaces the object, if it still has the resourceVersion of `object`. */
  replace(type: ResourceType, object: FakeControllerObject): Promise<unknown>;
  /** Deletes the object. Only a kubelet uses `at once`, after the containers have exited. */
  remove(
    type: ResourceType,
    place: ResourceLocation,
    uid: string,
    how: 'in order' | 'at once',
  ): Promise<unknown>;
  /** Deletes only this version of the object, as the garbage collector does (Kubernetes 1.34). */
  collect(type: ResourceType, place: ResourceLocation, version: ObjectVersion): Promise<unknown>;
};

type ObjectVersion = { readonly uid: string; readonly resourceVersion: string };

export type FakeControllerObject = {
  readonly metadata: { readonly name: string; readonly namespace: string };
  readonly [field: string]: unknown;
};

/** HTTP statuses for an object that was deleted or changed in the meantime. */
const RACE_STATUSES: ReadonlySet<number> = new Set([404, 409]);

export function createFakeControllerApi(client: RealApiClient): FakeControllerApi {
  const send = async (
    method: 'POST' | 'PATCH' | 'PUT' | 'DELETE',
    path: string,
    body: unknown,
    contentType = 'application/json',
  ): Promise<unknown> => {
    const answer = await client.send(method, path, body, { contentType });
    if (RACE_STATUSES.has(answer.status)) {
      return undefined;
    }
    if (answer.status >= 300) {
      throw new Error(`${method} ${path}: ${answer.status} ${JSON.stringify(answer.body)}`);
    }
    return answer.body;
  };
  return {
    create: (type, object) =>
      send('POST', resourcePath(type, { namespace: object.metadata.namespace }), identified(type, object)),
    patch: (type, place, uid, change) =>
      send('PATCH', resourcePath(type, place), withUid(uid, change), 'application/merge-patch+json'),
    replace: (type, object) => send('PUT', resourcePath(type, object.metadata), identified(type, object)),
    remove: (type, place, uid, how) =>
      send('DELETE', resourcePath(type, place), {
        preconditions: { uid },
        ...(how === 'at once' ? { gracePeriodSeconds: 0 } : {}),
      }),
    collect: (type, place, { uid, resourceVersion }) =>
      send('DELETE', resourcePath(type, place), { preconditions: { uid, resourceVersion } }),
  };
}

function identified({ apiVersion, kind }: ResourceType, object: object): object {
  return { ...object, apiVersion, kind };
}

function withUid(uid: string, change: object): object {
  const { metadata = {}, ...others }: { metadata?: object } = change;
  return { ...others, metadata: { ...metadata, uid } };
}
