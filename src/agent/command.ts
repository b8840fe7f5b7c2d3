import { Command } from 'commander';
import { EXIT } from '../runtime/cli/exit-code.ts';
import { errorText } from '../runtime/error-text.ts';
import { preferLowMemory } from '../runtime/low-memory-settings.ts';

/**
 * After everything is closed, the process exits within 1 s. The slowest part is gRPC clients that were still connecting
 * (etcd3 1.1).
 */
const EXIT_MS_MAX = 3_000;

/** Creates the `quorate agent` command. It runs in a container, so it is configured only by environment variables. */
export function agentCommand(): Command {
  return new Command('agent')
    .description(
      'run the agent as the sidecar of an etcd member (configured by QUORATE_* environment variables)',
    )
    .action(async () => {
      process.exitCode = await runAgentCommand();
      scheduleForcedExit();
    });
}

/**
 * Forces the process to exit if it is still running after shutdown, and prints what kept it alive. Otherwise the
 * kubelet would wait out the grace period, during which the replacement Pod cannot start.
 */
function scheduleForcedExit(): void {
  const forceExit = (): void => {
    const openResources = process.getActiveResourcesInfo().join(', ');
    process.stderr.write(
      `quorate agent: forcing exit because these resources are still open: ${openResources}\n`,
    );
    process.exit();
  };
  setTimeout(forceExit, EXIT_MS_MAX).unref();
}

async function runAgentCommand(): Promise<number> {
  const [{ readAgentConfig }, { runAgent }] = await Promise.all([import('./config.ts'), import('./main.ts')]);
  preferLowMemory();
  const result = readAgentConfig(process.env);
  if (!result.ok) {
    process.stderr.write(
      result.problems.map((problem) => `quorate agent: CONFIG_INVALID: ${problem}\n`).join(''),
    );
    return EXIT.usage;
  }
  const stop = new AbortController();
  for (const name of ['SIGTERM', 'SIGINT'] as const) {
    process.once(name, () => stop.abort());
  }
  try {
    await runAgent(result.config, stop.signal);
    return EXIT.ok;
  } catch (error) {
    process.stderr.write(`quorate agent: ${errorText(error)}\n`);
    return EXIT.failure;
  } finally {
    // Anything that started before the failure, especially the gate, would keep the process alive.
    stop.abort();
  }
}
