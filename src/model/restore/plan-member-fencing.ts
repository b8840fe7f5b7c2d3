/** The state Fencing: the surviving members stop etcd, so that their logs can be compared and copied. */
import { chooseSurvivor, NEWEST, rivalsOf, type Survivor, survivorText } from '../surviving-member.ts';
import { abort, unlessAborted } from './abort.ts';
import { checkLogEnds, checkQuorumLoss, type Objection } from './preflight-checks.ts';
import type { RestoreAction, Running } from './state-machine-types.ts';
import { enter, wait } from './state-transitions.ts';

export function planFencing(running: Running): RestoreAction {
  return unlessAborted(running, chooseWhenFenced(running));
}

function chooseWhenFenced(running: Running): RestoreAction {
  const { request, active, cluster } = running;
  const objection = request && checkQuorumLoss(request, cluster);
  if (objection?.isFinal) {
    return abort(running, objection);
  }
  const requested = request?.survivor ?? NEWEST;
  const stopped = cluster.survivors.filter(({ isFenced }) => isFenced);
  const awaited = (active.fenced ?? []).filter(
    (name) => (requested === NEWEST || name === requested) && !stopped.some((each) => each.name === name),
  );
  if (awaited.length > 0) {
    return wait(
      'MembersStop',
      `Waiting for ${awaited.join(', ')} to stop etcd and report the last entry of the raft log.`,
    );
  }
  const chosen = chooseSurvivor(requested, stopped);
  if (chosen === undefined) {
    const which = requested === NEWEST ? 'No surviving member has' : `${requested} does not have`;
    const message = `${which} a readable raft log. Survivors: ${stopped.map(survivorText).join(', ') || 'none'}. Name another survivor, or restore a backup.`;
    return abort(running, { reason: 'NoSurvivor', message });
  }
  const risk = requested === NEWEST ? checkRivals(chosen, stopped) : undefined;
  if (risk !== undefined) {
    return abort(running, risk);
  }
  return enter(running, 'Preparing', { survivor: { name: chosen.name, ordinal: chosen.ordinal } });
}

/** A member that returned after the logs were compared may have writes that the chosen survivor lacks. */
export function checkLateSurvivors({ request, active, cluster }: Running): Objection | undefined {
  if (request?.survivor !== NEWEST) {
    return undefined;
  }
  const chosen = cluster.survivors.find(({ name }) => name === active.survivor?.name);
  if (chosen?.last === undefined) {
    return checkLogEnds([active.survivor?.name ?? '']);
  }
  const unreported = cluster.survivors.filter(({ last }) => last === undefined);
  return checkRivals(chosen, cluster.survivors) ?? checkLogEnds(unreported.map(({ name }) => name));
}

function checkRivals(chosen: Survivor, survivors: readonly Survivor[]): Objection | undefined {
  const rivals = rivalsOf(chosen, survivors).map(survivorText).join(', ');
  const message = `${rivals} may have writes that the chosen survivor ${survivorText(chosen)} lacks. Nothing was changed. Start another recovery, and name the survivor whose data to use.`;
  return rivals === '' ? undefined : { reason: 'NewerSurvivor', message, isFinal: true };
}
