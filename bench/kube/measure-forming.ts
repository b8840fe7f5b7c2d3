import type { Door } from './prober-program.ts';
import type { Stage } from './stage.ts';
import type { Subject, SubjectKind } from './subject.ts';

export type Formed = {
  /** From the request until three voters have started and a write through the Service was acknowledged. */
  readonly wholeMs: number;
  /** From then until the status says so; ours only. */
  readonly statusLagMs: number | undefined;
};

const SIZE = 3;

/** Makes a cluster of three, lets `look` see it, and takes it away again. */
export async function measureForming(
  stage: Stage,
  kind: SubjectKind,
  look: (name: string) => Promise<void> = () => Promise.resolve(),
): Promise<Formed> {
  const subject = stage.subject(kind);
  const createdMs = await subject.create(SIZE);
  const wholeMs = await stage.prober.untilWhole({ door: await subject.door(), voters: SIZE });
  const saidMs = kind !== 'plain' ? await stage.untilSaid(subject.name, SIZE) : undefined;
  await look(subject.name);
  await subject.remove();
  return {
    wholeMs: wholeMs - createdMs,
    statusLagMs: saidMs === undefined ? undefined : Math.max(0, saidMs - wholeMs),
  };
}

/**
 * Creates several three-member clusters at once, and returns the milliseconds until the last one is healthy. For
 * quorate clusters, `whileIdle` runs after the status of every cluster reports Running.
 */
export async function measureCrowd(
  stage: Stage,
  kind: SubjectKind,
  clusters: number,
  whileIdle: () => Promise<void>,
): Promise<number> {
  const subjects = Array.from({ length: clusters }, () => stage.subject(kind));
  const startedMs = Date.now();
  const times = await Promise.all(
    subjects.map(async (subject) => {
      await subject.create(SIZE);
      return stage.prober.untilWhole({ door: await subject.door(), voters: SIZE });
    }),
  );
  if (kind === 'quorate') {
    await Promise.all(subjects.map(({ name }) => stage.untilSaid(name, SIZE)));
    await whileIdle();
  }
  await Promise.all(subjects.map((subject) => subject.remove()));
  return Math.max(...times) - startedMs;
}

/** Creates a three-member cluster, waits until it is healthy, and returns its endpoint. */
export async function wholeCluster(stage: Stage, subject: Subject): Promise<Door> {
  await subject.create(SIZE);
  const door = await subject.door();
  await stage.prober.untilWhole({ door, voters: SIZE });
  if (subject.kind !== 'plain') {
    await stage.untilSaid(subject.name, SIZE);
  }
  return door;
}
