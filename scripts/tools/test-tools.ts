/** Lists the tools that each test file runs, and builds or installs them before the tests start. */

import { execFileSync } from 'node:child_process';
import { join, matchesGlob } from 'node:path';
import { errorText } from '../../src/runtime/error-text.ts';
import { ensureApplications } from './ensure-applications.ts';
import { ensureMinio, ensureSeaweedFs } from './ensure-conda-tool.ts';
import {
  CHART_FORMAT_1_COMMIT,
  ensureEarlierRelease,
  FORMAT_1_COMMIT,
  LAST_RELEASE_COMMIT,
  RESTORE_FORMAT_1_COMMIT,
  releaseToolName,
  WITHOUT_KEYS_COMMIT,
  whyNotBuilt,
} from './ensure-earlier-release.ts';
import { ensureGoModuleTool, ensureGoTool, ensureOwnGoTool } from './ensure-go-tool.ts';
import { AZURITE, ensureNpmTool } from './ensure-npm-tool.ts';
import {
  CERT_MANAGER,
  COREDNS,
  FAKE_GCS,
  FLUX_HELM_CONTROLLER,
  FLUX_SOURCE_CONTROLLER,
  GO_CLIENT,
  type GoTool,
  HELM,
  HELM_3,
  LINEARIZABILITY,
  PROMETHEUS,
  PROMTOOL,
  VERSITYGW,
} from './go-tools.ts';
import { PREPARED_TOOLS } from './prepared-tools.ts';

/** Older patch releases that behave differently from the tested ones when a member's URLs change. */
export const OLD_ETCD_VERSIONS = ['3.5.21', '3.6.8'];

type TestTool = {
  readonly name: string;
  /** A glob of the test files that need the tool. */
  readonly files: string;
  readonly ensure: () => unknown;
};

const root = join(import.meta.dirname, '..', '..');

const TOOLS: readonly TestTool[] = [
  goTool(VERSITYGW, 'test/{contract/*,integration/stored-cluster.test.ts,e2e/*,e2e/!(unit)/*}'),
  goTool(FAKE_GCS, 'test/contract/{gcs-store,store-addresses,broken-transfers}.test.ts'),
  goTool(HELM, 'test/{integration/*,e2e/*,e2e/!(unit)/*}'),
  goTool(HELM_3, 'test/e2e/**/{chart-*,campaign-chart.test.ts}'),
  ...[FLUX_HELM_CONTROLLER, FLUX_SOURCE_CONTROLLER].map((tool) => ({
    name: tool.name,
    files: 'test/e2e/chart-flux.test.ts',
    ensure: () => ensureGoModuleTool(tool),
  })),
  {
    name: CERT_MANAGER.name,
    files: 'test/e2e/**/chart-{cert-manager,renewed-ca}.test.ts',
    ensure: () => ensureOwnGoTool(CERT_MANAGER),
  },
  goTool(
    PROMTOOL,
    'test/{integration/{alerts,etcd-chart-*,pod-monitor,prometheus-stack},e2e/waiting/broken-backups}.test.ts',
  ),
  goTool(PROMETHEUS, 'test/e2e/on-call/*'),
  {
    name: AZURITE.name,
    files: 'test/contract/{azure-store,store-addresses,broken-transfers}.test.ts',
    ensure: () => ensureNpmTool(AZURITE),
  },
  { name: 'applications', files: 'test/e2e/applications/*', ensure: ensureApplications },
  ...[GO_CLIENT, COREDNS].map((tool) => ({
    name: tool.name,
    files: 'test/e2e/applications/*',
    ensure: () => ensureOwnGoTool(tool),
  })),
  { name: 'minio', files: 'test/contract/minio.test.ts', ensure: ensureMinio },
  { name: 'seaweedfs', files: 'test/contract/seaweedfs.test.ts', ensure: ensureSeaweedFs },
  {
    name: LINEARIZABILITY.name,
    files: 'test/{scenario/{histories.test.ts,histories/*,power-cuts.test.ts},e2e/exclusive/campaign*}',
    ensure: () => ensureOwnGoTool(LINEARIZABILITY),
  },
  {
    name: 'kubernetes',
    files: 'test/{integration/*,e2e/applications/*,e2e/exclusive/{incident-commands,site-loss}.test.ts}',
    ensure: () => run(process.execPath, ['scripts/tools/ensure-kubernetes.ts']),
  },
  {
    name: 'old-etcd',
    files: 'test/contract/old-etcd-patches.test.ts',
    ensure: () => run(join(root, 'bin', 'quorate'), ['etcd', 'install', ...OLD_ETCD_VERSIONS]),
  },
  earlierRelease(FORMAT_1_COMMIT, 'test/e2e/exclusive/earlier-release.test.ts'),
  earlierRelease(RESTORE_FORMAT_1_COMMIT, 'test/e2e/exclusive/format-1-restores.test.ts'),
  earlierRelease(CHART_FORMAT_1_COMMIT, 'test/e2e/**/{chart-incidents,migration-upgrades}.test.ts'),
  earlierRelease(WITHOUT_KEYS_COMMIT, 'test/e2e/exclusive/incident-commands.test.ts'),
  earlierRelease(LAST_RELEASE_COMMIT, 'test/e2e/**/{chart-switch-keeps,last-release}.test.ts'),
];

/**
 * Builds the missing tools of `files` (paths from the repository root), one at a time, or exits.
 * Returns the environment variable that allows the tests to use exactly these tools.
 */
export async function prepareTools(files: readonly string[]): Promise<Record<string, string>> {
  const tools = TOOLS.filter((tool) => files.some((file) => matchesGlob(file, tool.files)));
  for (const tool of tools) {
    try {
      await tool.ensure();
    } catch (error) {
      // The message has the remedy, which a stack trace would bury.
      process.stderr.write(`${errorText(error)}\n`);
      process.exit(1);
    }
  }
  return { [PREPARED_TOOLS]: tools.map(({ name }) => name).join(',') };
}

function goTool(tool: GoTool, files: string): TestTool {
  return { name: tool.name, files, ensure: () => ensureGoTool(tool) };
}

/** In a shallow clone the test is skipped, and reports the reason. */
function earlierRelease(commit: string, files: string): TestTool {
  return {
    name: releaseToolName(commit),
    files,
    ensure: () => whyNotBuilt(commit) ?? ensureEarlierRelease(commit),
  };
}

function run(program: string, args: readonly string[]): void {
  execFileSync(program, args, { cwd: root, stdio: ['ignore', 'ignore', 'inherit'] });
}
