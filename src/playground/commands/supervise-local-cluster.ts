import { EXIT } from '../../runtime/cli/exit-code.ts';
import { plainView } from '../demo/demo-view.ts';
import { entryOfEvent, entryOfLine, type TimelineEntry } from '../demo/event-display-lines.ts';
import type { EtcdBinaries } from '../install/etcd-binaries.ts';
import { exitOnSignals } from '../local/exit-on-signals.ts';
import type { LocalClusterSettings } from '../local/load-or-initialize-cluster-state.ts';
import { startLocalCluster } from '../local/local-cluster.ts';
import { agentProgram } from './program-paths.ts';

type SuperviseOptions = LocalClusterSettings & {
  readonly folder: string;
  /** The name of the cluster in the state directory. */
  readonly name: string;
};

/**
 * Runs the cluster of a state directory in this process, and prints its events until `quorate down`, Ctrl-C or SIGTERM.
 * Returns the exit code.
 * @throws LocalClusterError the same errors as `startLocalCluster`
 */
export async function supervise(options: SuperviseOptions, etcd: EtcdBinaries): Promise<number> {
  const view = plainView((line) => process.stdout.write(line), Date.now());
  const print = (entry: TimelineEntry | undefined): void => {
    if (entry !== undefined) {
      view.addEntry(entry);
    }
  };
  const stopping = new AbortController();
  const { name, ...start } = options;
  const starting = startLocalCluster(
    {
      ...start,
      keep: true,
      agentEntry: [agentProgram()],
      onEvent: (event) => print(entryOfEvent(event, name)),
      onAgentLine: (ordinal, line) => print(entryOfLine(`${name}-${ordinal}`, line, Date.now())),
    },
    { findEtcd: () => Promise.resolve(etcd.etcd), environment: process.env },
    stopping.signal,
  );
  const undo = exitOnSignals(async () => {
    stopping.abort();
    await starting.then(
      (cluster) => cluster.stop(),
      () => undefined,
    );
  });
  try {
    const cluster = await starting;
    await cluster.stopped;
    return EXIT.ok;
  } finally {
    undo();
  }
}
