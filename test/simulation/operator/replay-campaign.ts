/**
 * Simulates campaigns: `node test/simulation/operator/replay-campaign.ts SEED|FILE [LAST_SEED] [--shrink]`. Prints the
 * trace of one campaign, or the failures in a range of seeds. `--shrink` prints the fewest steps that still fail.
 */
import { readFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { type Campaign, drawCampaign, formatCampaign } from '../../campaign/draw-campaign.ts';
import { shrinkList } from '../shrink.ts';
import { simulateCampaign } from './simulate-campaign.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { shrink: { type: 'boolean' } },
});
const [first = '1', last] = positionals;
const print = (line: string): void => void process.stdout.write(`${line}\n`);
const campaigns: readonly Campaign[] = /^\d+$/.test(first)
  ? Array.from({ length: Number(last ?? first) - Number(first) + 1 }, (_, index) =>
      drawCampaign(Number(first) + index),
    )
  : [JSON.parse(readFileSync(first, 'utf8'))];

let [total, failed] = [0, 0];
for (const campaign of campaigns) {
  const { operations = 0, violation } = await simulateCampaign(
    campaign,
    last || values.shrink ? undefined : print,
  );
  total += operations;
  if (violation === undefined) {
    continue;
  }
  failed += 1;
  print(`seed ${campaign.seed}: ${violation.message}`);
  if (values.shrink) {
    const steps = await shrinkList(campaign.steps, async (rest) => {
      const smaller = await simulateCampaign({ ...campaign, steps: rest });
      return smaller.violation?.invariant === violation.invariant;
    });
    print(formatCampaign({ ...campaign, steps }));
  }
}
print(`${total} operations on ${campaigns.length} seeds, ${failed} of which failed`);
