/** Fixed sequences in the operator's simulator. Each starts with a paused migration. */
import { ABANDON_SOURCE_ANNOTATION, ADOPT_ANNOTATION } from '../../../src/api/annotations.ts';
import { createObject } from '../operator/actions.ts';
import { createRun } from '../operator/create-run.ts';
import type { Json } from '../operator/object-store.ts';
import { CLUSTER, NO_FAULTS } from '../operator/stage.ts';
import { deletePod } from '../stateful-set.ts';
import { SOURCE_ORDINALS } from '../world.ts';
import { MigrationViolation } from './migration-checker.ts';
import { type MigrationResult, resultOf } from './run-agents.ts';
import { SourceCluster } from './source-cluster.ts';

function openStory(seed: number, size: 1 | 3) {
  const run = createRun(
    seed,
    { isEphemeral: false, onFact: () => undefined, afterStep: () => undefined },
    undefined,
  );
  const { stage } = run;
  const { world, store } = stage;
  const source = new SourceCluster(world, size);
  Object.assign(stage, { mayLoseQuorum: true, faults: NO_FAULTS });
  const status = () => store.get('EtcdCluster', CLUSTER)?.status;
  const edit = (change: (cluster: Json) => unknown) => store.edit('EtcdCluster', CLUSTER, change);
  const annotate = (name: string, value = 'true') =>
    edit(({ metadata }) => Object.assign(metadata.annotations, { [name]: value }));
  const expect = async (what: string, holds: () => boolean): Promise<void> => {
    if (!(await run.until(5, holds))) {
      throw new MigrationViolation('everyMigrationEnds', `expected ${what}: ${status()?.message}`);
    }
  };
  const create = () =>
    createObject(stage, 'EtcdCluster', CLUSTER, {
      size: 3,
      migration: { endpoints: source.endpoints, skipBackup: true },
    });
  return {
    world,
    source,
    annotate,
    expect,
    create,
    wait: run.until,
    status,
    emptySource: source.takeDiskSnapshot(),
    editMigration: (fields: object) => edit(({ spec }) => Object.assign(spec.migration, fields)),
    remove: () => store.remove('EtcdCluster', CLUSTER),
    untilState: (state: string) => expect(state, () => status()?.migration?.state === state),
    untilMessage: (text: string) => expect(text, () => status()?.message?.includes(text) === true),
    /** Deletes the cluster without waiting for the source, and adopts its volumes in a new one. */
    recreate: async (beforeCreation = (): unknown => undefined) => {
      annotate(ABANDON_SOURCE_ANNOTATION);
      store.remove('EtcdCluster', CLUSTER);
      await expect('the deletion', () => status() === undefined && store.all('Service').length === 0);
      await run.until(0.2);
      beforeCreation();
      create();
      await expect(
        'the blocked formation',
        () => world.kube.api.record?.phase === 'Blocked' && status() !== undefined,
      );
      annotate(ADOPT_ANNOTATION);
    },
  };
}

type Story = ReturnType<typeof openStory>;

export const MIGRATION_STORIES = {
  'stops its members before a source that has lost data can overwrite them': [
    1,
    async ({ world, emptySource, untilMessage, expect }: Story) => {
      emptySource();
      await untilMessage('The migration has stopped');
      await expect('stopped members', () =>
        world.etcd.procs.every(({ ordinal }) => SOURCE_ORDINALS.includes(ordinal)),
      );
    },
  ],
  'keeps an unread volume if the source has lost data': [
    1,
    async ({ world, emptySource, remove, untilMessage, wait }: Story) => {
      await wait(2);
      world.kube.canStart = ({ ordinal }) => ordinal !== 0;
      deletePod(world, 0);
      await wait(1);
      emptySource();
      remove();
      await untilMessage('may hold the last copy');
    },
  ],
  'starts again on the volumes of members that have left': [
    3,
    async ({ recreate, untilState }: Story) => {
      await recreate();
      await untilState('Paused');
    },
  ],
  'gives the source its quorum back although a volume is unread': [
    3,
    async (story: Story) => {
      story.editMigration({ action: 'CutOver' });
      await story.untilState('Retiring');
      await story.recreate(() =>
        Object.assign(story.world.kube, { canStart: ({ ordinal }: Json) => ordinal !== 2 }),
      );
      await story.untilMessage('whose votes the source');
      story.annotate(ADOPT_ANNOTATION, /adopt=(\S+) --overwrite/.exec(story.status().message)?.[1]);
      await story.untilState('CuttingOver');
    },
  ],
  'leaves a source that wrongly considers a member inactive': [
    1,
    async ({ world, editMigration, untilState, remove, expect, status }: Story) => {
      editMigration({ action: 'CutOver' });
      await untilState('Retiring');
      const source = world.etcd.procs.find(({ ordinal }) => SOURCE_ORDINALS.includes(ordinal));
      for (const { key } of world.etcd.procs.filter(({ ordinal }) => ordinal === 0)) {
        source?.inactiveSinceMs.set(key, world.nowMs);
      }
      remove();
      await expect('the deletion', () => status() === undefined);
    },
  ],
} as const;

export type MigrationStory = keyof typeof MIGRATION_STORIES;

export async function runMigrationStory(seed: number, name: MigrationStory): Promise<MigrationResult> {
  const [size, play] = MIGRATION_STORIES[name];
  const story = openStory(seed, size);
  try {
    story.create();
    await story.untilState('Paused');
    await story.wait(0.5);
    await play(story);
    return resultOf(story.world, new Set(), undefined);
  } catch (error) {
    return resultOf(story.world, new Set(), error);
  }
}
