import { errorText } from '../../runtime/error-text.ts';
import { type Outcome, outcomeOf } from './api-call-outcome.ts';
import type { ApiRequest, ApiTransport } from './api-transport.ts';
import { createLineSplitter } from './line-splitter.ts';
import type { WatchEnd, WatchEvent } from './object-client-interface.ts';
import { parseWatchLine } from './parse-watch-event.ts';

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

function unreadable(why: string): WatchEvent {
  return { kind: 'ended', how: { kind: 'unreadable', why } };
}

function broken(why: string): WatchEvent {
  return { kind: 'ended', how: { kind: 'unknown', why } };
}
