import * as v from 'valibot';
import { parseJson } from '../../runtime/parse-json.ts';
import { failureOf } from './api-call-outcome.ts';
import { isLiveObject } from './kube-object.ts';
import type { WatchEvent } from './object-client-interface.ts';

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
