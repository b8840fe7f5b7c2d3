import type { AppliedObject } from './applied-object-types.ts';
import { objectMetadata } from './object-metadata.ts';
import type { ResolvedSpec } from './resolved-spec.ts';

type ServiceAccount = AppliedObject & {
  readonly apiVersion: 'v1';
  readonly kind: 'ServiceAccount';
  readonly automountServiceAccountToken: false;
};

/** Builds the ServiceAccount of the agents. Only the agent container mounts its token. */
export function serviceAccount(resolved: ResolvedSpec): ServiceAccount {
  return {
    apiVersion: 'v1',
    kind: 'ServiceAccount',
    metadata: objectMetadata(resolved, resolved.names.agent),
    automountServiceAccountToken: false,
  };
}
