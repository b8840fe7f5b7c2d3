/** Translates the shipped PodMonitor and ServiceMonitor into Prometheus scrape configuration. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as v from 'valibot';
import { parseAllDocuments } from 'yaml';
import { MONITORING_FILE } from '../../scripts/chart/render-install.ts';

const relabelingSchema = v.object({
  sourceLabels: v.optional(v.array(v.string())),
  regex: v.optional(v.string()),
  targetLabel: v.optional(v.string()),
  replacement: v.optional(v.string()),
  action: v.optional(v.string()),
});
const endpointSchema = v.object({
  port: v.string(),
  path: v.string(),
  interval: v.string(),
  honorLabels: v.optional(v.boolean()),
  relabelings: v.optional(v.array(relabelingSchema), []),
  metricRelabelings: v.optional(v.array(relabelingSchema), []),
});
const selectorSchema = v.object({
  matchLabels: v.optional(v.record(v.string(), v.string()), {}),
  matchExpressions: v.optional(
    v.array(
      v.variant('operator', [
        v.object({ key: v.string(), operator: v.literal('Exists') }),
        v.object({ key: v.string(), operator: v.literal('In'), values: v.array(v.string()) }),
      ]),
    ),
    [],
  ),
});
const monitorSchema = v.variant('kind', [
  v.object({
    kind: v.literal('PodMonitor'),
    spec: v.object({
      namespaceSelector: v.object({ any: v.literal(true) }),
      selector: selectorSchema,
      podMetricsEndpoints: v.array(endpointSchema),
    }),
  }),
  v.object({
    kind: v.literal('ServiceMonitor'),
    metadata: v.object({ namespace: v.string() }),
    spec: v.object({ selector: selectorSchema, endpoints: v.array(endpointSchema) }),
  }),
]);

type Endpoint = v.InferOutput<typeof endpointSchema>;
type Selector = v.InferOutput<typeof selectorSchema>;
type Monitor = v.InferOutput<typeof monitorSchema>;
type OfKind<Kind extends Monitor['kind']> = Extract<Monitor, { readonly kind: Kind }>;

/** Returns the relabeling rules of each endpoint of the PodMonitor. */
export function podRelabelings(): readonly (readonly object[])[] {
  return shipped('PodMonitor').spec.podMetricsEndpoints.map(({ relabelings }) => translated(relabelings));
}

/** Returns the job names of all shipped monitors. */
export function jobNames(): readonly string[] {
  const endpoints = [
    ...shipped('PodMonitor').spec.podMetricsEndpoints,
    ...shipped('ServiceMonitor').spec.endpoints,
  ];
  return endpoints.flatMap(({ relabelings }) =>
    relabelings.filter(({ targetLabel }) => targetLabel === 'job').map(({ replacement = '' }) => replacement),
  );
}

/** Returns the scrape configs that the Prometheus operator would generate for both monitors, using `kubeconfig`. */
export function scrapeConfigs(kubeconfig: string): readonly object[] {
  const { spec: pods } = shipped('PodMonitor');
  const { spec: services, metadata } = shipped('ServiceMonitor');
  return [
    ...pods.podMetricsEndpoints.map((endpoint, index) => ({
      ...jobOf(`pods/${index}`, endpoint),
      kubernetes_sd_configs: [{ role: 'pod', kubeconfig_file: kubeconfig }],
      relabel_configs: [
        ...selected('__meta_kubernetes_pod', pods.selector),
        keepRule('__meta_kubernetes_pod_container_port_name', endpoint.port),
        copyRule('__meta_kubernetes_namespace', 'namespace'),
        copyRule('__meta_kubernetes_pod_name', 'pod'),
        ...translated(endpoint.relabelings),
      ],
    })),
    ...services.endpoints.map((endpoint, index) => ({
      ...jobOf(`services/${index}`, endpoint),
      kubernetes_sd_configs: [
        {
          role: 'endpointslice',
          kubeconfig_file: kubeconfig,
          namespaces: { names: [metadata.namespace] },
        },
      ],
      relabel_configs: [
        ...selected('__meta_kubernetes_service', services.selector),
        keepRule('__meta_kubernetes_endpointslice_port_name', endpoint.port),
        copyRule('__meta_kubernetes_namespace', 'namespace'),
        copyRule('__meta_kubernetes_pod_name', 'pod'),
        copyRule('__meta_kubernetes_service_name', 'job'),
        ...translated(endpoint.relabelings),
      ],
    })),
  ];
}

function shipped<Kind extends Monitor['kind']>(kind: Kind): OfKind<Kind> {
  const text = readFileSync(join(import.meta.dirname, '..', '..', MONITORING_FILE), 'utf8');
  const monitors = parseAllDocuments(text)
    .map((document): unknown => document.toJS())
    .filter((object) => v.is(monitorSchema, object))
    .map((object) => v.parse(monitorSchema, object));
  const found = monitors.find((monitor): monitor is OfKind<Kind> => monitor.kind === kind);
  if (found === undefined) {
    throw new Error(`${MONITORING_FILE} has no ${kind}`);
  }
  return found;
}

function jobOf(name: string, { path, interval, honorLabels = false, metricRelabelings }: Endpoint): object {
  return {
    job_name: name,
    metrics_path: path,
    scrape_interval: interval,
    honor_labels: honorLabels,
    metric_relabel_configs: translated(metricRelabelings),
  };
}

function translated(relabelings: Endpoint['relabelings']): readonly object[] {
  return relabelings.map(({ sourceLabels, targetLabel, ...rest }) => ({
    ...rest,
    ...(sourceLabels === undefined ? {} : { source_labels: sourceLabels }),
    ...(targetLabel === undefined ? {} : { target_label: targetLabel }),
  }));
}

function selected(object: string, { matchLabels, matchExpressions }: Selector): readonly object[] {
  return [
    ...Object.entries(matchLabels).map(([label, value]) => keepRule(labelOf(object, label), value)),
    ...matchExpressions.map((each) =>
      keepRule(labelOf(object, each.key), each.operator === 'In' ? each.values.join('|') : '.+'),
    ),
  ];
}

/** Returns the meta label that Kubernetes service discovery uses for this label. */
function labelOf(object: string, label: string): string {
  return `${object}_label_${label.replaceAll(/[^a-zA-Z0-9_]/g, '_')}`;
}

function keepRule(source: string, regex: string): object {
  return { action: 'keep', source_labels: [source], regex };
}

function copyRule(source: string, target: string): object {
  return { source_labels: [source], target_label: target };
}
