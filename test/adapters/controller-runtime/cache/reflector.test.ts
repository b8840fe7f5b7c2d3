import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { aLiveObject, aPage, aStatus } from '../../../support/scripted-api-server.ts';
import { startReflector } from './reflector-fixture.ts';

const bookmark = (resourceVersion: number) => ({ metadata: { resourceVersion: String(resourceVersion) } });

describe('a reflector', () => {
  it('lists page by page, then watches from the resourceVersion of the list', async (t) => {
    const { server, reflector, changes, watched } = await startReflector(t, { labelSelector: 'a=b' });
    const first = await server.next();
    assert.equal(first.path, '/api/v1/configmaps');
    assert.deepEqual(Object.fromEntries(first.query), { labelSelector: 'a=b', limit: '8' });
    first.answer(200, aPage([aLiveObject('a', 1)], 10, 'more'));
    const second = await server.next();
    assert.equal(second.query.get('continue'), 'more');
    assert.equal(reflector.isSynced(), false);
    second.answer(200, aPage([aLiveObject('b', 2)], 10));
    const watch = await watched();
    assert.equal(watch.query.get('resourceVersion'), '10');
    assert.equal(watch.query.get('labelSelector'), 'a=b');
    assert.deepEqual(changes(), ['added ns/a 1', 'added ns/b 2']);
    assert.equal(reflector.isSynced(), true);
    await reflector.whenSynced(t.signal);
    assert.deepEqual(
      reflector.all().map(({ key }) => key),
      ['ns/a', 'ns/b'],
    );
  });

  it('reports watch events', async (t) => {
    const { changes, listed, seen } = await startReflector(t);
    const watch = await listed([aLiveObject('a', 1)], 10);
    watch.sendEvent('MODIFIED', aLiveObject('a', 11));
    watch.sendEvent('ADDED', aLiveObject('b', 12));
    watch.sendEvent('DELETED', aLiveObject('a', 13));
    await seen('a', undefined);
    assert.deepEqual(changes(), ['added ns/a 1', 'changed ns/a 1→11', 'added ns/b 12', 'removed ns/a 11']);
  });

  it('resumes a watch from the last resourceVersion, without a list', async (t) => {
    const { changes, listed, watched, seen } = await startReflector(t);
    const first = await listed([], 10);
    first.sendEvent('ADDED', aLiveObject('a', 11));
    first.sendEvent('BOOKMARK', bookmark(19));
    first.end();
    const second = await watched();
    assert.equal(second.query.get('resourceVersion'), '19');
    second.sendEvent('MODIFIED', aLiveObject('a', 21));
    await seen('a', 21);
    assert.deepEqual(changes(), ['added ns/a 11', 'changed ns/a 11→21']);
    second.reset();
    assert.equal((await watched()).query.get('resourceVersion'), '21');
  });

  it('records when the server last responded', async (t) => {
    const { server, reflector, watched } = await startReflector(t);
    const list = await server.next();
    assert.equal(reflector.lastResponseMs(), undefined);
    list.answer(200, aPage([], 1));
    await watched();
    const responseMs = reflector.lastResponseMs();
    assert.ok(responseMs !== undefined && responseMs <= performance.now());
  });

  it('watches each namespace separately', async (t) => {
    const { server, reflector, changes } = await startReflector(t, { namespaces: ['ns', 'other'] });
    const lists = [await server.next(), await server.next()];
    const [first, second] = lists.toSorted((a, b) => (a.path < b.path ? -1 : 1));
    assert.equal(first?.path, '/api/v1/namespaces/ns/configmaps');
    assert.equal(second?.path, '/api/v1/namespaces/other/configmaps');
    first?.answer(200, aPage([aLiveObject('a', 1)], 5));
    (await server.next()).beginWatch();
    assert.equal(reflector.isSynced(), false, 'the other namespace is not listed yet');
    assert.equal(reflector.lastResponseMs(), undefined);
    second?.answer(200, aPage([aLiveObject('a', 2, { namespace: 'other' })], 5));
    (await server.next()).beginWatch();
    assert.equal(reflector.isSynced(), true);
    assert.deepEqual(changes(), ['added ns/a 1', 'added other/a 2']);
    assert.equal(reflector.get('other', 'a')?.value, '2');
    assert.equal(reflector.get('third', 'a'), undefined);
  });

  it('stops on its signal, and releases callers that wait for the sync', async (t) => {
    const { server, reflector, stop, ended } = await startReflector(t);
    const waiting = reflector.whenSynced(stop.signal);
    const list = await server.next();
    stop.abort();
    await Promise.all([ended, waiting, list.closed]);
    assert.equal(reflector.isSynced(), false);

    const other = await startReflector(t);
    const watch = await other.listed([], 1);
    other.stop.abort();
    await Promise.all([other.ended, watch.closed]);
  });
});

describe('a reflector that missed changes', () => {
  it('relists when its resourceVersion is too old, and finds deleted, new, changed and re-created objects', async (t) => {
    const { changes, listed, server, notifications } = await startReflector(t);
    const watch = await listed(
      [
        aLiveObject('gone', 1),
        aLiveObject('same', 2),
        aLiveObject('changed', 3),
        aLiveObject('recreated', 4),
      ],
      10,
    );
    changes();
    watch.reset();
    const refused = await server.next();
    assert.equal(refused.query.get('resourceVersion'), '10');
    refused.answer(410, aStatus(410, 'Expired'));
    const now = [
      aLiveObject('same', 2),
      aLiveObject('changed', 30),
      aLiveObject('recreated', 40, { uid: 'another' }),
      aLiveObject('new', 50),
    ];
    await listed(now, 60);
    assert.deepEqual(changes(), [
      'changed ns/changed 3→30',
      'removed ns/recreated 4',
      'added ns/recreated 40',
      'added ns/new 50',
      'removed ns/gone 1',
    ]);
    assert.deepEqual(
      notifications.flatMap((each) => (each.kind === 'listed' ? [each.corrections] : [])),
      [0, 5],
    );
  });

  it('relists after an error in the middle of a watch', async (t) => {
    const { changes, listed } = await startReflector(t);
    const watch = await listed([aLiveObject('a', 1)], 10);
    watch.sendEvent('BOOKMARK', bookmark(12));
    watch.sendEvent('ERROR', aStatus(410, 'Expired'));
    await listed([], 20);
    assert.deepEqual(changes(), ['added ns/a 1', 'removed ns/a 1']);
  });

  it('relists after an invalid line, which a resumed watch would receive again', async (t) => {
    const { changes, listed } = await startReflector(t);
    const watch = await listed([aLiveObject('a', 1)], 10);
    watch.write('{"type":"MODIFIED","object":{}}\n');
    await listed([aLiveObject('a', 11)], 20);
    assert.deepEqual(changes(), ['added ns/a 1', 'changed ns/a 1→11']);
  });

  it('relists periodically, and reports only the differences', async (t) => {
    const { server, changes, listed, notifications, watched } = await startReflector(t, {
      timing: { relistMs: 20, usefulWatchMs: 0 },
    });
    let visit = await listed([aLiveObject('a', 1), aLiveObject('b', 2)], 10);
    assert.equal(visit.query.get('timeoutSeconds'), '1');
    while (visit.query.get('watch') === 'true') {
      visit.end();
      visit = await server.next();
      if (visit.query.get('watch') === 'true') {
        visit.beginWatch();
      }
    }
    visit.answer(200, aPage([aLiveObject('a', 1)], 30));
    await watched();
    assert.deepEqual(changes(), ['added ns/a 1', 'added ns/b 2', 'removed ns/b 2']);
    assert.deepEqual(
      notifications.map((each) => (each.kind === 'listed' ? each.corrections : each.kind)),
      [0, 1],
    );
  });

  it('does not remove objects after an incomplete list', async (t) => {
    const { changes, listed, server, reflector } = await startReflector(t);
    const watch = await listed([aLiveObject('a', 1), aLiveObject('b', 2)], 10);
    watch.sendEvent('ERROR', aStatus(410, 'Expired'));
    (await server.next()).answer(200, aPage([aLiveObject('a', 1)], 20, 'more'));
    (await server.next()).answer(410, aStatus(410, 'Expired', 'the token is too old'));
    await listed([aLiveObject('a', 1), aLiveObject('b', 2)], 30);
    assert.deepEqual(changes(), ['added ns/a 1', 'added ns/b 2']);
    assert.equal(reflector.all().length, 2);
  });
});

describe('reflector error handling', () => {
  it('recovers from any response to a list, and requests smaller pages', async (t) => {
    const { server, listed, changes, notifications } = await startReflector(t);
    const limits: (string | null)[] = [];
    for (const status of [401, 401, 403, 404, 429, 500, 503]) {
      const visit = await server.next();
      limits.push(visit.query.get('limit'));
      visit.answer(status, aStatus(status, 'Whatever'));
    }
    (await server.next()).answer(200, '<html>');
    (await server.next()).answer(200, aPage([{ metadata: { name: 'without a UID' } }], 1));
    // The transport repeats a GET once if a reused connection is reset.
    (await server.next()).reset();
    (await server.next()).reset();
    await listed([aLiveObject('a', 1)], 10);
    assert.deepEqual(changes(), ['added ns/a 1']);
    // The transport retries the first 401 with new credentials, so that is not a new list.
    assert.deepEqual(limits, ['8', '8', '4', '2', '1', '1', '1']);
    assert.equal(notifications.filter((each) => each.kind === 'failed').length, 9);
  });

  it('recovers from any end of a watch', async (t) => {
    const { server, listed, changes } = await startReflector(t);
    const first = await listed([aLiveObject('a', 1)], 10);
    first.reset();
    for (const status of [403, 429, 404]) {
      (await server.next()).answer(status, aStatus(status, 'Whatever'));
      await listed([aLiveObject('a', 1)], 10).then((watch) => watch.reset());
    }
    (await server.next()).answer(200, '<html>\n');
    const last = await listed([aLiveObject('a', 1)], 11);
    last.sendEvent('DELETED', aLiveObject('a', 12));
    last.end();
    await server.next();
    assert.deepEqual(changes(), ['added ns/a 1', 'removed ns/a 1']);
  });

  it('detects a connection that has stopped sending data', async (t) => {
    const { listed, watched } = await startReflector(t, { timing: { silenceMsMax: 30 } });
    const idle = await listed([], 10);
    const next = await watched();
    await idle.closed;
    assert.equal(next.query.get('resourceVersion'), '10');
  });

  it('relists after consecutive watch failures, whatever their cause', async (t) => {
    const { server, listed } = await startReflector(t);
    (await listed([], 10)).reset();
    (await server.next()).answer(504, aStatus(504, 'Timeout', 'Too large resource version'));
    // The transport repeats a GET once if a reused connection is reset.
    (await server.next()).reset();
    (await server.next()).reset();
    await listed([], 20);
  });

  it('backs off after each failure, and honors Retry-After up to a limit', async (t) => {
    const { server, listed, notifications } = await startReflector(t, { timing: { retryAfterMsMax: 50 } });
    (await server.next()).reset();
    (await server.next()).reset();
    (await server.next()).reset();
    (await server.next()).answer(429, aStatus(429, 'TooManyRequests'), { 'retry-after': '3600' });
    await listed([], 10);
    assert.deepEqual(
      notifications.flatMap((each) => (each.kind === 'failed' ? [each.retryInMs] : [])),
      [1.5, 3, 3, 50],
    );
  });

  it('continues when a handler throws', async (t) => {
    const { listed, seen, notifications } = await startReflector(t, {
      onChange: () => {
        throw new Error('a bug');
      },
    });
    const watch = await listed([aLiveObject('a', 1)], 10);
    watch.sendEvent('MODIFIED', aLiveObject('a', 11));
    await seen('a', 11);
    assert.equal(notifications.filter((each) => each.kind === 'handler-failed').length, 2);
  });
});
