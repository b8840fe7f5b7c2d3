/** Builds the Grafana dashboard of a cluster. It shows problems first, then the impact on clients, then likely causes. */
import { type Panel, SECTIONS, type Section } from './dashboard-panels.ts';

/** The width of Grafana's grid. */
const COLUMNS = 24;
/** Supported by Grafana 10 and later. */
const SCHEMA_VERSION = 39;
const DATA_SOURCE = { type: 'prometheus', uid: '$datasource' };
/** The default scrape interval of the chart's monitors. A rate needs four scrapes, and Grafana would assume 15 s. */
const SCRAPE_INTERVAL_SECONDS = 30;

/** Stats use instant queries. With a range query, Grafana would keep showing the last value from a stopped operator. */
const STAT = { type: 'stat', query: { instant: true, range: false } };
const TILES = { colorMode: 'background', graphMode: 'none' };
const GRAPH = { w: 8, h: 7, query: {}, options: {} };

/** The Grafana panel type, size and options of each kind of panel. */
const KINDS = {
  stat: { ...STAT, w: 4, h: 3, options: TILES, custom: {} },
  /** A colored tile with the name of each series. */
  names: { ...STAT, w: COLUMNS, h: 3, options: { ...TILES, textMode: 'name' }, custom: {} },
  /** The name and value of each series. */
  list: {
    ...STAT,
    w: 8,
    h: 7,
    options: { ...TILES, textMode: 'value_and_name', orientation: 'horizontal' },
    custom: {},
  },
  /** A colored timeline for each series. */
  states: {
    ...GRAPH,
    type: 'state-timeline',
    w: COLUMNS,
    h: 6,
    options: { showValue: 'never' },
    custom: { fillOpacity: 80, lineWidth: 0 },
  },
  lines: { ...GRAPH, type: 'timeseries', custom: {} },
  bars: {
    ...GRAPH,
    type: 'timeseries',
    custom: { drawStyle: 'bars', fillOpacity: 80, lineWidth: 0, stacking: { mode: 'normal' } },
  },
} as const;

/** Returns the dashboard as JSON. The output is deterministic. */
export function renderDashboard(sections: readonly Section[] = SECTIONS): string {
  const panels: object[] = [];
  let y = 0;
  for (const { title, panels: sectionPanels } of sections) {
    panels.push({ id: panels.length + 1, type: 'row', title, gridPos: { x: 0, y, w: COLUMNS, h: 1 } });
    y += 1;
    let [x, rowHeight] = [0, 0];
    for (const panel of sectionPanels) {
      const { w, h } = KINDS[panel.kind];
      if (x + w > COLUMNS) {
        [x, y, rowHeight] = [0, y + rowHeight, 0];
      }
      panels.push({ id: panels.length + 1, gridPos: { x, y, w, h }, ...buildPanel(panel) });
      x += w;
      rowHeight = Math.max(rowHeight, h);
    }
    y += rowHeight;
  }
  const templating = {
    list: [
      { name: 'datasource', label: 'Data source', type: 'datasource', query: 'prometheus' },
      buildVariable('namespace', 'Namespace', 'label_values(etcd_cluster_size, namespace)'),
      buildVariable('cluster', 'Cluster', 'label_values(etcd_cluster_size{namespace="$namespace"}, cluster)'),
    ],
  };
  const metadata = {
    uid: 'quorate-etcd',
    title: 'etcd clusters',
    tags: ['etcd'],
    timezone: 'browser',
    // A shared crosshair helps to correlate the graphs.
    graphTooltip: 1,
  };
  const view = { refresh: '30s', time: { from: 'now-3h', to: 'now' }, schemaVersion: SCHEMA_VERSION };
  return `${JSON.stringify({ ...metadata, ...view, templating, panels }, undefined, 2)}\n`;
}

function buildVariable(name: string, label: string, query: string): object {
  return { name, label, type: 'query', datasource: DATA_SOURCE, query, refresh: 2, sort: 1 };
}

/** Returns threshold coloring only if the panel defines colors, because Grafana's default shows 80 and above in red. */
function buildColorConfig({ colors, valueLabels = [] }: Panel): object {
  if (colors === undefined) {
    return {};
  }
  const steps = Object.entries(colors)
    .map(([from, color]) => ({ color, from: Number(from) }))
    .toSorted((a, b) => a.from - b.from)
    .map(({ color, from }, index) => ({ color, value: index === 0 ? null : from }));
  const options = Object.fromEntries(
    valueLabels.map((text, value) => [value, { text, color: colors[value] }]),
  );
  return {
    color: { mode: 'thresholds' },
    thresholds: { mode: 'absolute', steps },
    ...(valueLabels.length === 0 ? {} : { mappings: [{ type: 'value', options }] }),
  };
}

function buildPanel(panel: Panel): object {
  const { title, description, kind, unit, queries } = panel;
  const { type, options, custom, query } = KINDS[kind];
  return {
    type,
    title,
    ...(description === undefined ? {} : { description }),
    datasource: DATA_SOURCE,
    fieldConfig: { defaults: { unit, min: 0, ...buildColorConfig(panel), custom }, overrides: [] },
    options,
    targets: Object.entries(queries).map(([legendFormat, expr], index) => ({
      refId: String.fromCharCode('A'.charCodeAt(0) + index),
      datasource: DATA_SOURCE,
      expr,
      legendFormat,
      interval: `${SCRAPE_INTERVAL_SECONDS}s`,
      ...query,
    })),
  };
}
