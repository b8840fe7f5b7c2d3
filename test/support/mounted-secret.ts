import { mkdir, mkdtemp, rename, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { KeyPair } from '../../src/adapters/pki/certificate-types.ts';

/** A Secret as the kubelet mounts it: each version of the files has its own directory, and a symlink is swapped. */
export type MountedSecret = {
  readonly folder: string;
  readonly put: (files: Readonly<Record<string, string>>) => Promise<void>;
};

export async function aMountedSecret(t: TestContext): Promise<MountedSecret> {
  const folder = await mkdtemp(join(tmpdir(), 'quorate-secret-'));
  t.after(() => rm(folder, { recursive: true }));
  let version = 0;
  return {
    folder,
    put: async (files) => {
      version += 1;
      await mkdir(join(folder, `..${version}`));
      for (const [name, text] of Object.entries(files)) {
        await writeFile(join(folder, `..${version}`, name), text);
      }
      await symlink(`..${version}`, join(folder, '..tmp'));
      await rename(join(folder, '..tmp'), join(folder, '..data'));
    },
  };
}

/** Returns the files of a TLS Secret with the key pair `pair` and the CA bundle `ca`. */
export function tlsFilesOf(pair: KeyPair, ca: string, key = pair.key): Readonly<Record<string, string>> {
  return { 'tls.crt': pair.certificate, 'tls.key': key, 'ca.crt': ca };
}
