/** What `complete` does: the script of a shell, or, behind `--`, what may follow the words that were typed. */
import tab from '@bomb.sh/tab/commander';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { type ConnectOptions, connect } from '../access.ts';
import { findClusters } from '../inspect/find-clusters.ts';
import { ctlCommand } from './ctl-command.ts';

const PROGRAM = 'kubectl-etcd';
const SHELLS: readonly string[] = ['bash', 'zsh', 'fish'];

/** Nobody waits longer for the Tab key; there are no names then. */
const NAMES_MS_MAX = 2_000;

export async function runComplete(words: readonly string[]): Promise<number> {
  const root = tab(ctlCommand(PROGRAM));
  const [shell = ''] = words;
  if (!process.argv.includes('--')) {
    if (!SHELLS.includes(shell)) {
      process.stderr.write(`${PROGRAM} complete: name a shell: ${SHELLS.join(', ')}\n`);
      return EXIT.usage;
    }
    root.setup(PROGRAM, PROGRAM, shell);
    return EXIT.ok;
  }
  const asked = words.map((word) => root.commands.get(word)?.arguments.get('name')).find(Boolean);
  if (asked !== undefined) {
    const names = await clusterNames(words);
    asked.handler = (complete) => {
      for (const name of names) {
        complete(name, 'EtcdCluster');
      }
    };
  }
  root.parse([...words]);
  return EXIT.ok;
}

async function clusterNames(words: readonly string[]): Promise<readonly string[]> {
  const signal = AbortSignal.timeout(NAMES_MS_MAX);
  try {
    const access = await connect(optionsIn(words));
    try {
      const seen = await findClusters(access, access.namespace, signal);
      return seen.map(({ cluster }) => cluster.metadata.name);
    } finally {
      await access.close();
    }
  } catch {
    // Whatever is wrong is told once the command is run.
    return [];
  }
}

function optionsIn(words: readonly string[]): ConnectOptions {
  const flagOf = (...flags: readonly string[]): string | undefined =>
    words.find((_, index) => flags.includes(words[index - 1] ?? ''));
  const [namespace, context, kubeconfig] = [
    flagOf('-n', '--namespace'),
    flagOf('--context'),
    flagOf('--kubeconfig'),
  ];
  return {
    ...(namespace === undefined ? {} : { namespace }),
    ...(context === undefined ? {} : { context }),
    ...(kubeconfig === undefined ? {} : { kubeconfig }),
  };
}
