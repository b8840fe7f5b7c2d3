/** Prints the trace of one seed, or the violations in a range: `node test/simulation/operator/replay.ts FIRST [LAST]`. */
import { runStage } from './run-stage.ts';

const [first = 1, last] = process.argv.slice(2).map(Number);
const print = (line: string): void => void process.stdout.write(`${line}\n`);
let steps = 0;
for (let seed = first; seed <= (last ?? first); seed++) {
  const result = await runStage(seed, {}, last === undefined ? print : undefined);
  steps += result.steps;
  if (result.violation !== undefined) {
    print(`seed ${seed}: ${result.violation.message}`);
  }
}
print(`${steps} steps`);
