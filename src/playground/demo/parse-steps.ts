import { ORDINAL_MAX } from '../../model/member-names-and-urls.ts';
import type { MemberSelector, Step, StepAction } from './demo-step-types.ts';

/** The report and the dashboard list every step, so a longer demo must be split. */
const STEPS_MAX = 200;

/** One hour. */
const WAIT_SECONDS_MAX = 3600;

/** The maximum number of members in a cluster. */
const SIZE_MAX = ORDINAL_MAX + 1;

const VALID_MEMBERS = `leader, follower or an ordinal from 0 to ${ORDINAL_MAX}`;

/** One line per step, for `--help`. */
export const STEP_HELP = [
  'form               create the cluster (always the first step)',
  `scale:N            scale to N members, from 0 to ${SIZE_MAX}; 0 hibernates the cluster`,
  'hibernate          stop all members and keep their data (same as scale:0)',
  "kill:MEMBER        kill a member's etcd process with SIGKILL",
  "kill-agent:MEMBER  kill a member's agent process with SIGKILL",
  "freeze:MEMBER      suspend a member's etcd process for 5 s",
  "wipe:MEMBER        erase a member's volume to simulate a lost disk",
  "delete-pod:MEMBER  delete a member's Pod, as a node drain does",
  'roll               replace every Pod, one at a time (rolling restart)',
  `wait:SECONDS       wait for this many seconds, up to ${WAIT_SECONDS_MAX}`,
  'backup             take a snapshot, and archive every change from then on',
  'delete             delete every key that the client has written so far',
  'restore            restore the state from just before the delete step',
  'restore:REVISION   restore the state at any revision since the backup step',
  'recover            erase the volumes of all followers, and recover from the leader',
  `MEMBER is ${VALID_MEMBERS}.`,
] as const;

/** Parses a list of steps such as `form,scale:5,kill:leader`. `invalid` is an error sentence for the user. */
export function parseSteps(text: string): readonly Step[] | { readonly invalid: string } {
  const words = text.split(',').map((word) => word.trim());
  if (words.length > STEPS_MAX) {
    return { invalid: `has ${words.length} steps, but the maximum is ${STEPS_MAX}.` };
  }
  const steps: Step[] = [];
  for (const [index, word] of words.entries()) {
    const action = parseAction(word);
    if ('invalid' in action) {
      return { invalid: `step ${index + 1}, "${word}": ${action.invalid}.` };
    }
    steps.push({ ...action, text: word });
  }
  return steps;
}

type Parsed = StepAction | { readonly invalid: string };

function parseAction(word: string): Parsed {
  const colon = word.indexOf(':');
  const name = colon < 0 ? word : word.slice(0, colon);
  const value = colon < 0 ? undefined : word.slice(colon + 1);
  return value === undefined ? parseBare(name) : parseWithValue(name, value);
}

const NAMES =
  'form, scale:N, hibernate, kill:MEMBER, kill-agent:MEMBER, freeze:MEMBER, wipe:MEMBER, delete-pod:MEMBER, roll, wait:SECONDS, backup, delete, restore, restore:REVISION and recover';

function parseBare(name: string): Parsed {
  switch (name) {
    case 'form':
      return { kind: 'form' };
    case 'roll':
    case 'backup':
    case 'delete':
    case 'recover':
      return { kind: name };
    case 'restore':
      return { kind: 'restore', revision: undefined };
    case 'hibernate':
      return { kind: 'scale', replicas: 0 };
    case '':
      return { invalid: 'the step is empty; separate steps with a single comma' };
    case 'scale':
    case 'wait':
      return { invalid: `the step needs a number, such as ${name}:${name === 'scale' ? 5 : 10}` };
    case 'kill':
    case 'kill-agent':
    case 'freeze':
    case 'wipe':
    case 'delete-pod':
      return { invalid: `the step needs a member, such as ${name}:leader` };
    default:
      return { invalid: `unknown step; valid steps are ${NAMES}` };
  }
}

function parseWithValue(name: string, value: string): Parsed {
  switch (name) {
    case 'scale':
      return withNumber(value, SIZE_MAX, (replicas) => ({ kind: 'scale', replicas }));
    case 'wait':
      return withNumber(value, WAIT_SECONDS_MAX, (seconds) => ({ kind: 'wait', seconds }));
    case 'kill':
      return withMember(value, (who) => ({ kind: 'kill', container: 'etcd', who }));
    case 'kill-agent':
      return withMember(value, (who) => ({ kind: 'kill', container: 'agent', who }));
    case 'freeze':
    case 'wipe':
    case 'delete-pod':
      return withMember(value, (who) => ({ kind: name, who }));
    case 'restore':
      return /^[1-9][0-9]{0,17}$/.test(value)
        ? { kind: 'restore', revision: BigInt(value) }
        : { invalid: `"${value}" must be a revision (a positive integer)` };
    case 'form':
    case 'roll':
    case 'hibernate':
    case 'backup':
    case 'delete':
    case 'recover':
      return { invalid: `${name} takes no value` };
    default:
      return { invalid: `unknown step; valid steps are ${NAMES}` };
  }
}

function withNumber(value: string, max: number, make: (value: number) => StepAction): Parsed {
  const isNumber = /^(0|[1-9][0-9]{0,5})$/.test(value);
  return isNumber && Number(value) <= max
    ? make(Number(value))
    : { invalid: `"${value}" must be an integer from 0 to ${max}` };
}

function withMember(value: string, make: (who: MemberSelector) => StepAction): Parsed {
  if (value === 'leader' || value === 'follower') {
    return make(value);
  }
  const isOrdinal = /^[0-9]$/.test(value) && Number(value) <= ORDINAL_MAX;
  return isOrdinal ? make(Number(value)) : { invalid: `"${value}" must be ${VALID_MEMBERS}` };
}
