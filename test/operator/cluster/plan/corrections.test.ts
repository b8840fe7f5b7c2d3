import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ACorrectedWorld, DEFECTS, type Defect } from './a-corrected-world.ts';

/** Far more than any roll-out of three members takes. */
const TICKS = 30;

function run(world: ACorrectedWorld, onTick: () => void = () => {}): void {
  for (let tick = 0; tick < TICKS; tick++) {
    world.tick();
    onTick();
  }
}

describe('a template that is wrong, and then corrected', () => {
  for (const defect of Object.keys(DEFECTS) as readonly Defect[]) {
    it(`makes a new cluster whole, whose etcd ${defect}`, () => {
      const world = new ACorrectedWorld(defect);
      run(world);
      assert.equal(world.isRight, false);
      world.edit('is right');
      run(world);
      assert.equal(world.isRight, true);
    });

    it(`takes one member of a healthy cluster at most, whose etcd ${defect}, and gives it back`, () => {
      const world = new ACorrectedWorld('is right');
      run(world);
      assert.equal(world.isRight, true);
      world.edit(defect);
      const keepsQuorum = (): void => assert.ok(world.serving.length >= 2, world.serving.join());
      run(world, keepsQuorum);
      assert.equal(world.isRight, false);
      world.edit('is right');
      run(world, keepsQuorum);
      assert.equal(world.isRight, true);
    });

    it(`takes no second member that just restarts, whose etcd ${defect}`, () => {
      const world = new ACorrectedWorld('is right');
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
      it(`takes no second member where the first correction is wrong, too: ${defect}, then ${next}`, () => {
        const world = new ACorrectedWorld('is right');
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
