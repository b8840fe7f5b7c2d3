/** Implements `complete`: prints a shell's completion script or, after `--`, the completions for the typed words. */
import tab from '@bomb.sh/tab/commander';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { type ConnectOptions, connectToKubernetes } from '../connect-to-kubernetes.ts';
import { findClusters } from '../inspect/find-clusters.ts';
import { rootCommand } from './root-command.ts';

const PROGRAM = 'kubectl-etcd';
const SHELLS: readonly string[] = ['bash', 'zsh', 'fish'];

/** Completion must feel instant, so it offers no cluster names if the API server takes longer than this. */
const NAMES_MS_MAX = 2_000;

export async function runComplete(words: readonly string[]): Promise<number> {
  const root = tab(rootCommand(PROGRAM));
  const [shell = ''] = words;
  if (!process.argv.includes('--')) {
    if (!SHELLS.includes(shell)) {
      process.stderr.write(`${PROGRAM} complete: specify a shell: ${SHELLS.join(', ')}\n`);
      return EXIT.usage;
    }
    root.setup(PROGRAM, PROGRAM, shell);
    return EXIT.ok;
  }
  const nameArgument = words.map((word) => root.commands.get(word)?.arguments.get('name')).find(Boolean);
  if (nameArgument !== undefined) {
    const names = await clusterNames(words);
    nameArgument.handler = (complete) => {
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
    const access = await connectToKubernetes(optionsIn(words));
    try {
      const clusters = await findClusters({ ...access, signal }, access.namespace);
      return clusters.map(({ cluster }) => cluster.metadata.name);
    } finally {
      await access.close();
    }
  } catch {
    // The error is reported when the user runs the command.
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
