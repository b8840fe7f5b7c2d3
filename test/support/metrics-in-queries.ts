/** Compares the metrics that PromQL queries use with the metrics that an endpoint serves. */

/** The label names of each served metric, by metric name. */
export type Served = ReadonlyMap<string, ReadonlySet<string>>;

/** Parses the output of a metrics endpoint. `targets` are the target labels that Prometheus adds. */
export function servedBy(exposition: string, targets: readonly string[] = []): Served {
  const served = new Map<string, Set<string>>();
  for (const [, name = '', labels = ''] of exposition.matchAll(/^([a-z_]+)(?:\{(.*)\})? \S+$/gm)) {
    const own = [...labels.matchAll(/([a-z_]+)="/g)].map(([, label = '']) => label);
    served.set(name, new Set([...(served.get(name) ?? []), ...own, ...targets]));
  }
  return served;
}

/** Returns the metrics and labels in `query` that are not served, such as `etcd_x` or `etcd_cluster_size{zone}`. */
export function unservedIn(query: string, served: Served): readonly string[] {
  const selectors = [...query.matchAll(/\b(ALERTS|(?:etcd|process|quorate)_[a-z_]+)(?:\{([^}]*)\})?/g)];
  const known = new Set(selectors.flatMap(([, name = '']) => [...(served.get(name) ?? [])]));
  const missing = selectors.flatMap(([, name = '', matchers = '']) => {
    const labels = [...matchers.matchAll(/([a-z_]+)!?=~?"/g)].map(([, label = '']) => label);
    const own = served.get(name);
    return own === undefined
      ? [name]
      : labels.filter((label) => !own.has(label)).map((label) => `${name}{${label}}`);
  });
  const grouped = [...query.matchAll(/\b(?:by|on) \(([^)]+)\)/g)].flatMap(([, labels = '']) =>
    labels.split(', '),
  );
  return [...missing, ...grouped.filter((label) => !known.has(label)).map((label) => `by ${label}`)];
}
