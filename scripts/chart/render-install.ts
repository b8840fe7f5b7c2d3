/** Renders the chart with its default values into plain manifests for `kubectl apply`. */
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { globSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import { stringify } from 'yaml';
import { CHART, MONITORING } from '../generate-chart.ts';
import { HELM } from '../tools/go-tools.ts';

export const INSTALL_FILE = 'manifests/install.yaml';
/** A separate file, because Kubernetes versions before 1.30 lack these kinds, and kubectl would fail partway through. */
export const ADMISSION_FILE = 'manifests/admission.yaml';
/** A separate file, because these kinds exist only if the Prometheus Operator is installed. */
export const MONITORING_FILE = `${MONITORING}/prometheus-operator.yaml`;
/** A separate file, because the policy would block an API server on an unusual port. */
export const NETWORK_POLICY_FILE = 'manifests/network-policy.yaml';

const RELEASE = 'quorate';
export const RELEASE_NAMESPACE = 'quorate-system';

/** Without this version, a Helm binary that is built from its Go module assumes an old Kubernetes version. */
const KUBERNETES_VERSION = 'v1.34.0';

/** Rendering takes half a second, unless the machine is swapping. */
const HELM_TIMEOUT_MS = 60_000;
/** The rendered chart is 10 KB, plus 10 KB for every ten namespaces. */
const OUTPUT_BYTES_MAX = 16 * 1024 * 1024;

/** Enforces the `restricted` Pod Security Standard, which the operator meets, for all Pods in the namespace. */
const NAMESPACE = {
  apiVersion: 'v1',
  kind: 'Namespace',
  metadata: {
    name: RELEASE_NAMESPACE,
    labels: { 'pod-security.kubernetes.io/enforce': 'restricted' },
  },
};

/** Returns the content of each file, keyed by its path in the repository. `helm` is the path of the Helm binary. */
export async function renderInstall(root: string, helm: string): Promise<ReadonlyMap<string, string>> {
  const rendered = await renderTemplates(root, helm, []);
  const install = [stringify(NAMESPACE), ...readCrds(root), ...rendered.filter((text) => !isPolicy(text))];
  const monitors = ['serviceMonitor', 'podMonitor', 'prometheusRule'].map(
    (name) => `metrics.${name}.enabled=true,metrics.${name}.labels.release=kube-prometheus-stack`,
  );
  const monitored = await renderTemplates(root, helm, ['--set', monitors.join(',')]);
  const policy = await renderTemplates(root, helm, [
    '--set=networkPolicy.enabled=true',
    '--show-only=templates/network-policy.yaml',
  ]);
  return new Map([
    [
      NETWORK_POLICY_FILE,
      joinDocuments(buildHeader(root, NETWORK_POLICY_INTRO, NETWORK_POLICY_FILE), policy),
    ],
    [INSTALL_FILE, joinDocuments(buildHeader(root, INSTALL_INTRO, INSTALL_FILE), install)],
    [
      ADMISSION_FILE,
      joinDocuments(buildHeader(root, ADMISSION_INTRO, ADMISSION_FILE), rendered.filter(isPolicy)),
    ],
    [
      MONITORING_FILE,
      joinDocuments(buildHeader(root, MONITORING_INTRO, MONITORING_FILE), monitored.filter(isForPrometheus)),
    ],
  ]);
}

function isPolicy(text: string): boolean {
  return /^kind: ValidatingAdmissionPolicy(Binding)?$/m.test(text);
}

function isForPrometheus(text: string): boolean {
  return text.startsWith('apiVersion: monitoring.coreos.com/');
}

function joinDocuments(header: string, documents: readonly string[]): string {
  return [header, ...documents.map((text) => text.trim())].join('\n---\n').concat('\n');
}

/**
 * Runs `helm template` with the extra `options`, and returns one YAML document for each object.
 * @throws Error with Helm's error output
 */
export async function renderTemplates(
  root: string,
  helm: string,
  options: readonly string[],
  release = RELEASE,
): Promise<readonly string[]> {
  const target = ['--namespace', RELEASE_NAMESPACE, '--kube-version', KUBERNETES_VERSION];
  const args = ['template', release, join(root, CHART), ...target, ...options];
  const { stdout } = await promisify(execFile)(helm, args, {
    timeout: HELM_TIMEOUT_MS,
    maxBuffer: OUTPUT_BYTES_MAX,
  });
  return stdout
    .split(/^---$/m)
    .map((text) => text.replaceAll(/^# Source: .*\n|[ \t]+$/gm, '').trim())
    .filter((text) => text !== '');
}

/**
 * Returns the SHA-256 of all inputs of the generated files, so that unit tests can detect drift without Helm. The
 * integration tests compare the files with Helm's actual output.
 */
export function hashChartSources(root: string): string {
  const hash = createHash('sha256');
  const names = [...globSync(`${CHART}/**`, { cwd: root })].toSorted();
  for (const name of names.filter((each) => /\.(yaml|json|tpl)$/.test(each))) {
    hash.update(`${name}\0${readFileSync(join(root, name), 'utf8')}\0`);
  }
  return hash.update(`${RELEASE}\0${JSON.stringify(NAMESPACE)}\0${HELM.version}`).digest('hex');
}

const INSTALL_INTRO = `# The quorate operator and its CRDs. On Kubernetes 1.30 and later, also apply admission.yaml.`;
const ADMISSION_INTRO = `# Admission policies for the validation rules that quorate's CRDs cannot express. Requires Kubernetes 1.30 or later.`;
const NETWORK_POLICY_INTRO =
  '# Allows the connections of the operator if its namespace denies traffic by default.';
const MONITORING_INTRO = `# Scrape targets and alerting rules for the Prometheus Operator. Each alert has a runbook in docs/runbooks.
# kube-prometheus-stack selects these objects by the \`release\` label. Set the label to the name of the stack's Helm release.`;

function buildHeader(root: string, intro: string, file: string): string {
  return `${intro}
# Generated from ${CHART} by \`make manifests\`; do not edit.
# Sources: sha256:${hashChartSources(root)}
#
#   kubectl apply --server-side -f ${basename(file)}`;
}

function readCrds(root: string): readonly string[] {
  return globSync('manifests/crd/*.yaml', { cwd: root })
    .toSorted()
    .map((path) => readFileSync(join(root, path), 'utf8').replace(/^#.*\n/, ''));
}
