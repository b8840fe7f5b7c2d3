import type { Failure, Outcome } from '../../src/adapters/kube/api-call-outcome.ts';
import type {
  ObjectDryRunner,
  ObjectReader,
  ObjectWriter,
  RecordClient,
  WatchEvent,
} from '../../src/adapters/kube/object-client-interface.ts';
import type { ResourceType } from '../../src/adapters/kube/resource-type.ts';
import type { AnyModel } from './any-object.ts';

export type ObjectApi = ObjectReader & ObjectWriter & RecordClient & ObjectDryRunner;

/** One recorded call to the API server. */
export type ApiCall = {
  readonly verb:
    | 'read'
    | 'list'
    | 'watch'
    | 'apply'
    | 'dryRunApply'
    | 'applyStatus'
    | 'remove'
    | 'removeFinalizer'
    | 'create'
    | 'update';
  readonly kind: string;
  readonly namespace: string | undefined;
  /** The name of the object. Empty for lists and watches. */
  readonly name: string;
  /** What was sent, if anything. */
  readonly sent: unknown;
};

/** The outcome of a call: it passes, is cut before it is sent, is applied but loses its response, or throws. */
type CallOutcome = 'pass' | 'cut' | 'lose' | 'throw';

/** An API that records its calls, and can inject a fault into each call. */
export type WatchedApi = {
  /** Tests can replace these methods. */
  readonly api: { -readonly [M in keyof ObjectApi]: ObjectApi[M] };
  /** Every call so far, in order. */
  readonly calls: readonly ApiCall[];
  /** The calls that RBAC denied. */
  readonly forbidden: readonly ApiCall[];
  /** Decides the outcome before each call. */
  fate: (call: ApiCall) => CallOutcome;
  /** Called right before a watch delivers an event. */
  onEvent: (kind: string, event: WatchEvent) => void;
  /** Holds back all watch events of this kind until `catchUp` is called. */
  lag(kind: string): void;
  catchUp(kind: string): void;
  /** Blocks all later requests and responses, as if the process had died. */
  cut(): void;
};

const FORBIDDEN = 403;
const CUT: Failure = { kind: 'unknown', why: 'the connection was cut' };

export function watchApi(api: ObjectApi): WatchedApi {
  const calls: ApiCall[] = [];
  const forbidden: ApiCall[] = [];
  const lags = new Map<string, PromiseWithResolvers<void>>();
  let isCut = false;
  const pass = async <T>(call: ApiCall, send: () => Promise<Outcome<T>>): Promise<Outcome<T>> => {
    if (isCut) {
      return CUT;
    }
    calls.push(call);
    const fate = watched.fate(call);
    if (fate === 'throw') {
      throw new Error(`an exception at ${textOf(call)}`);
    }
    const outcome = fate === 'cut' ? CUT : await send();
    if (outcome.kind === 'refused' && outcome.status === FORBIDDEN && outcome.reason === 'Forbidden') {
      forbidden.push(call);
    }
    return fate === 'lose' || isCut ? CUT : outcome;
  };
  const one =
    <A extends readonly unknown[]>(
      verb: ApiCall['verb'],
      send: (type: ResourceType, ...rest: A) => Promise<Outcome<AnyModel>>,
    ) =>
    (type: ResourceType, ...rest: A): Promise<Outcome<AnyModel>> =>
      pass(callOf(verb, type, rest[0]), () => send(type, ...rest));
  const watched: WatchedApi = {
    calls,
    forbidden,
    fate: () => 'pass',
    onEvent: () => {},
    lag: (kind) => void lags.set(kind, lags.get(kind) ?? Promise.withResolvers()),
    catchUp: (kind) => {
      lags.get(kind)?.resolve();
      lags.delete(kind);
    },
    cut: () => {
      isCut = true;
    },
    api: {
      read: one('read', api.read),
      apply: one('apply', api.apply),
      applyStatus: one('applyStatus', api.applyStatus),
      create: one('create', api.create),
      dryRunCreate: (type, object, signal) =>
        pass(callOf('create', type, object), () => api.dryRunCreate(type, object, signal)),
      dryRunApply: (type, object, signal) =>
        pass(callOf('dryRunApply', type, object), () => api.dryRunApply(type, object, signal)),
      update: one('update', api.update),
      removeFinalizer: (type, object, finalizer, signal) =>
        pass({ ...callOf('removeFinalizer', type, object), sent: object }, () =>
          api.removeFinalizer(type, object, finalizer, signal),
        ),
      list: (type, query, signal) => pass(callOf('list', type, query), () => api.list(type, query, signal)),
      remove: (type, name, options, signal) =>
        pass({ ...callOf('remove', type, name), sent: options }, () =>
          api.remove(type, name, options, signal),
        ),
      watch: (type, query, signal) => {
        calls.push(callOf('watch', type, query));
        return tapEvents(api.watch(type, query, signal), async (event) => {
          if (event.kind === 'ended' && event.how.kind === 'refused') {
            forbidden.push(callOf('watch', type, query));
          }
          await lags.get(type.kind)?.promise;
          watched.onEvent(type.kind, event);
        });
      },
    },
  };
  return watched;
}

/** Formats a call, such as `apply StatefulSet demo`. */
export function textOf({ verb, kind, name }: ApiCall): string {
  return `${verb} ${kind}${name === '' ? '' : ` ${name}`}`;
}

/** Returns whether the call is a write. */
export function isWrite({ verb }: ApiCall): boolean {
  return verb !== 'read' && verb !== 'list' && verb !== 'watch';
}

/** Builds the record of a call. `where` is the call's first argument: a name, a scope, or an object with metadata. */
function callOf(verb: ApiCall['verb'], { kind }: ResourceType, where: unknown): ApiCall {
  const object = field(where, 'metadata');
  const place = object ?? where;
  const namespace = field(place, 'namespace');
  return {
    verb,
    kind,
    namespace: typeof namespace === 'string' ? namespace : undefined,
    name: String(field(place, 'name') ?? ''),
    sent: object === undefined ? undefined : where,
  };
}

function field(value: unknown, name: string): unknown {
  return typeof value === 'object' && value !== null ? Reflect.get(value, name) : undefined;
}

async function* tapEvents(
  events: AsyncIterable<WatchEvent>,
  onEach: (event: WatchEvent) => Promise<void>,
): AsyncGenerator<WatchEvent, void> {
  for await (const event of events) {
    await onEach(event);
    yield event;
  }
}
