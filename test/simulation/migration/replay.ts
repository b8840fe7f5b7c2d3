/** Prints the trace of one simulated migration: `node test/simulation/migration/replay.ts agents|operator SEED`. */
import { runAgentMigration } from './run-agents.ts';
import { runOperatorMigration } from './run-operator.ts';

const [simulator, seed] = process.argv.slice(2);
const print = (line: string): void => void process.stdout.write(`${line}\n`);
const result = await (simulator === 'agents' ? runAgentMigration : runOperatorMigration)(Number(seed), print);
print(result.violation?.message ?? `No violation in ${result.steps} steps.`);
process.exit(result.violation === undefined ? 0 : 1);
