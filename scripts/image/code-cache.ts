import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, stat } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { DEFAULT_ETCD_VERSION } from '../../src/model/etcd-version.ts';
import { LOW_MEMORY_ENVIRONMENT, LOW_MEMORY_NODE_FLAGS } from '../../src/runtime/low-memory-settings.ts';

/**
 * Flags that make the code cache reproducible. A V8 without these flags still accepts it (V8 13.6, `FlagList::Hash`
 * skips both).
 */
const REPRODUCIBLE = ['--predictable', '--random-seed=1'];
/** The agent normally exits within a second. */
const RUN_TIMEOUT_MS = 60_000;
const ADDRESS = '127.0.0.1';

/**
 * Writes the V8 code cache for an agent's startup to `codeFile`. The launcher in `folder` starts an agent, which loads
 * all its code and always exits at the same point, because its port is in use. The cache is valid only for the Node
 * version of this process.
 * @throws Error with the agent's stderr if no cache was written
 */
export async function writeCodeCache(folder: string, codeFile: string): Promise<void> {
  const launcher = join(folder, 'quorate.cjs');
  assertAscii(await readFile(join(folder, 'program.cjs')));
  const holder = createServer().listen(0, ADDRESS);
  await once(holder, 'listening');
  const address = holder.address();
  const scratch = await mkdtemp(join(tmpdir(), 'compile-code-'));
  try {
    const capture = ['--require', join(import.meta.dirname, 'capture-code.cjs')];
    const flags = [...LOW_MEMORY_NODE_FLAGS, ...REPRODUCIBLE, ...capture];
    const agent = spawn(process.execPath, [...flags, launcher, 'agent'], {
      env: {
        ...LOW_MEMORY_ENVIRONMENT,
        ...agentEnvironment(scratch, address !== null && typeof address === 'object' ? address.port : 0),
        PATH: process.env['PATH'],
        CODE_FILE: codeFile,
      },
      stdio: ['ignore', 'ignore', 'pipe'],
      timeout: RUN_TIMEOUT_MS,
    });
    const [stderr] = await Promise.all([text(agent.stderr), once(agent, 'close')]);
    const written = await stat(codeFile).catch(() => undefined);
    if (written === undefined || !stderr.includes('ADDRESS_IN_USE')) {
      throw new Error(
        `the agent did not reach the expected point in its startup: ${stderr.trim() || 'no output'}`,
      );
    }
  } finally {
    holder.close();
    await rm(scratch, { recursive: true, force: true });
  }
}

/** Checks that the bundle is ASCII, because the launcher reads each byte as one character. */
function assertAscii(program: Uint8Array): void {
  if (program.some((byte) => byte >= 0x80)) {
    throw new Error('the bundle contains non-ASCII characters, which the launcher does not support');
  }
}

/** Returns a complete agent configuration. The agent fails on the port before it contacts any of these addresses. */
function agentEnvironment(scratch: string, takenPort: number): Readonly<Record<string, string>> {
  return {
    QUORATE_CLUSTER: 'etcd',
    QUORATE_NAMESPACE: 'default',
    QUORATE_SERVICE: 'etcd-peer',
    QUORATE_POD_NAME: 'etcd-0',
    QUORATE_POD_UID: 'none',
    QUORATE_POD_IP: ADDRESS,
    QUORATE_AGENT_PORT: String(takenPort),
    QUORATE_ETCD_VERSION: DEFAULT_ETCD_VERSION,
    QUORATE_API_URL: `http://${ADDRESS}:9`,
    QUORATE_DNS_SERVERS: `${ADDRESS}:9`,
    QUORATE_VOLUME: scratch,
    QUORATE_GATE: join(scratch, 'etcd.yaml'),
  };
}
