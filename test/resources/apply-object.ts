/** Applies objects over plain HTTP as the operator does: with server-side apply and strict field validation. */
import assert from 'node:assert/strict';
import type { AppliedObject } from '../../src/resources/applied-object-types.ts';
import type { MemberPodTemplate } from '../../src/resources/pod-template.ts';
import type { RealApiClient } from '../support/real-api-server-client.ts';
import { valueAt } from '../support/real-api-server-client.ts';

const PLURALS: Readonly<Record<string, string>> = {
  ConfigMap: 'configmaps',
  NetworkPolicy: 'networkpolicies',
  Pod: 'pods',
  PodDisruptionBudget: 'poddisruptionbudgets',
  Role: 'roles',
  RoleBinding: 'rolebindings',
  Service: 'services',
  ServiceAccount: 'serviceaccounts',
  StatefulSet: 'statefulsets',
};

type Named = Pick<AppliedObject, 'apiVersion' | 'kind'> & {
  readonly metadata: { readonly name: string; readonly namespace?: string | undefined };
};

/** Returns the API path of `object`. */
export function pathOfObject({ apiVersion, kind, metadata }: Named): string {
  return `${collectionOfObject({ apiVersion, kind, metadata })}/${metadata.name}`;
}

/** Applies `object` and returns the stored object. Fails with the API server's message. */
export async function apply(api: RealApiClient, object: Named): Promise<unknown> {
  const query = '?fieldManager=quorate&force=true&fieldValidation=Strict';
  const answer = await api.send('PATCH', `${pathOfObject(object)}${query}`, object, {
    contentType: 'application/apply-patch+yaml',
  });
  assert.ok([200, 201].includes(answer.status), `${object.kind}: ${valueAt(answer.body, 'message')}`);
  assert.deepEqual(answer.warnings, []);
  return answer.body;
}

/** Returns the Pod that the StatefulSet controller creates for `ordinal`. */
export function podOf(
  of: {
    readonly namespace: string;
    readonly set: string;
    readonly ordinal: number;
    readonly hasClaim: boolean;
  },
  template: MemberPodTemplate,
): Named & { readonly spec: unknown } {
  const name = `${of.set}-${of.ordinal}`;
  const claim = { name: 'data', persistentVolumeClaim: { claimName: `data-${name}` } };
  const volumes = [...template.spec.volumes, ...(of.hasClaim ? [claim] : [])];
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, namespace: of.namespace, ...template.metadata },
    spec: { ...template.spec, volumes, hostname: name, subdomain: `${of.set}-peer` },
  };
}

/** Creates the first Pod of a StatefulSet, and asserts that the API server returns no warnings. */
export async function createPod(
  api: RealApiClient,
  namespace: string,
  set: string,
  template: MemberPodTemplate,
  hasClaim: boolean,
): Promise<unknown> {
  const pod = podOf({ namespace, set, ordinal: 0, hasClaim }, template);
  const answer = await api.send('POST', `${collectionOfObject(pod)}?fieldValidation=Strict`, pod);
  assert.equal(answer.status, 201, String(valueAt(answer.body, 'message')));
  assert.deepEqual(answer.warnings, []);
  return answer.body;
}

function collectionOfObject({ apiVersion, kind, metadata }: Named): string {
  const root = apiVersion.includes('/') ? 'apis' : 'api';
  const plural = PLURALS[kind];
  assert.ok(plural !== undefined, `no path is known for ${kind}`);
  return `/${root}/${apiVersion}/namespaces/${metadata.namespace ?? 'default'}/${plural}`;
}
