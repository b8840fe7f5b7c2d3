import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import type { WatchEnd, WatchEvent } from '../../../src/adapters/kube/object-client-interface.ts';
import { createLineSplitter, parseWatchLine } from '../../../src/adapters/kube/read-watch-stream.ts';
import fc from '../../support/fast-check.ts';
import { aLiveObject, aStatus, type ScriptedRequest } from '../../support/scripted-api-server.ts';
import { openObjectApi } from '../../support/scripted-object-api.ts';

const PODS = { apiVersion: 'v1', kind: 'Pod', plural: 'pods' };
const QUERY = { resourceVersion: '5', timeoutSeconds: 60, silenceMsMax: 60_000 };

/** Starts a watch, and returns it with the request that the server received. */
async function watching(t: TestContext, signal = t.signal) {
  const { server, api } = await openObjectApi(t);
  const events = api.watch(PODS, QUERY, signal)[Symbol.asyncIterator]();
  const first = events.next();
  const visit = await server.next();
  return { visit, first, next: async () => eventIn(await events.next()), stop: () => events.return?.() };
}

function eventIn(result: IteratorResult<WatchEvent, unknown>): WatchEvent | 'over' {
  return result.done === true ? 'over' : result.value;
}

/** Opens a watch, runs `play` on the server side, and returns how the watch ended. */
async function endOf(t: TestContext, play: (visit: ScriptedRequest) => void): Promise<WatchEnd> {
  const { visit, first, next } = await watching(t);
  visit.beginWatch();
  assert.equal(eventIn(await first) !== 'over', true);
  play(visit);
  const event = await next();
  assert.ok(event !== 'over' && event.kind === 'ended', JSON.stringify(event));
  assert.equal(await next(), 'over');
  await visit.closed;
  return event.how;
}

describe('a watch', () => {
  it('requests bookmarks and the changes after a resourceVersion', async (t) => {
    const { visit, stop } = await watching(t);
    assert.equal(visit.path, '/api/v1/pods');
    assert.deepEqual(Object.fromEntries(visit.query), {
      watch: 'true',
      allowWatchBookmarks: 'true',
      resourceVersion: '5',
      timeoutSeconds: '60',
    });
    visit.answer(200, '');
    await stop();
  });

  it('yields every event in order, regardless of chunk boundaries', async (t) => {
    const { visit, first, next } = await watching(t);
    visit.beginWatch();
    assert.deepEqual(await first, { done: false, value: { kind: 'opened' } });
    visit.sendEvent('ADDED', aLiveObject('ä', 6));
    const added = await next();
    assert.equal(added !== 'over' && added.kind === 'added' && added.object.metadata.name, 'ä');
    const lines = ['MODIFIED', 'DELETED'].map((type) =>
      JSON.stringify({ type, object: aLiveObject('ä', 7) }),
    );
    visit.write(`${lines.join('\n')}\n`);
    assert.partialDeepStrictEqual(await next(), { kind: 'modified' });
    assert.partialDeepStrictEqual(await next(), { kind: 'deleted' });
    visit.sendEvent('BOOKMARK', { metadata: { resourceVersion: '8' } });
    assert.deepEqual(await next(), { kind: 'bookmark', resourceVersion: '8' });
    visit.end();
    assert.deepEqual(await next(), { kind: 'ended', how: { kind: 'closed' } });
    assert.equal(await next(), 'over');
  });

  it('ends when the server rejects it', async (t) => {
    const { visit, first, next } = await watching(t);
    visit.answer(410, aStatus(410, 'Expired', 'too old'));
    const how = { kind: 'gone', message: 'too old' };
    assert.deepEqual(await first, { done: false, value: { kind: 'ended', how } });
    assert.equal(await next(), 'over');
  });

  it('ends when the connection breaks, between two lines or inside one', async (t) => {
    assert.equal((await endOf(t, (visit) => visit.reset())).kind, 'unknown');
    const inside = await endOf(t, (visit) => {
      visit.write('{"type":"ADD');
      visit.end();
    });
    assert.match(inside.kind === 'unknown' ? inside.why : '', /middle of an event/);
  });

  it('ends after receiving no data for too long, even before the first response', async (t) => {
    const { server, api } = await openObjectApi(t);
    const opening = server.next().then((visit) => visit.beginWatch());
    opening.catch(() => undefined);
    const events: WatchEvent[] = [];
    for await (const event of api.watch(PODS, { ...QUERY, silenceMsMax: 100 }, t.signal)) {
      events.push(event);
    }
    // Whether the server opens the watch within that time depends on the speed of the machine.
    const [end, ...rest] = events.filter(({ kind }) => kind !== 'opened');
    assert.ok(end?.kind === 'ended' && end.how.kind === 'unknown');
    assert.match(end.how.why, /100 ms/);
    assert.deepEqual(rest, []);
  });

  it('ends on an invalid line, on a line that is too long, and on an error', async (t) => {
    assert.equal((await endOf(t, (visit) => visit.write('<html>\n'))).kind, 'unreadable');
    const long = await endOf(t, (visit) => visit.write('x'.repeat(9 * 1024 * 1024)));
    assert.match(long.kind === 'unreadable' ? long.why : '', /longer than/);
    const gone = await endOf(t, (visit) => visit.sendEvent('ERROR', aStatus(410, 'Expired', 'old')));
    assert.deepEqual(gone, { kind: 'gone', message: 'old' });
  });

  it('closes the connection when its reader stops or its signal fires', async (t) => {
    const { visit, first, stop } = await watching(t);
    visit.beginWatch();
    await first;
    await stop();
    await visit.closed;

    const end = new AbortController();
    const other = await watching(t, end.signal);
    other.visit.beginWatch();
    await other.first;
    end.abort();
    assert.partialDeepStrictEqual(await other.next(), { kind: 'ended', how: { kind: 'unknown' } });
    assert.equal(await other.next(), 'over');
    await other.visit.closed;
  });
});

describe('createLineCutter', () => {
  it('returns every line, regardless of chunk boundaries', () => {
    const line = fc.string({ unit: 'grapheme' }).map((text) => text.replaceAll('\n', ''));
    fc.assert(
      fc.property(fc.array(line), fc.array(fc.nat(), { maxLength: 20 }), (lines, cuts) => {
        const bytes = Buffer.from(lines.map((each) => `${each}\n`).join(''));
        const edges = [
          0,
          ...cuts.map((cut) => cut % (bytes.length + 1)).toSorted((a, b) => a - b),
          bytes.length,
        ];
        const splitter = createLineSplitter(10_000);
        const found = edges.slice(1).flatMap((to, index) => {
          const pushed = splitter.push(bytes.subarray(edges[index], to));
          return pushed === 'too-long' ? ['too long'] : pushed;
        });
        assert.deepEqual(found, lines);
        assert.equal(splitter.isInsideLine(), false);
      }),
    );
  });

  it('reports an incomplete line', () => {
    const splitter = createLineSplitter(100);
    assert.deepEqual(splitter.push(Buffer.from('a\nb')), ['a']);
    assert.equal(splitter.isInsideLine(), true);
    assert.deepEqual(splitter.push(Buffer.from('\n')), ['b']);
    assert.equal(splitter.isInsideLine(), false);
  });

  it('rejects a line above the limit, in one chunk or in several', () => {
    assert.equal(createLineSplitter(3).push(Buffer.from('1234\n')), 'too-long');
    const splitter = createLineSplitter(3);
    assert.deepEqual(splitter.push(Buffer.from('12')), []);
    assert.equal(splitter.push(Buffer.from('34')), 'too-long');
    assert.deepEqual(createLineSplitter(3).push(Buffer.from('123\n')), ['123']);
  });
});

const line = (type: string, object: unknown): string => JSON.stringify({ type, object });

describe('parseWatchLine', () => {
  it('parses object changes', () => {
    const object = aLiveObject('a', 7);
    assert.deepEqual(parseWatchLine(line('ADDED', object)), { kind: 'added', object });
    assert.deepEqual(parseWatchLine(line('MODIFIED', object)), { kind: 'modified', object });
    assert.deepEqual(parseWatchLine(line('DELETED', object)), { kind: 'deleted', object });
  });

  it('parses a bookmark, whose object has only a resourceVersion', () => {
    const bookmark = { kind: 'Pod', metadata: { resourceVersion: '12', creationTimestamp: null } };
    assert.deepEqual(parseWatchLine(line('BOOKMARK', bookmark)), { kind: 'bookmark', resourceVersion: '12' });
  });

  it('parses an error event', () => {
    assert.deepEqual(parseWatchLine(line('ERROR', aStatus(410, 'Expired', 'too old'))), {
      kind: 'ended',
      how: { kind: 'gone', message: 'too old' },
    });
    assert.deepEqual(parseWatchLine(line('ERROR', aStatus(500, 'InternalError', 'oh'))), {
      kind: 'ended',
      how: { kind: 'unknown', why: 'oh (500 InternalError)' },
    });
  });

  it('ends the watch on invalid input, and never throws', () => {
    const event = fc.oneof(
      fc.string(),
      fc.json(),
      fc
        .record({ type: fc.constantFrom('ADDED', 'BOOKMARK', 'ERROR', 'WHAT'), object: fc.jsonValue() })
        .map((each) => JSON.stringify(each)),
    );
    fc.assert(
      fc.property(event, (text) => {
        assert.equal(parseWatchLine(text).kind, 'ended');
      }),
    );
  });
});
