import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { DEFECTS, type Defect, TemplateEditSimulation } from './template-edit-simulation.ts';

/** Far more than any rollout of three members takes. */
const TICKS = 30;

function run(world: TemplateEditSimulation, onTick: () => void = () => {}): void {
  for (let tick = 0; tick < TICKS; tick++) {
    world.tick();
    onTick();
  }
}

describe('a broken template that is then corrected', () => {
  for (const defect of Object.keys(DEFECTS) as readonly Defect[]) {
    it(`lets a new cluster become healthy (etcd ${defect})`, () => {
      const world = new TemplateEditSimulation(defect);
      run(world);
      assert.equal(world.isRight, false);
      world.edit('is right');
      run(world);
      assert.equal(world.isRight, true);
    });

    it(`takes down at most one member of a healthy cluster, and then restores it (etcd ${defect})`, () => {
      const world = new TemplateEditSimulation('is right');
      run(world);
      assert.equal(world.isRight, true);
      world.edit(defect);
      const assertQuorum = (): void => assert.ok(world.serving.length >= 2, world.serving.join());
      run(world, assertQuorum);
      assert.equal(world.isRight, false);
      world.edit('is right');
      run(world, assertQuorum);
      assert.equal(world.isRight, true);
    });

    it(`is not applied to a second member that is only restarting (etcd ${defect})`, () => {
      const world = new TemplateEditSimulation('is right');
      run(world);
      world.edit(defect);
      let tick = 0;
      run(world, () => {
        world.restart(tick % 3);
        tick += 1;
        assert.ok(world.renewed <= 1);
      });
      world.edit('is right');
      run(world);
      assert.equal(world.isRight, true);
    });

    for (const next of Object.keys(DEFECTS) as readonly Defect[]) {
      it(`takes down no second member if the first correction is also broken: ${defect}, then ${next}`, () => {
        const world = new TemplateEditSimulation('is right');
        run(world);
        for (const template of [defect, next, 'is right'] as const) {
          world.edit(template);
          run(world, () => assert.ok(world.serving.length >= 2, world.serving.join()));
        }
        assert.equal(world.isRight, true);
      });
    }
  }
});
