import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import fc from '../../../support/fast-check.ts';
import { type Edit, ScaleUpgradeSimulation } from './scale-upgrade-simulation.ts';

const IMAGES = ['3.5.35', '3.6.15', '3.6.16', '3.7.3'];
const TICKS_MAX = 80;

const anEdit: fc.Arbitrary<Edit> = fc.record({
  size: fc.constantFrom(0, 1, 3, 5, 7),
  version: fc.constantFrom('3.6.15', '3.6.16', '3.6.99', '3.7.3', '3.7.99', '3.5.35'),
});

/** A series of spec edits, each with the number of ticks between edits. */
const anEditSeries = fc.array(fc.record({ edit: anEdit, ticks: fc.nat(6) }), { maxLength: 8 });

/** New members wait for a leader whose image does not exist. Random series rarely reach this state. */
const RESUMED_WITHOUT_LEADER = [
  { size: 0, version: '3.6.99' },
  { size: 3, version: '3.7.3' },
  { size: 5, version: '3.6.15' },
  { size: 3, version: '3.6.99' },
  { size: 0, version: '3.6.15' },
].map((edit) => ({ edit, ticks: 1 }));

/** A Pod deletion after a number of ticks. */
const aPodDeletion = fc.record({ ordinal: fc.nat(6), ticks: fc.nat(3) });

describe('successive plans', () => {
  it('bring a cluster to its desired state after any series of edits, without ever losing quorum', () => {
    fc.assert(
      fc.property(anEdit, anEditSeries, fc.constantFrom(1, 3, 5, 7), (first, edits, size) => {
        const world = new ScaleUpgradeSimulation(first, IMAGES);
        for (const { edit, ticks } of edits) {
          run(world, ticks);
          world.edit(edit);
        }
        // Use the newest minor version that can follow the running one.
        world.edit({ size, version: isOfMinor5(world) ? '3.6.16' : '3.7.3' });
        world.settle(TICKS_MAX);
        assert.deepEqual(
          world.voters,
          Array.from({ length: size }, (_, ordinal) => ordinal),
        );
        assert.equal(world.versions.length, 1);
        const before = world.events.length;
        run(world, 2);
        assert.equal(world.events.length, before, 'no further Events are recorded');
      }),
      { numRuns: 300, examples: [[{ size: 1, version: '3.6.15' }, RESUMED_WITHOUT_LEADER, 1]] },
    );
  });

  it('converge although Pods are deleted on the way', () => {
    fc.assert(
      fc.property(
        anEdit,
        anEditSeries,
        fc.array(aPodDeletion, { maxLength: 6 }),
        (first, edits, deletions) => {
          const world = new ScaleUpgradeSimulation(first, IMAGES);
          for (const { edit, ticks } of edits) {
            run(world, ticks);
            world.edit(edit);
          }
          world.edit({ size: 3, version: isOfMinor5(world) ? '3.6.16' : '3.7.3' });
          for (const { ordinal, ticks } of deletions) {
            run(world, ticks);
            world.kill(ordinal);
          }
          world.settle(TICKS_MAX);
          assert.deepEqual(world.voters, [0, 1, 2]);
        },
      ),
    );
  });

  it('hibernate a cluster from any state', () => {
    fc.assert(
      fc.property(anEdit, anEditSeries, (first, edits) => {
        const world = new ScaleUpgradeSimulation(first, IMAGES);
        for (const { edit, ticks } of edits) {
          world.edit(edit);
          run(world, ticks);
        }
        const { voters } = world;
        world.edit({ size: 0, version: '3.6.16' });
        world.settle(3);
        assert.deepEqual(world.voters, voters, 'no member leaves');
      }),
    );
  });

  it('record few Events over the lifecycle of a cluster', () => {
    const world = new ScaleUpgradeSimulation({ size: 1, version: '3.6.16' }, IMAGES);
    world.settle(TICKS_MAX);
    for (const edit of [
      { size: 3, version: '3.6.16' },
      { size: 3, version: '3.7.3' },
      { size: 1, version: '3.7.3' },
      { size: 0, version: '3.7.3' },
      { size: 3, version: '3.7.3' },
    ]) {
      world.edit(edit);
      world.tick();
      world.settle(TICKS_MAX);
    }
    assert.deepEqual(world.events, LIFECYCLE_EVENTS);
  });
});

/**
 * The Events of a one-member cluster that is created, scaled up, upgraded, scaled down, hibernated and resumed with
 * three.
 */
const LIFECYCLE_EVENTS = [
  'PhaseChanged',
  'MemberJoined',
  'PhaseChanged',
  'ScalingStarted',
  'MemberJoined',
  'MemberJoined',
  'MemberPromoted',
  'MemberPromoted',
  'ScalingFinished',
  'UpgradeStarted',
  'UpgradeFinished',
  'PhaseChanged',
  'ScalingStarted',
  'MemberLeft',
  'MemberLeft',
  'ScalingFinished',
  'ScalingStarted',
  'ScalingFinished',
  'ScalingStarted',
  'MemberJoined',
  'MemberJoined',
  'LeaderChanged',
  'MemberPromoted',
  'MemberPromoted',
  'ScalingFinished',
];

function run(world: ScaleUpgradeSimulation, ticks: number): void {
  for (let tick = 0; tick < ticks; tick++) {
    world.tick();
  }
}

function isOfMinor5({ versions, status }: ScaleUpgradeSimulation): boolean {
  return [...versions, status?.version ?? ''].some((text) => /^v?3\.5\./.test(text));
}
