/** Sends the request cases of the validation rules to a real API server. */
import assert from 'node:assert/strict';
import { KIND_RULES, type KindName } from '../../src/api/validation/rules-by-resource-kind.ts';
import { REQUEST_CASES, type RequestCase } from '../api/request-cases.ts';
import { type RealApiAnswer, type RealApiClient, valueAt } from '../support/real-api-server-client.ts';
import { anObject, create, messageOf, pathOf } from './custom-resources.ts';

/** A case with a unique object name, so that all cases can be prepared at once. */
export type NamedCase = RequestCase & { readonly name: string };

export const NAMED_CASES: readonly NamedCase[] = REQUEST_CASES.map((each, index) => ({
  ...each,
  name: `case-${index}`,
}));

/** Creates the objects that the cases update or delete. Call this before the rules are enforced. */
export async function prepareCases(api: RealApiClient): Promise<void> {
  for (const { kind, name, request } of NAMED_CASES) {
    if (request.before !== undefined) {
      const made = await create(api, anObject(kind, named(request.before, name)));
      assert.equal(made.status, 201, messageOf(made));
    }
  }
}

/** Sends the request as a dry run, and compares the response with the expected verdict. */
export async function assertVerdict(api: RealApiClient, each: NamedCase): Promise<void> {
  const answer = await sendDryRun(api, each);
  if (each.breaks === undefined) {
    assert.ok(answer.status < 300, messageOf(answer));
  } else {
    assert.equal(answer.status, 422, messageOf(answer));
    assertRuleMessage(answer, messageIn(each.kind, each.breaks));
  }
}

/** Asserts that the response ends with the rule's message. The preceding text names the policy or the webhook. */
export function assertRuleMessage(answer: RealApiAnswer, message: string): void {
  assert.equal(messageOf(answer).slice(-message.length), message);
}

/** Returns the message of the rule named `breaks`. */
export function messageIn(kind: KindName, breaks: string): string {
  const { rules, transitions, requests } = KIND_RULES[kind];
  const found = [...rules, ...transitions, ...requests].find(({ name }) => name === breaks);
  assert.ok(found !== undefined, breaks);
  return found.message;
}

async function sendDryRun(
  api: RealApiClient,
  { kind, name, request, isScale }: NamedCase,
): Promise<RealApiAnswer> {
  const { next, before } = request;
  if (before === undefined) {
    assert.ok(next !== undefined);
    return create(api, anObject(kind, named(next, name)), '?dryRun=All');
  }
  const path = pathOf(anObject(kind, named(before, name)));
  if (next === undefined) {
    return api.send('DELETE', `${path}?dryRun=All`);
  }
  if (isScale === true) {
    const scale = (await api.send('GET', `${path}/scale`)).body;
    const spec = { replicas: valueAt(next.spec, 'size') };
    return api.send('PUT', `${path}/scale?dryRun=All`, { ...Object(scale), spec });
  }
  const resourceVersion = valueAt((await api.send('GET', path)).body, 'metadata.resourceVersion');
  const { metadata, ...rest } = named(next, name);
  return api.send('PUT', `${path}?dryRun=All`, {
    ...anObject(kind, { metadata, ...rest }),
    metadata: { ...metadata, resourceVersion },
  });
}

function named<T extends { readonly metadata: object }>(object: T, name: string) {
  return { ...object, metadata: { ...object.metadata, name } };
}
