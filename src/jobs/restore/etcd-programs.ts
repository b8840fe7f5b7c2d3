/** Finds the programs of etcd that another container of the Pod lends (`src/resources/restore/etcd-programs.ts`). */
import { access, readdir, readFile, readlink } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { GATE_PATH } from '../../resources/paths.ts';
import { pause } from '../../runtime/abort.ts';

/** Paths of `etcd` and `etcdutl`. */
type EtcdPrograms = { readonly etcd: string; readonly etcdutl: string };

/** The container that lends them does not run, or its files cannot be reached. */
class EtcdProgramsMissingError extends Error {
  readonly code = 'ETCD_PROGRAMS_MISSING';
}

/** Where containers start side by side, the image of etcd may have to be fetched first. */
const AWAITED_MS = 5 * 60_000;
const LOOK_AGAIN_MS = 200;

/** @throws EtcdProgramsMissingError */
export async function findEtcdPrograms(signal: AbortSignal, processes = '/proc'): Promise<EtcdPrograms> {
  for (let waitedMs = 0; waitedMs < AWAITED_MS && !signal.aborted; waitedMs += LOOK_AGAIN_MS) {
    for (const pid of (await readdir(processes)).filter((name) => /^\d+$/.test(name))) {
      if (await isLender(join(processes, pid))) {
        return programsOf(join(processes, pid));
      }
    }
    await pause(LOOK_AGAIN_MS, signal);
  }
  throw new EtcdProgramsMissingError(
    'no container of etcd runs beside this one: see why the container "etcd" of this Pod does not start',
  );
}

async function isLender(folder: string): Promise<boolean> {
  // Processes end while they are looked at.
  const [program = '', ...args] = (await readFile(join(folder, 'cmdline'), 'utf8').catch(() => '')).split(
    '\0',
  );
  return basename(program) === 'etcd' && args.includes(`--config-file=${GATE_PATH}`);
}

async function programsOf(folder: string): Promise<EtcdPrograms> {
  try {
    const etcd = join(folder, 'root', await readlink(join(folder, 'exe')));
    const etcdutl = join(dirname(etcd), 'etcdutl');
    await access(etcdutl);
    return { etcd, etcdutl };
  } catch (error) {
    throw new EtcdProgramsMissingError(
      `the files of the container "etcd" cannot be reached (${error instanceof Error ? error.message : error}): let containers of this Pod see one another's files, or use an image that has etcdutl beside etcd`,
    );
  }
}
