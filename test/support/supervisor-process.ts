/**
 * A supervisor in a separate process that tests can kill: `supervisor-process.ts FOLDER AGENT ETCD`. Prints `CONTAINER
 * PID` for each started container. When it reads `exit`, it exits without stopping the containers.
 */
import { exitOnSignals } from '../../src/playground/local/exit-on-signals.ts';
import { startLocalCluster } from '../../src/playground/local/local-cluster.ts';

const [folder = '', agent = '', etcd = ''] = process.argv.slice(2);

const cluster = await startLocalCluster(
  {
    folder,
    size: 2,
    keep: true,
    agentEntry: [agent],
    onEvent: (event) => {
      if (event.kind === 'container-started') {
        process.stdout.write(`${event.container} ${event.pid}\n`);
      }
    },
  },
  { findEtcd: () => Promise.resolve(etcd), environment: process.env },
  new AbortController().signal,
);
exitOnSignals(cluster.stop);
process.stdin.on('data', (chunk) => {
  if (chunk.toString().includes('exit')) {
    process.exit(3);
  }
});
