import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { lstat, mkdtemp, readdir, readFile, readlink, rm, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { promisify } from 'node:util';
import { IMAGE_FILES } from '../../scripts/image/image-files.ts';
import { layOutImage } from '../../scripts/image/lay-out-image.ts';
import { BACKUP_PROGRAM, IMAGE_PROGRAM } from '../../src/resources/container-paths.ts';
import { LOW_MEMORY_NODE_FLAGS } from '../../src/runtime/low-memory-settings.ts';
import { readSources, type SourceFile } from '../architecture/source-files.ts';

const ROOT = join(import.meta.dirname, '..', '..');
const EPOCH_SECONDS = 1_700_000_000;
const QUOTED = /'(\w+ [\w :;,.-]+)'/g;
/** The text before the first placeholder of a template literal. A shorter text could also occur in a library. */
const TEMPLATE_START = /`(\w+ [\w :;,.-]{20,})\$\{/g;

let scratch: string;
before(async () => {
  scratch = await mkdtemp(join(tmpdir(), 'image-'));
  await layOut('first', 0o022);
});
after(() => rm(scratch, { recursive: true, force: true }));

async function layOut(name: string, umask: number): Promise<void> {
  const before = process.umask(umask);
  try {
    const folder = join(scratch, name);
    await layOutImage({ root: ROOT, folder, withBase: false, epochSeconds: EPOCH_SECONDS });
  } finally {
    process.umask(before);
  }
}

/** Returns every file attribute that an image layer records. */
async function listing(name: string): Promise<readonly string[]> {
  const folder = join(scratch, name);
  const paths = ['', ...(await readdir(folder, { recursive: true }))].toSorted();
  return Promise.all(
    paths.map(async (path) => {
      const { mode, mtimeMs } = await lstat(join(folder, path));
      return [path, mode.toString(8), mtimeMs, await contentOf(join(folder, path))].join(' ');
    }),
  );
}

async function contentOf(path: string): Promise<string> {
  const entry = await lstat(path);
  if (entry.isSymbolicLink()) {
    return readlink(path);
  }
  return entry.isFile()
    ? createHash('sha256')
        .update(await readFile(path))
        .digest('hex')
    : '';
}

async function run(flags: readonly string[], args: readonly string[]): Promise<string> {
  const program = join(scratch, 'first', IMAGE_PROGRAM);
  const { stdout } = await promisify(execFile)(process.execPath, [...flags, program, ...args]);
  return stdout;
}

describe('the files of the image', () => {
  it('are reproducible in content, modes and timestamps, regardless of the umask', async () => {
    await layOut('second', 0o077);
    assert.deepEqual(await listing('second'), await listing('first'));
  });

  it('have the requested timestamp, and are not executable because only Node runs', async () => {
    const lines = await listing('first');
    assert.ok(lines.every((line) => line.includes(` ${EPOCH_SECONDS * 1_000} `)));
    assert.deepEqual(
      lines.filter((line) => line.includes(' 100755 ')),
      [],
    );
  });

  it('are exactly the files in IMAGE_FILES', async () => {
    const present = (await listing('first')).flatMap((line) =>
      / 100\d+ /.test(line) ? [`/${line.split(' ')[0]}`] : [],
    );
    const listed = (path: string): boolean =>
      IMAGE_FILES.some(({ to }) => path === to || path.startsWith(`${to}/`));
    assert.deepEqual(
      present.filter((path) => !listed(path)),
      [],
    );
  });
});

describe('the program in the image', () => {
  it('contains no playground code: local clusters, fakes, tours or benchmarks', async () => {
    const texts = playgroundOnlyStrings();
    const programOf = (path: string): Promise<string> => readFile(path, 'latin1');
    const playground = await programOf(join(ROOT, 'dist', 'bin', 'playground.cjs'));
    assert.ok(texts.filter((text) => playground.includes(text)).length > 100);
    const bundles = ['program.cjs', 'operator.cjs'].map((name) =>
      programOf(join(scratch, 'first', 'app', 'bin', name)),
    );
    const product = (await Promise.all(bundles)).join('\n');
    assert.deepEqual(
      texts.filter((text) => product.includes(text)),
      [],
    );
    const commands = [...(await run([], ['--help'])).matchAll(/^ {2}([a-z]+) /gm)].map(([, name]) => name);
    assert.deepEqual(commands, ['agent', 'operator', 'help']);
  });

  it('makes a starting agent read at most 3.4 MB of source and code cache', async () => {
    const files = ['program.cjs', 'program.code'].map((name) =>
      lstat(join(scratch, 'first', 'app', 'bin', name)),
    );
    const bytes = (await Promise.all(files)).reduce((sum, { size }) => sum + size, 0);
    assert.ok(bytes <= 3_400_000, `${bytes} bytes`);
  });

  it('names functions in a stack trace', async () => {
    const job = promisify(execFile)(process.execPath, [join(scratch, 'first', BACKUP_PROGRAM), 'defrag']);
    const { stdout, stderr } = await job.catch((error) => error);
    assert.match(stdout + stderr, /at (async )?runDefrag\w* /);
  });

  it('runs like the bundle', async () => {
    assert.match(await run([], ['operator', '--help']), /--namespaces/);
  });

  it('loads the operator from its own bundle, so that an agent does not hold undici', async () => {
    const args = ['operator', '--agent-image=agent:1', `--kubeconfig=${join(scratch, 'missing')}`];
    await assert.rejects(run([], args), /failed to load the kubeconfig: ENOENT/);
    assert.ok(!(await readFile(join(scratch, 'first', 'app', 'bin', 'program.cjs'))).includes('UND_ERR'));
  });

  it('starts from its code cache, which V8 accepts with an agent’s flags', async () => {
    const probe = join(scratch, 'probe.cjs');
    await writeFile(probe, PROBE);
    const preload = ['--require', probe];
    assert.equal(await run([...LOW_MEMORY_NODE_FLAGS, ...preload], ['agent', '--help']), 'accepted');
  });

  it('runs without a code cache', async () => {
    const code = join(scratch, 'first', 'app', 'bin', 'program.code');
    const bytes = await readFile(code);
    await rm(code);
    try {
      const { version } = JSON.parse(await readFile(join(ROOT, 'package.json'), 'utf8'));
      assert.equal(await run([], ['--version']), `${version}\n`);
    } finally {
      await writeFile(code, bytes);
      await utimes(code, EPOCH_SECONDS, EPOCH_SECONDS);
    }
  });
});

/**
 * Returns the multi-word string literals that appear in the playground or benchmark sources, and nowhere else in `src`.
 */
function playgroundOnlyStrings(): readonly string[] {
  const sources = readSources('src');
  const isPlayground = ({ path }: SourceFile): boolean => /^src\/(playground|bench)\//.test(path);
  const others = sources.filter((file) => !isPlayground(file)).map(({ code }) => code);
  const quoted = sources
    .filter(isPlayground)
    .flatMap(({ code }) => [...code.matchAll(QUOTED), ...code.matchAll(TEMPLATE_START)])
    .map(([, text = '']) => text);
  return [...new Set(quoted)].filter((text) => !others.some((code) => code.includes(text)));
}

/** Replaces the program's output with whether V8 accepted the code cache. */
const PROBE = `
const vm = require('node:vm');
const { Script } = vm;
let script;
vm.Script = class extends Script { constructor(...args) { super(...args); script = this; } };
process.stdout.write = () => true;
process.on('exit', () => {
  require('node:fs').writeSync(1, script.cachedDataRejected === false ? 'accepted' : 'rejected');
});
`;
