/** Admission requests for the rules that a schema cannot express. The other case files cover objects and updates. */
import { ADOPT_ANNOTATION, DISCARD_ANNOTATION, PROTECTION_ANNOTATION } from '../../src/api/annotations.ts';
import type { EtcdBackupSpec } from '../../src/api/types/etcd-backup.ts';
import type { EtcdClusterSpec } from '../../src/api/types/etcd-cluster.ts';
import type { EtcdRestoreSpec } from '../../src/api/types/etcd-restore.ts';
import type { PassThrough } from '../../src/api/types/kubernetes.ts';
import type { AdmissionInput } from '../../src/api/validation/evaluate-admission-rules.ts';
import type { RuleSubject } from '../../src/api/validation/rule-definition.ts';
import type { KindName } from '../../src/api/validation/rules-by-resource-kind.ts';
import { NAMESPACE } from './rule-case.ts';

/** A request and the rule that it violates, which is `undefined` for a valid request. */
export type RequestCase = {
  readonly title: string;
  readonly kind: KindName;
  readonly breaks: string | undefined;
  /** Whether the request sets only the size, as `kubectl scale` does. */
  readonly isScale?: boolean;
  readonly request: AdmissionInput<EtcdClusterSpec | EtcdBackupSpec | EtcdRestoreSpec>;
};

const inNamespace = (name: string): string => `${NAMESPACE}.${name}`;
const ADOPT = { [ADOPT_ANNOTATION]: 'true' };
const BOTH = { ...ADOPT, [DISCARD_ANNOTATION]: 'true' };
const PROTECTED = { [PROTECTION_ANNOTATION]: 'true' };
const WITH_HOSTNAME: EtcdClusterSpec = { podTemplate: { spec: { hostname: 'etcd' } } };
const sized = (size: string): EtcdClusterSpec => ({ storage: { size } });
const backupOf = (clusterNamespace: string): EtcdBackupSpec => ({
  clusterName: 'demo',
  clusterNamespace,
  storageType: 'S3',
  s3: { bucket: 'backups' },
});
const restoreOf = (backupNamespace: string): EtcdRestoreSpec => ({
  clusterName: 'demo',
  backupName: 'nightly',
  backupNamespace,
});

export const REQUEST_CASES: readonly RequestCase[] = [
  ...requests('adopt-or-discard', [
    [annotated(BOTH), undefined, 'created with both annotations', true],
    [annotated(BOTH), annotated(ADOPT), 'updated to add the second annotation', true],
    [annotated(ADOPT), annotated(BOTH), 'updated to remove one annotation', false],
    [annotated(BOTH), annotated(BOTH), 'updated and already had both annotations', false],
    [annotated(ADOPT), undefined, 'created with one annotation', false],
  ]),
  ...requests('delete-protection', [
    [undefined, annotated(PROTECTED), 'deleted while it is protected', true],
    [
      undefined,
      annotated({ [PROTECTION_ANNOTATION]: 'false' }),
      'deleted with protection set to false',
      false,
    ],
    [undefined, annotated({}), 'deleted', false],
    [annotated({}), annotated(PROTECTED), 'updated to remove its protection', false],
  ]),
  ...requests(
    'size-within-limit',
    [
      [cluster({ size: 7 }), undefined, 'created larger than the limit', true],
      [cluster({ size: 5 }), undefined, 'created with a size equal to the limit', false],
      [cluster({ size: 7 }), cluster({ size: 3 }), 'scaled up beyond the limit', true],
      [cluster({ size: 7 }), cluster({ size: 9 }), 'scaled down but still exceeds the limit', false],
      [cluster({ size: 7 }), cluster({ size: 7 }), 'unchanged in size after the limit was lowered', false],
    ],
    { 'max-size': '5', 'elsewhere.max-size': '1' },
  ),
  ...requests(
    'size-within-limit',
    [[cluster({}), undefined, 'over its namespace’s limit with the default size', true]],
    {
      'max-size': '9',
      [inNamespace('max-size')]: '1',
    },
  ),
  ...requests(
    'size-within-limit',
    [[cluster({ size: 9 }), undefined, 'within its namespace’s limit', false]],
    {
      'max-size': '1',
      [inNamespace('max-size')]: '9',
    },
  ),
  ...requests(
    'size-within-limit',
    [
      [cluster({ size: 1 }), undefined, 'created under a non-numeric limit', true],
      [cluster({ size: 1 }), cluster({ size: 3 }), 'scaled down under a non-numeric limit', false],
    ],
    { 'max-size': 'five' },
  ),
  ...scales([
    [7, 3, 'scaled beyond the limit', 'size-within-limit'],
    [5, 3, 'scaled to the limit', undefined],
    [0, 3, 'scaled to zero', undefined],
  ]),
  ...requests(
    'volume-size-within-limit',
    [
      [cluster({}), undefined, 'created with volumes that are too large by default', true],
      [cluster(sized('1025Mi')), undefined, 'created with volumes that are too large', true],
      [cluster(sized('1Gi')), undefined, 'created with a volume size equal to the limit', false],
      [cluster(sized('3Gi')), cluster(sized('2Gi')), 'updated to a volume size beyond the limit', true],
      [cluster({ ...sized('2Gi'), size: 1 }), cluster(sized('2Gi')), 'updated in another field', false],
    ],
    { 'max-volume-size': '1Gi' },
  ),
  ...requests(
    'volume-size-within-limit',
    [[cluster({}), undefined, 'created under a limit that is not a quantity', true]],
    { 'max-volume-size': 'a lot' },
  ),
  ...requests(
    'size-within-limit',
    [[cluster({ size: 9 }), undefined, 'created without an applicable limit', false]],
    {
      'elsewhere.max-size': '1',
    },
  ),
  ...patchCases('pod-fields-of-members', [
    [{ hostname: 'etcd' }, true],
    [{ dnsPolicy: 'None', serviceAccountName: 'cloud' }, false],
  ]),
  ...requests('pod-fields-of-members', [
    [
      cluster({ ...WITH_HOSTNAME, size: 5 }),
      cluster(WITH_HOSTNAME),
      'updated in another field and already set a hostname',
      false,
    ],
    [cluster(WITH_HOSTNAME), cluster({}), 'updated to set a hostname', true],
  ]),
  ...patchCases('containers-of-members', [
    [
      {
        containers: [
          { name: 'proxy', command: ['proxy'] },
          { name: 'etcd', args: ['--name=x'] },
        ],
      },
      true,
    ],
    [{ initContainers: [{ name: 'agent', image: 'mine' }] }, true],
    [
      { containers: [{ name: 'etcd', env: [] }], initContainers: [{ name: 'wait', command: ['true'] }] },
      false,
    ],
  ]),
  ...patchCases('volumes-of-members', [
    [{ volumes: [{ name: 'gate', emptyDir: {} }] }, true],
    [{ volumes: [{ name: 'logs', emptyDir: {} }] }, false],
  ]),
  ...namespaceCases('EtcdBackup', backupOf),
  ...namespaceCases('EtcdRestore', restoreOf),
];

type Step = readonly [
  next: RuleSubject<EtcdClusterSpec> | undefined,
  before: RuleSubject<EtcdClusterSpec> | undefined,
  title: string,
  isInvalid: boolean,
];

function requests(
  rule: string,
  steps: readonly Step[],
  limits: Readonly<Record<string, string>> = {},
): readonly RequestCase[] {
  return steps.map(([next, before, title, isInvalid]) => ({
    title: `a cluster that is ${title}`,
    kind: 'EtcdCluster',
    breaks: isInvalid ? rule : undefined,
    request: { next, before, limits },
  }));
}

/** Returns two cases for each Pod spec patch: in a cluster, and in the cluster template of a restore. */
function patchCases(
  rule: string,
  steps: readonly (readonly [patch: PassThrough, isInvalid: boolean])[],
): readonly RequestCase[] {
  return steps.flatMap(([patch, isInvalid]) => {
    const spec = { podTemplate: { spec: patch } };
    const restore = { clusterName: 'demo', backupName: 'nightly', clusterTemplate: spec };
    const of = { breaks: isInvalid ? rule : undefined };
    const title = `with the Pod spec patch ${JSON.stringify(patch)}`;
    return [
      {
        ...of,
        title: `a cluster ${title}`,
        kind: 'EtcdCluster',
        request: { next: cluster(spec), before: undefined, limits: {} },
      },
      {
        ...of,
        title: `a restore ${title}`,
        kind: 'EtcdRestore',
        request: { next: { ...cluster({}), spec: restore }, before: undefined, limits: {} },
      },
    ];
  });
}

function scales(
  steps: readonly (readonly [next: number, before: number, title: string, breaks: string | undefined])[],
): readonly RequestCase[] {
  return steps.map(([next, before, title, breaks]) => ({
    title: `a cluster that is ${title}`,
    kind: 'EtcdCluster',
    breaks,
    isScale: true,
    request: {
      next: cluster({ size: next }),
      before: cluster({ size: before }),
      limits: { 'max-size': '5' },
    },
  }));
}

function namespaceCases(
  kind: KindName,
  specOf: (namespace: string) => EtcdBackupSpec | EtcdRestoreSpec,
): readonly RequestCase[] {
  const metadata = { name: 'demo', namespace: NAMESPACE };
  const next = (namespace: string) => ({ metadata, spec: specOf(namespace) });
  return [
    {
      title: `an ${kind} that refers to another namespace`,
      kind,
      breaks: 'same-namespace',
      request: { next: next('elsewhere'), before: undefined, limits: {} },
    },
    {
      title: `an ${kind} that refers to its own namespace`,
      kind,
      breaks: undefined,
      request: { next: next(NAMESPACE), before: undefined, limits: {} },
    },
  ];
}

function cluster(spec: EtcdClusterSpec): RuleSubject<EtcdClusterSpec> {
  return { metadata: { name: 'demo', namespace: NAMESPACE }, spec };
}

function annotated(annotations: Readonly<Record<string, string>>): RuleSubject<EtcdClusterSpec> {
  return { metadata: { name: 'demo', namespace: NAMESPACE, annotations }, spec: {} };
}
