import * as v from 'valibot';
import { errorText } from '../../runtime/error-text.ts';
import { parseJson } from '../../runtime/parse-json.ts';
import { failureOf, type Outcome, outcomeOf } from './api-call-outcome.ts';
import type { ApiRequest, ApiTransport } from './api-transport.ts';
import { isLiveObject } from './kube-object.ts';
import type { WatchEnd, WatchEvent } from './object-client-interface.ts';

/** etcd rejects values above 1.5 MiB. As JSON with its managed fields, an object may be a few times that size. */
const LINE_BYTES_MAX = 8 * 1024 * 1024;

/**
 * Yields the events of one watch. The watch ends when the server closes it, when the connection breaks, when `signal`
 * fires, or after `silenceMsMax` without data, because a half-open connection would hang indefinitely.
 */
export async function* readWatch(
  transport: ApiTransport,
  request: ApiRequest,
  silenceMsMax: number,
  signal: AbortSignal,
): AsyncGenerator<WatchEvent, void> {
  const idle = new AbortController();
  const either = AbortSignal.any([signal, idle.signal]);
  const timer = setTimeout(() => idle.abort(), silenceMsMax);

  try {
    const stream = await transport.stream(request, either);
    if (stream.kind !== 'streaming') {
      yield { kind: 'ended', how: endOf(outcomeOf<never>(stream, () => undefined)) };
      return;
    }

    timer.refresh();
    yield { kind: 'opened' };
    const splitter = createLineSplitter(LINE_BYTES_MAX);
    for await (const chunk of stream.chunks) {
      timer.refresh();
      const lines = splitter.push(chunk);
      if (lines === 'too-long') {
        yield unreadable(`a watch event is longer than ${LINE_BYTES_MAX} bytes`);
        return;
      }
      for (const line of lines) {
        const event = parseWatchLine(line);
        yield event;
        if (event.kind === 'ended') {
          return;
        }
      }
    }

    // The server closes a watch between two lines, but a broken connection may end anywhere.
    yield splitter.isInsideLine()
      ? broken('the watch ended in the middle of an event')
      : { kind: 'ended', how: CLOSED };
  } catch (error) {
    yield broken(
      idle.signal.aborted ? `the watch received no data for ${silenceMsMax} ms` : errorText(error),
    );
  } finally {
    clearTimeout(timer);
    // This also closes the connection if the caller stops reading early.
    idle.abort();
  }
}

const CLOSED: WatchEnd = { kind: 'closed' };

function endOf(outcome: Outcome<never>): WatchEnd {
  return outcome.kind === 'done' ? CLOSED : outcome;
}

function broken(why: string): WatchEvent {
  return { kind: 'ended', how: { kind: 'unknown', why } };
}

/** Parses one line of a watch (meta/v1 WatchEvent). An invalid line ends the watch as `unreadable`. */
export function parseWatchLine(line: string): WatchEvent {
  const parsed = v.safeParse(lineSchema, parseJson(line));
  if (!parsed.success) {
    return unreadable(`invalid watch event: ${line.slice(0, SHOWN_CHARS)}`);
  }
  const { type, object } = parsed.output;
  switch (type) {
    case 'ADDED':
    case 'MODIFIED':
    case 'DELETED':
      return isLiveObject(object)
        ? { kind: KINDS[type], object }
        : unreadable(`${type} watch event without a valid object: ${line.slice(0, SHOWN_CHARS)}`);
    case 'BOOKMARK': {
      const mark = v.safeParse(bookmarkSchema, object);
      return mark.success
        ? { kind: 'bookmark', resourceVersion: mark.output.metadata.resourceVersion }
        : unreadable('BOOKMARK watch event without a resourceVersion');
    }
    case 'ERROR': {
      const code = v.safeParse(errorSchema, object);
      return { kind: 'ended', how: failureOf(code.success ? code.output.code : 500, object) };
    }
    default:
      return unreadable(`unknown watch event type ${type.slice(0, SHOWN_CHARS)}`);
  }
}

/** Enough to recognize the line, and short enough for a log. */
const SHOWN_CHARS = 120;

const KINDS = { ADDED: 'added', MODIFIED: 'modified', DELETED: 'deleted' } as const;

const lineSchema = v.object({ type: v.string(), object: v.unknown() });
const bookmarkSchema = v.object({
  metadata: v.object({ resourceVersion: v.pipe(v.string(), v.nonEmpty()) }),
});
const errorSchema = v.object({ code: v.number() });

function unreadable(why: string): WatchEvent {
  return { kind: 'ended', how: { kind: 'unreadable', why } };
}

/** Splits a stream of bytes into lines. A character that spans two chunks is reassembled. */
type LineSplitter = {
  /** Returns the lines that this chunk completes, without newlines, or `too-long` if a line exceeds the limit. */
  push(chunk: Uint8Array): readonly string[] | 'too-long';
  /** Returns whether an incomplete line is buffered. */
  isInsideLine(): boolean;
};

const LINE_FEED = 0x0a;

/** Creates a splitter for lines of up to `bytesMax` bytes. It never buffers more than that plus one chunk. */
export function createLineSplitter(bytesMax: number): LineSplitter {
  let buffered: Uint8Array[] = [];
  let bufferedBytes = 0;
  return {
    isInsideLine: () => bufferedBytes > 0,
    push: (chunk) => {
      const lines: string[] = [];
      let from = 0;
      for (let at = chunk.indexOf(LINE_FEED); at !== -1; at = chunk.indexOf(LINE_FEED, from)) {
        if (bufferedBytes + at - from > bytesMax) {
          return 'too-long';
        }
        lines.push(Buffer.concat([...buffered, chunk.subarray(from, at)]).toString('utf8'));
        buffered = [];
        bufferedBytes = 0;
        from = at + 1;
      }
      if (from < chunk.length) {
        buffered.push(chunk.subarray(from));
        bufferedBytes += chunk.length - from;
      }
      return bufferedBytes > bytesMax ? 'too-long' : lines;
    },
  };
}
