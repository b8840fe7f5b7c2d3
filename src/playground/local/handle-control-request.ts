import { assertNever } from '../../model/assert-never.ts';
import type { ClusterActions } from './cluster-actions.ts';
import type { ClusterSnapshot } from './cluster-status-types.ts';
import type { ControlRequest } from './control-protocol.ts';

/** The operations that are available to commands. */
type ControlTarget = Pick<
  ClusterActions,
  'resize' | 'deletePod' | 'killContainer' | 'wipeVolume' | 'formWithout'
> & {
  readonly snapshot: () => Promise<ClusterSnapshot>;
  readonly stop: () => Promise<void>;
};

/** Executes one command on `cluster`, and resolves to the response when the command is done. */
export async function handleControlRequest(
  cluster: ControlTarget,
  request: ControlRequest,
): Promise<unknown> {
  switch (request.command) {
    case 'status':
      return cluster.snapshot();
    case 'scale':
      cluster.resize(request.replicas);
      return {};
    case 'kill':
      return { pid: cluster.killContainer(request.ordinal, request.container, request.signal) };
    case 'delete-pod':
      await cluster.deletePod(request.ordinal, { force: request.force });
      return {};
    case 'wipe':
      await cluster.wipeVolume(request.ordinal);
      return {};
    case 'form':
      cluster.formWithout(request.without);
      return {};
    case 'down':
      await cluster.stop();
      return {};
    default:
      return assertNever(request);
  }
}
