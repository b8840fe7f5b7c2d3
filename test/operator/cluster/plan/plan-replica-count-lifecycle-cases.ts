/** Replica count cases for formation, hibernation, old data and mixed versions. */

import { forming, unformed as unformedRecord } from '../../../support/member-view-fixture.ts';
import {
  type AnObservedCluster,
  aNewCluster,
  anObservedCluster,
} from '../../../support/observed-cluster-fixture.ts';
import { aRow, version } from '../../../support/observed-objects-fixture.ts';

import type { Case } from './plan-replica-count-cases.ts';

const unformed = aNewCluster(3).set({ replicas: 3 });
const stopped = anObservedCluster(5).written().withoutPods().set({ replicas: 0 });

/** A cluster whose formation is blocked by old data on this many volumes. */
function blocked(pods: number, volumes: number): AnObservedCluster {
  return anObservedCluster(pods)
    .unwritten()
    .withClaims(...Array.from({ length: volumes }, (_, ordinal) => ordinal))
    .recorded({ ...unformedRecord(), phase: 'Blocked', reason: 'ForeignData', message: 'Old.' });
}

export const LIFECYCLE_CASES: readonly Case[] = [
  // Before a cluster is formed, it has no voters
  ['scales down a cluster that was never formed', unformed.starting(0, 1, 2).withSpec({ size: 1 }), '1'],
  ['scales down while a remaining seed is forming', seeding(0), '1'],
  ['does not remove the seed', seeding(2), '3 ScaleInUnsafe: demo-2 would be removed'],
  [
    'holds a scale-down if the formation record is missing',
    unformed.starting(0, 1, 2).withRecord({ kind: 'absent' }).withSpec({ size: 1 }),
    '3 ScaleInUnsafe: demo-0',
  ],
  // Hibernation
  ['stays at 0', stopped.withSpec({ size: 0 }), '0'],
  ['resumes at the previous size', stopped, '5'],
  ['resumes at a larger size in one step', stopped.withSpec({ size: 7 }), '7'],
  [
    'resumes all members before it applies a smaller size',
    stopped.withSpec({ size: 1 }),
    '5 ResumingMembers: up to demo-4 … to 1',
  ],
  [
    'does the same if the StatefulSet was deleted',
    stopped.withoutSet().withSpec({ size: 3 }),
    '5 ResumingMembers: up to demo-4 … to 3',
  ],
  [
    'does not resume learners',
    anObservedCluster(3)
      .learner(1)
      .learner(2)
      .listing(aRow(0), aRow(1, 'Learner'), aRow(2, 'Learner'))
      .written()
      .withoutPods()
      .set({ replicas: 0 })
      .withSpec({ size: 1 }),
    '1',
  ],
  [
    'uses the PVCs if no member list is known',
    stopped.unwritten().withSpec({ size: 3 }),
    '5 ResumingMembers: up to demo-4 … to 3',
  ],
  [
    'uses the desired size if there are no PVCs either',
    stopped.unwritten().withClaims().withSpec({ size: 3 }),
    '3',
  ],
  ['ignores an earlier cluster’s members', stopped.recorded(unformedRecord()).withSpec({ size: 3 }), '3'],
  // Old data
  [
    'gives every old volume a Pod until the user has decided',
    blocked(3, 5).withSpec({ size: 1 }),
    '5 SurveyingVolumes: demo-4',
  ],
  ['uses the desired size if there are fewer old volumes', blocked(0, 1).withSpec({ size: 3 }), '3'],
  ['hibernates despite old data', blocked(3, 5).withSpec({ size: 0 }), '0'],
  // Mixed versions
  ['scales up while members run two versions', rolling(anObservedCluster(3)).withSpec({ size: 5 }), '5'],
  [
    'does not complete a reverted upgrade by removing the last members of the older version',
    rolling(anObservedCluster(3)).withSpec({ size: 1, version: '3.6.16' }),
    '3 UpgradeUnderWay: from 3 to 1',
  ],
  [
    'scales down if the rollout is waiting for a departing member',
    rolling(anObservedCluster(5)).stuck(4, 'ImagePullBackOff').withSpec({ size: 3 }),
    '3',
  ],
  ['goes to 0 in the middle of a rollout', rolling(anObservedCluster(3)).withSpec({ size: 0 }), '0'],
  [
    'scales while only the template differs, not the version',
    anObservedCluster(3).set({ updateRevision: 'r2' }).withSpec({ size: 5 }),
    '5',
  ],
  [
    'scales a cluster that was never formed, regardless of the versions that were tried',
    rolling(unformed.starting(0, 1, 2)).withSpec({ size: 5 }),
    '5',
  ],
];

function seeding(ordinal: number): AnObservedCluster {
  return unformed.starting(0, 1, 2).recorded(forming({ ordinal })).withSpec({ size: 1 });
}

/** Only ordinal 0 has the template's version. */
function rolling(cluster: AnObservedCluster): AnObservedCluster {
  return cluster.set({ templateVersion: version('3.7.3'), updateRevision: 'r2' }).pod(0, {
    version: version('3.7.3'),
    revision: 'r2',
  });
}
