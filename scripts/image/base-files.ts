/** Provides the base files for `make image-rootfs`. The Dockerfile gets these files from `node:24-slim`. */
import { execFileSync } from 'node:child_process';
import { chmodSync, copyFileSync, mkdirSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** The binaries that are copied from this machine, and their paths in the image. */
const PROGRAMS: readonly { readonly from: string; readonly to: string }[] = [
  { from: realpathSync(process.execPath), to: '/usr/local/bin/node' },
  { from: '/usr/bin/mkfifo', to: '/usr/bin/mkfifo' },
  { from: '/bin/sh', to: '/usr/bin/sh' },
];

const CONFIG_FILES: Readonly<Record<string, string>> = {
  '/etc/passwd': 'root:x:0:0:root:/:/none\nnonroot:x:65532:65532:nonroot:/app:/none\n',
  '/etc/group': 'root:x:0:\nnonroot:x:65532:\n',
  '/etc/nsswitch.conf': 'hosts: files dns\n',
};

/** Copies Node, `mkfifo`, a shell and their libraries from this machine to `root`. */
export function layOutBase(root: string): void {
  layOutFolders(root);
  for (const { from, to } of PROGRAMS) {
    copyProgram(root, from, to);
    for (const library of librariesOf(from)) {
      copyProgram(root, library, library);
    }
  }
}

/** Creates the directories for binaries and libraries under `root`, and the few files that the C library reads. */
export function layOutFolders(root: string): void {
  for (const part of ['bin', 'lib', 'lib64']) {
    mkdirSync(join(root, 'usr', part), { recursive: true });
    symlinkSync(join('usr', part), join(root, part));
  }
  mkdirSync(join(root, 'tmp'), { recursive: true });
  chmodSync(join(root, 'tmp'), 0o1777);
  for (const [path, text] of Object.entries(CONFIG_FILES)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
}

function copyProgram(root: string, from: string, to: string): void {
  const target = join(root, to);
  mkdirSync(dirname(target), { recursive: true });
  copyFileSync(realpathSync(from), target);
  chmodSync(target, 0o755);
}

/** Returns the shared libraries of a program, at the paths where the loader expects them. */
function librariesOf(program: string): readonly string[] {
  const listing = execFileSync('ldd', [program], { encoding: 'utf8' });
  return [...listing.matchAll(/(\/\S+) \(0x/g)].map(([, path = '']) => path);
}
