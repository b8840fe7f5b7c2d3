/** Compares the values with the etcd that their image really contains, because a tag or a digest can name any version. */

import type { PeerHttp } from '../adapters/etcd/peer-http.ts';
import { parseEtcdVersion } from '../model/etcd-version.ts';
import type { Objection } from './check-change.ts';
import type { ChartContext } from './job-context.ts';

/** The peer URL of a temporary etcd that runs from the members' image in the Pod of the hook. */
const TRIAL_VARIABLE = 'QUORATE_TRIAL_ETCD';

/** Earlier releases of 3.5 lack the endpoints that the probes of the chart use. */
const PATCH_MIN_OF_3_5 = 19;

export async function checkEtcdImage(
  { config, environment }: Pick<ChartContext, 'config' | 'environment'>,
  peers: Pick<PeerHttp, 'contact'>,
  signal: AbortSignal,
): Promise<Objection | undefined> {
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
  const { minor, patch = 0 } = parseEtcdVersion(contact.etcdVersion) ?? {};
  const message = `The etcd image contains version ${contact.etcdVersion}, but the values say ${config.version}. Remove image.tag and image.digest, or set them and version to the same release, 3.5.${PATCH_MIN_OF_3_5} or later.`;
  return minor === parseEtcdVersion(config.version)?.minor && (minor !== 5 || patch >= PATCH_MIN_OF_3_5)
    ? undefined
    : { kind: 'refuse', message };
}
