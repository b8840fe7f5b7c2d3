/** Steps for the tests in which another tool deploys the parent chart of `openRelease`. */

import assert from 'node:assert/strict';
import { join } from 'node:path';
import * as v from 'valibot';
import { applySecret } from './certificate-fixtures.ts';
import { NAME } from './helm-release.ts';
import type { Testbed } from './testbed.ts';
import { untilObject } from './watch-object.ts';

const PASSWORD_SECRET = 'vault';
export const EXISTING_SECRET_VALUES = { auth: { rbac: { existingSecret: PASSWORD_SECRET } } };

/** Returns the directory in which `openRelease` creates the parent chart. */
export function parentChartOf({ folder }: Testbed): string {
  return join(folder, 'parent');
}

/** Returns the values of the parent chart, with `values` and the image under test for the etcd chart. */
export function parentValuesOf({ facts }: Testbed, values: object): object {
  const [, repository, tag] = /^(.*):([^:]*)$/.exec(facts.image) ?? [];
  return { etcd: { agent: { image: { repository, tag } }, ...values } };
}

/** Writes the Secret that `EXISTING_SECRET_VALUES` refers to. */
export function storeRootPassword({ space }: Testbed, password: string): Promise<void> {
  return applySecret(space, PASSWORD_SECRET, { 'etcd-root-password': password });
}

/**
 * Waits until the connection Secret has `password`. A password must not be published before etcd has it, so the first
 * login must succeed. For a release without TLS.
 */
export async function assertRootPassword(
  testbed: Testbed,
  password: string,
  retired?: string,
): Promise<void> {
  await untilObject(testbed, {
    kind: 'secret',
    name: `${NAME}-connection`,
    what: `the connection Secret has the password ${password}`,
    check: (secret) => v.is(v.object({ data: v.object({ password: v.literal(btoa(password)) }) }), secret),
  });
  const logIn = (text: string) =>
    testbed.space.kubectl.run([
      'exec',
      `${NAME}-0`,
      '-c',
      'etcd',
      '--',
      'etcdctl',
      `--user=root:${text}`,
      'auth',
      'status',
    ]);
  const { stdout, stderr } = await logIn(password);
  assert.match(stdout, /Status: true/, `etcd must require and accept the published password: ${stderr}`);
  if (retired !== undefined) {
    assert.match((await logIn(retired)).stderr, /authentication failed/, 'etcd rejects the retired password');
  }
}

/** A hook of the parent chart that runs after the hook of the etcd chart. The API server rejects its name. */
export const FAILING_HOOK = {
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name: 'Invalid', annotations: { 'helm.sh/hook': 'pre-upgrade' } },
};
