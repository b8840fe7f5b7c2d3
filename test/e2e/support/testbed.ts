/** The environment of one test: its namespaces, its operator and its clients. */
import type { TestContext } from 'node:test';
import type { E2eRunInfo } from '../../../scripts/e2e/run-info.ts';
import type { ClusterAccess } from './cluster-access.ts';
import type { ContainerLogs } from './follow-logs.ts';
import type { Kubectl } from './kubectl.ts';
import type { NamespaceView } from './namespace-view.ts';
import type { OperatorControl } from './operator-control.ts';

/** One namespace of a test. */
export type TestNamespace = {
  readonly namespace: string;
  readonly kubectl: Kubectl;
  readonly view: NamespaceView;
  /** The logs of every container in the namespace, including deleted containers. */
  readonly logs: ContainerLogs;
};

export type Testbed = {
  /** The launcher of `kubectl etcd`, if it is not the plugin of this checkout. */
  readonly plugin?: string;
  readonly t: TestContext;
  readonly facts: E2eRunInfo;
  /** Whether the namespaces deny traffic by default, have a quota, and have their Pods changed by a webhook. */
  readonly isStrict: boolean;
  /** The privileged namespace for helper Pods that are not under test. */
  readonly backstage: string;
  /** The first namespace, for tests that need only one. */
  readonly space: TestNamespace;
  readonly spaces: readonly TestNamespace[];
  /** A kubectl without a default namespace. */
  readonly kubectl: Kubectl;
  readonly access: ClusterAccess;
  readonly operator: OperatorControl;
  /** Fires when the test has run out of time. */
  readonly signal: AbortSignal;
  /** The directory of this test. It is retained if the test fails. */
  readonly folder: string;
  /** Prints a diagnostic line under the title of the test. */
  readonly note: (line: string) => void;
};
