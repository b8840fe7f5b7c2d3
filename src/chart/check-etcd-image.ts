/** Compares the values with the etcd that their image really contains, because a tag or a digest can name any version. */

import { isDeepStrictEqual } from 'node:util';
import type { PeerHttp } from '../adapters/etcd/peer-http.ts';
import { parseEtcdVersion } from '../model/etcd-version.ts';
import { etcdProbesOf } from '../resources/etcd-probes.ts';
import type { ChangeObjection } from './check-change.ts';
import type { ChartContext } from './job-context.ts';

/** The peer URL of a temporary etcd that runs from the members' image in the Pod of the hook. */
const TRIAL_VARIABLE = 'QUORATE_TRIAL_ETCD';

export async function checkEtcdImage(
  { config, environment }: Pick<ChartContext, 'config' | 'environment'>,
  peers: Pick<PeerHttp, 'contact'>,
  signal: AbortSignal,
): Promise<ChangeObjection | undefined> {
  const url = environment[TRIAL_VARIABLE];
  if (url === undefined) {
    return undefined;
  }
  const contact = await peers.contact(url, signal);
  if (contact.kind !== 'answers') {
    const message =
      'The etcd image has not started in the container etcd-trial of this Job. Check the values image.*.';
    return { kind: 'wait', message };
  }
  const [real, named] = [contact.etcdVersion, config.version].map(parseEtcdVersion);
  // The probes of a later patch release use endpoints that an earlier one lacks.
  const fits =
    real &&
    named &&
    real.minor === named.minor &&
    isDeepStrictEqual(
      etcdProbesOf(named),
      etcdProbesOf({ ...named, patch: Math.min(real.patch, named.patch) }),
    );
  const message = `The etcd image contains version ${contact.etcdVersion}, but the values say ${config.version}. Set version=${contact.etcdVersion}, or correct image.tag and image.digest.`;
  return fits ? undefined : { kind: 'refuse', message };
}
