/** Checks the RBAC permissions of the operator, the agents and the Jobs against the API calls of a test run. Pure. */
import { agentRole } from '../../src/resources/agent-role.ts';
import type { ResourceSettings } from '../../src/resources/operator-wide-settings.ts';
import { resolveSpec } from '../../src/resources/resolve-spec.ts';
import type { AuditedCall } from './audit-log.ts';
import {
  callText,
  comparePermissions,
  type PermissionExceptions,
  type PermissionFindings,
} from './compare-permissions.ts';
import { JOB_KINDS, jobRights, ofJob } from './job-rights.ts';
import { OPERATOR_EXCEPTIONS } from './operator-exceptions.ts';
import { allows, type Permission, permissionsOf } from './permission.ts';

export type AuditedRun = {
  /** The calls of all accounts, in order. */
  readonly calls: readonly AuditedCall[];
  /** Returns whether a namespace belongs to the tests. The agents run in these namespaces. */
  readonly isTestNamespace: (namespace: string) => boolean;
  /** Undefined if the operator does not run as a ServiceAccount, in which case it is not checked. */
  readonly operator: OperatorPermissions | undefined;
  /** Whether all tests ran. Only then is an unused permission reported. */
  readonly isFullRun: boolean;
};

export type OperatorPermissions = {
  /** Such as `system:serviceaccount:NAMESPACE:NAME`. */
  readonly account: string;
  readonly granted: readonly Permission[];
  /**
   * The permissions that a namespace can opt in to granting. They are checked only if the operator used any of them.
   */
  readonly optional: readonly Permission[];
};

export type PermissionReport = {
  /** One line for each account, with the numbers that were compared. */
  readonly summary: readonly string[];
  /** One line for each problem. */
  readonly problems: readonly string[];
};

/** The calls that tests trigger on purpose to see them denied, with the reason. */
const EXPECTED_DENIALS: PermissionExceptions = {
  'get secrets':
    'a cluster requests TLS in a namespace that has not granted the operator access to Secrets (SecretsForbidden)',
};

/** Tests create these ServiceAccounts: one runs the plugin in place of a user, and one the operator of a built release. */
const TEST_ACCOUNT = /:(plugin-user|released-operator)$/;

/** The names of all clusters and of their namespaces are normalized to this name, so that one Role represents them all. */
const CLUSTER = 'demo';

export function checkRunPermissions(audited: AuditedRun): PermissionReport {
  const run = { ...audited, calls: audited.calls.filter((call) => !dependsOnValues(call)) };
  const { calls, isTestNamespace, operator, isFullRun } = run;
  const agentCalls = calls.flatMap((call) => asAgentCall(call, isTestNamespace) ?? []);
  const reports = [
    checkAccount('the agents', agentPermissions(), agentCalls, {}, isFullRun),
    ...(operator === undefined ? [] : [checkOperator(operator, calls, isFullRun)]),
    ...JOB_KINDS.flatMap((kind) => checkJobs(kind, run)),
  ];
  const known = (call: AuditedCall): boolean =>
    call.account === operator?.account ||
    CHART_JOB_ACCOUNT.test(call.account) ||
    TEST_ACCOUNT.test(call.account) ||
    call.account.startsWith('system:serviceaccount:kube-system:') ||
    asAgentCall(call, isTestNamespace) !== undefined ||
    ofJob(call, isTestNamespace) !== undefined;
  const unknownCalls = calls.filter(
    (call) =>
      !known(call) &&
      call.account.startsWith('system:serviceaccount:') &&
      isTestNamespace(call.namespace ?? ''),
  );
  return {
    summary: reports.flatMap(({ summary }) => summary),
    problems: [
      ...reports.flatMap(({ problems }) => problems),
      ...new Set(unknownCalls.map((call) => `${call.account} made an unexpected call: ${callText(call)}`)),
      ...findDenials(run),
    ],
  };
}

/** Checks the Jobs of one kind. Returns nothing if no test ran such a Job. */
function checkJobs(
  kind: (typeof JOB_KINDS)[number],
  { calls, isTestNamespace, isFullRun }: AuditedRun,
): readonly PermissionReport[] {
  const own = calls.flatMap((call) => {
    const found = CHART_JOB_ACCOUNT.test(call.account) ? undefined : ofJob(call, isTestNamespace);
    return found?.kind === kind ? [found.call] : [];
  });
  return own.length === 0 ? [] : [checkAccount(`the ${kind} Jobs`, jobRights(kind), own, {}, isFullRun)];
}

function checkOperator(
  { account, granted, optional }: OperatorPermissions,
  calls: readonly AuditedCall[],
  isFullRun: boolean,
): PermissionReport {
  const own = calls.filter((call) => call.account === account);
  const hasOptionalAccess = own.some((call) => call.isAllowed && optional.some((each) => allows(each, call)));
  return checkAccount(
    'the operator',
    hasOptionalAccess ? [...granted, ...optional] : granted,
    own,
    OPERATOR_EXCEPTIONS,
    isFullRun,
  );
}

function checkAccount(
  who: string,
  granted: readonly Permission[],
  calls: readonly AuditedCall[],
  exceptions: PermissionExceptions,
  isFullRun: boolean,
): PermissionReport {
  const allowed = calls.filter(({ isAllowed }) => isAllowed);
  const { surplus, unexpected, idle }: PermissionFindings = comparePermissions(granted, allowed, exceptions);
  return {
    summary: [
      `${who}: ${granted.length} permissions, ${allowed.length} calls, ${Object.keys(exceptions).length} exceptions`,
    ],
    problems: [
      ...unexpected.map((text) => `${who} used a permission that the manifests do not grant: ${text}`),
      ...(isFullRun ? surplus.map((text) => `${who} never used a granted permission: ${text}`) : []),
      ...(isFullRun ? idle.map((text) => `unnecessary exception for ${who}: ${text}`) : []),
    ],
  };
}

/**
 * Returns the calls that RBAC denied. Ignores denials that tests trigger on purpose, denials in a namespace that is
 * being deleted, and denials after `helm uninstall` or the garbage collector has deleted the Role or the RoleBinding of
 * Pods that are still running.
 */
function findDenials({ calls, operator, isTestNamespace }: AuditedRun): readonly string[] {
  const deletedNamespaces = new Set<string>();
  const deletedGrants = new Set<string>();
  const found = new Set<string>();
  for (const call of calls) {
    const { resource, verb, namespace = '', name = '', account } = call;
    if (resource === 'namespaces' && verb === 'delete') {
      deletedNamespaces.add(name);
    }
    const grant = `${resource} system:serviceaccount:${namespace}:${name}`;
    if (verb === 'delete') {
      deletedGrants.add(grant);
    } else if (verb === 'patch') {
      deletedGrants.delete(grant);
    }
    const isOperatorCall = account === operator?.account;
    // The operator revokes this permission when a migration ends, which a stopping agent may not have seen yet.
    const isRevoked = !isOperatorCall && call.verb === 'get' && call.resource === 'namespaces';
    const isExpected =
      isRevoked ||
      (isOperatorCall && Object.hasOwn(EXPECTED_DENIALS, callText({ ...call, name: undefined })));
    const isOurs =
      isOperatorCall || CHART_JOB_ACCOUNT.test(account) || asAgentCall(call, isTestNamespace) !== undefined;
    if (
      isOurs &&
      !call.isAllowed &&
      !isExpected &&
      !deletedNamespaces.has(namespace) &&
      !['roles', 'rolebindings'].some((kind) => deletedGrants.has(`${kind} ${account}`))
    ) {
      found.add(`${account} was denied: ${callText(call)}`);
    }
  }
  return [...found];
}

/** Returns an agent's call with its cluster name normalized to `demo`, or undefined if the caller is not an agent. */
function asAgentCall(
  call: AuditedCall,
  isTestNamespace: (namespace: string) => boolean,
): AuditedCall | undefined {
  const [, namespace = '', cluster = ''] =
    /^system:serviceaccount:([^:]+):(.+)-agent$/.exec(call.account) ?? [];
  if (cluster === '' || !isTestNamespace(namespace)) {
    return undefined;
  }
  const name = call.resource === 'namespaces' && call.name === namespace ? cluster : call.name;
  const rest = name?.startsWith(cluster) === true ? name.slice(cluster.length) : undefined;
  return { ...call, name: rest === undefined ? name : `${CLUSTER}${rest}` };
}

function agentPermissions(): readonly Permission[] {
  const spec = { maintenance: { defrag: { schedule: '@yearly' } } };
  const source = { name: CLUSTER, namespace: CLUSTER, uid: 'any', spec, isMigrating: true };
  const resolved = resolveSpec(source, NO_SETTINGS, 'plain');
  if ('reason' in resolved) {
    throw new Error(resolved.message);
  }
  return permissionsOf(agentRole(resolved).rules);
}

/** The Roles of the etcd chart's Jobs are not compared with their calls. A denied call still fails the run. */
const CHART_JOB_ACCOUNT = /-etcd-(prepare|setup|backup|defrag)$/;

/**
 * The values of a release decide whether its agents may delete member Pods, and which Secrets they may use. A rollback
 * revokes the access to Secrets while the agents run.
 */
function dependsOnValues({ account, resource, verb, isAllowed }: AuditedCall): boolean {
  const isRestart = resource === 'pods' && verb === 'delete' && isAllowed;
  return account.endsWith(':shop-etcd-agent') && (resource === 'secrets' || isRestart);
}

/** Placeholder settings, because no Role depends on them. */
const NO_SETTINGS: ResourceSettings = {
  agent: { image: '', pullPolicy: 'Never', command: [], environment: {} },
  clusterDomain: 'cluster.local',
  sidecarMode: 'native',
  kubernetesMinor: 34,
  operator: undefined,
};
