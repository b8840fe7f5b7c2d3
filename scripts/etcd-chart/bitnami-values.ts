/**
 * Further values that the etcd chart accepts for compatibility with the Bitnami chart. They have no defaults. A value
 * that is restricted with `only` is accepted if it asks for what the chart does anyway.
 */

import type { SchemaNode } from './schema-builders.ts';
import { BOOLEAN, closed, INTEGER, STRING } from './schema-builders.ts';

const only = (...allowed: readonly unknown[]): SchemaNode => ({ enum: allowed });
const DISABLED = closed({ enabled: only(false) });
const PLAIN_TEXT = closed({
  secureTransport: only(false),
  useAutoTLS: only(false),
  enableAuthentication: only(false),
});
const PROBE = closed({
  enabled: only(true),
  ...{
    initialDelaySeconds: INTEGER,
    periodSeconds: INTEGER,
    timeoutSeconds: INTEGER,
    failureThreshold: INTEGER,
  },
  successThreshold: only(1),
});

/** The parent charts of APISIX, Milvus and Mayastor store settings of their own under the key `etcd`. */
const FOR_THE_PARENT: SchemaNode = { description: 'Read by the parent chart.' };

export const BITNAMI_VALUES: SchemaNode = closed({
  global: { type: 'object' },
  ...{ enabled: FOR_THE_PARENT, name: FOR_THE_PARENT, prefix: FOR_THE_PARENT, timeout: FOR_THE_PARENT },
  ...{ externalUrl: FOR_THE_PARENT, localpvScConfig: FOR_THE_PARENT },
  ...{ client: PLAIN_TEXT, peer: PLAIN_TEXT, debug: only(false) },
  image: closed({ debug: only(false) }),
  auth: closed({
    rbac: closed({ enabled: BOOLEAN, allowNoneAuthentication: BOOLEAN }),
    token: closed({ enabled: BOOLEAN }),
    ...{ client: PLAIN_TEXT, peer: PLAIN_TEXT },
    tls: FOR_THE_PARENT,
  }),
  logLevel: STRING,
  maxProcs: { type: ['string', 'integer'] },
  resourcesPreset: only('none'),
  ...{ livenessProbe: PROBE, readinessProbe: PROBE },
  ...{ schedulerName: STRING, runtimeClassName: STRING },
  podManagementPolicy: only('Parallel'),
  updateStrategy: closed({ type: only('RollingUpdate') }),
  removeMemberOnContainerTermination: only(false),
  podSecurityContext: closed({
    fsGroupChangePolicy: STRING,
    supplementalGroups: { type: 'array' },
    sysctls: { type: 'array' },
  }),
  containerSecurityContext: closed({
    ...{ runAsNonRoot: BOOLEAN, readOnlyRootFilesystem: only(true) },
    ...{ privileged: only(false), allowPrivilegeEscalation: only(false) },
  }),
  persistence: closed({ enabled: only(true), accessMode: STRING, reclaimPolicy: FOR_THE_PARENT }),
  service: closed({
    ...{ enabled: only(true), port: only(2379), peerPort: only(2380) },
    ports: closed({ client: only(2379), peer: only(2380) }),
    nodePorts: closed({ clientPort: { type: ['string', 'integer'] }, peerPort: only(''), peer: only('') }),
  }),
  ...{ startFromSnapshot: DISABLED, disasterRecovery: DISABLED, diagnosticMode: DISABLED, defrag: DISABLED },
  ...{ preUpgradeJob: DISABLED, persistentVolumeClaimRetentionPolicy: DISABLED },
});
