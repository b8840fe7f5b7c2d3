import * as v from 'valibot';
import { parseJson } from '../../runtime/parse-json.ts';
import type { TimelineEntry } from './observed-cluster-state.ts';

/** pino's numeric level for warnings. */
const WARNING = 40;

const lineSchema = v.object({
  time: v.string(),
  level: v.number(),
  reason: v.optional(v.string()),
  decision: v.optional(v.string()),
  msg: v.string(),
});

/** Returns the decisions and warnings in an agent's log. An agent logs a decision only when the decision changes. */
export function readDecisions(pod: string, log: string): readonly TimelineEntry[] {
  return log.split('\n').flatMap((line) => {
    const parsed = v.safeParse(lineSchema, parseJson(line));
    if (!parsed.success || (parsed.output.decision === undefined && parsed.output.level < WARNING)) {
      return [];
    }
    const { time, level, reason, msg: message } = parsed.output;
    return {
      atMs: Date.parse(time),
      by: 'agent',
      subject: pod,
      reason: reason ?? 'Warning',
      message,
      isWarning: level >= WARNING,
    };
  });
}
