/** Finds members that do not serve although the status says so. The operator may be late, or down. */
import type { Observation } from '../inspect/observation.ts';
import type { Trouble } from './trouble.ts';

export function contradictionsOf({ cluster, pods = [], probes = {} }: Observation): readonly Trouble[] {
  if (cluster.status?.phase !== 'Running') {
    return [];
  }
  const answers = Object.values(probes);
  if (answers.length > 0 && !answers.includes(true)) {
    const message = `No member confirms a quorum (${Object.keys(probes).join(', ')} answered), although the status says Running.`;
    return [{ reason: 'NoQuorum', message }];
  }
  return pods
    .filter(({ name, ready, problem }) => problem === undefined && (!ready || probes[name] === false))
    .map(({ name }) => ({
      reason: 'NotReady',
      member: name,
      message: 'Not serving clients, although the cluster phase is Running.',
    }));
}

/** Returns whether anything but the status shows that the cluster serves. */
export function isStatusConfirmed({ operators = [], probes = {} }: Observation): boolean {
  return (
    Object.values(probes).includes(true) || operators.some(({ isRenewingLease }) => isRenewingLease === true)
  );
}
