/** Tests which revision a restore by time selects, and when the restore is rejected. */

import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { describe, it } from 'node:test';
import { summarizeStoredBackups } from '../../src/backup-catalog/summarize-stored-backups.ts';
import { BackupWorld } from '../jobs/support/backup-world.ts';

function aWorld(t: TestContext): BackupWorld {
  const world = new BackupWorld();
  t.after(() => world.stopArchive());
  return world;
}

describe('a point in time', () => {
  it('in the future is refused with the current time', async (t) => {
    const world = aWorld(t);
    await world.backUp();
    await assert.rejects(world.plan({ untilMs: world.nowMs + 1 }), {
      code: 'POINT_MISSING',
      message: /in the future, because it is now 2026-03-01T12:00:02.000Z/,
    });
  });

  it('never includes a snapshot from later in the same second', async (t) => {
    const world = aWorld(t);
    await world.backUp();
    await world.put('later');
    world.jump(400);
    const timeMs = Date.parse((await world.backUp()).takenAt);
    await assert.rejects(world.plan({ untilMs: timeMs - 400 }), { code: 'POINT_MISSING', message: /\.400Z/ });
    assert.equal(await world.names({ untilMs: timeMs - 401 }), '');
    assert.equal(await world.names({ untilMs: timeMs }), 'later');
  });

  it('is exact while the archive ran', async (t) => {
    const world = aWorld(t);
    await world.startArchive();
    await world.put('a');
    await world.pass(60);
    const untilMs = world.nowMs - 1;
    await world.put('b');
    assert.equal(await world.names({ untilMs }), 'a');
    assert.equal(await world.names({ untilRevision: 3 }), 'a b');
  });

  it('inside an outage is rejected with the revisions on both sides, which can be restored', async (t) => {
    const world = aWorld(t);
    await world.startArchive();
    await world.put('early');
    await world.stopArchive();
    await world.put('acknowledged');
    const untilMs = world.nowMs;
    await world.put('mistake');
    await world.startArchive();
    await assert.rejects(world.plan({ untilMs }), {
      code: 'POINT_MISSING',
      message: /between revision 2 \(.*\) and revision 4 \(/,
    });
    assert.equal(await world.names({ untilRevision: 3 }), 'acknowledged early');
    assert.partialDeepStrictEqual(summarizeStoredBackups(await world.histories())[0]?.gaps, [
      { from: { revision: 2 }, to: { revision: 4 }, cause: 'TimesUnknown' },
    ]);
  });

  it('inside a gap is rejected with the revisions on both sides', async (t) => {
    const world = aWorld(t);
    await world.startArchive();
    await world.put('a');
    await world.stopArchive();
    await world.put('b');
    const untilMs = world.nowMs;
    await world.put('c');
    world.etcd.compactRevision = world.etcd.put('d', 'x');
    await world.startArchive();
    await assert.rejects(world.plan({ untilMs }), { message: /between revision 2 \(.*\) and revision 5 \(/ });
    await assert.rejects(world.plan({ untilRevision: 3 }), {
      message: /restore revision 2 \(.*\) or revision 5 \(/,
    });
    await assert.rejects(world.plan({ untilMs: 1 }), { message: /no backup from before 1970.*a1/ });
  });

  it('after the last change needs the confirmation of the archive', async (t) => {
    const world = aWorld(t);
    await world.startArchive();
    const revision = await world.put('a');
    await world.pass(30);
    const untilMs = world.nowMs - 10_000;
    await assert.rejects(world.plan({ untilMs }), {
      message: /the archive ends at revision 2 .*restore revision 2$/,
    });
    const archived = { history: 'a1', revision, timeMs: world.state.confirmedAtMs ?? 0 };
    assert.equal(await world.names({ untilMs, archived }), 'a');
  });

  it('does not resolve to the base snapshot of an archive that never stored a change', async (t) => {
    const world = aWorld(t);
    await world.startArchive();
    await world.stopArchive();
    await world.put('acknowledged');
    await assert.rejects(world.plan({ untilMs: world.nowMs }), { code: 'POINT_MISSING' });
  });

  it('has older snapshots as fallbacks, because a snapshot can contain more revisions than its name states', async (t) => {
    const world = aWorld(t);
    await world.startArchive();
    await world.put('a');
    await world.backUp();
    await world.put('b');
    const { routes } = await world.plan();
    assert.deepEqual(
      routes.map(({ snapshot, segments }) => [snapshot.revision, segments.length]),
      [
        [2, 1],
        [1, 2],
      ],
    );
  });
});
