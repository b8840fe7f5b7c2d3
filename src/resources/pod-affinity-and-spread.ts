/** The default placement of member Pods. They are spread out if possible, but spreading never blocks scheduling. */
import type { PassThrough } from '../api/types/kubernetes.ts';
import { selectorLabelsOf } from './labels.ts';

/** Returns an anti-affinity that prefers different nodes. */
export function affinityOf(cluster: string): PassThrough {
  return {
    podAntiAffinity: {
      preferredDuringSchedulingIgnoredDuringExecution: [
        {
          weight: 100,
          podAffinityTerm: {
            topologyKey: 'kubernetes.io/hostname',
            labelSelector: { matchLabels: selectorLabelsOf(cluster) },
          },
        },
      ],
    },
  };
}

/** Returns a constraint that prefers an even spread across zones. */
export function topologySpreadOf(cluster: string): readonly PassThrough[] {
  return [
    {
      maxSkew: 1,
      topologyKey: 'topology.kubernetes.io/zone',
      whenUnsatisfiable: 'ScheduleAnyway',
      labelSelector: { matchLabels: selectorLabelsOf(cluster) },
    },
  ];
}
