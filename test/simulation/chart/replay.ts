/**
 * Prints the trace of one seed, or the violations in a range of seeds:
 * `node test/simulation/chart/replay.ts [STORY] FIRST [LAST]`.
 */
import { runRelease } from './run-release.ts';
import { STORIES } from './stories.ts';

const args = process.argv.slice(2);
const story = Object.entries(STORIES).find(([name]) => name === args[0])?.[1];
const [first = 1, last] = args.slice(story === undefined ? 0 : 1).map(Number);
const print = (line: string): void => void process.stdout.write(`${line}\n`);
for (let seed = first; seed <= (last ?? first); seed++) {
  const { steps, violation } = await runRelease(seed, story, last === undefined ? print : undefined);
  print(`seed ${seed}: ${violation?.message ?? `no violation in ${steps} steps`}`);
}
