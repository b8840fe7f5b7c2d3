/** Compares the operator's cost for the largest fleet with its cost for the smallest fleet. */

type Measured = {
  readonly isBaseline?: boolean;
  readonly clusters: number;
  readonly quiet: { readonly scrapeMs: number; readonly cpuPercent: number };
};

type Growth = {
  readonly name: string;
  /** Undefined if the cost of the smallest fleet was measured as zero. */
  readonly ratio: number | undefined;
  readonly ratioMax: number;
};

/** Ten times the clusters may cost this many times as much. */
const RATIO_MAX_FOR_TENFOLD = 12;

const COSTS = [
  ['CPU time per scrape', 'scrapeMs'],
  ['CPU when idle', 'cpuPercent'],
] as const;

/** Returns the ratios for each build that was measured with different numbers of clusters. */
export function compareGrowth(measured: readonly Measured[]): readonly Growth[] {
  return [false, true].flatMap((isBaseline) => {
    const fleets = measured
      .filter((each) => (each.isBaseline === true) === isBaseline)
      .toSorted((a, b) => a.clusters - b.clusters);
    const [small, large] = [fleets[0], fleets.at(-1)];
    if (small === undefined || large === undefined || small.clusters === large.clusters) {
      return [];
    }
    return COSTS.map(([name, cost]) => ({
      name: `${name}, ${large.clusters} to ${small.clusters} clusters${isBaseline ? ', baseline' : ''}`,
      ratio: small.quiet[cost] === 0 ? undefined : large.quiet[cost] / small.quiet[cost],
      ratioMax: (RATIO_MAX_FOR_TENFOLD * large.clusters) / (10 * small.clusters),
    }));
  });
}
