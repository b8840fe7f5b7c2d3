/** Tests that the webhook enforces every validation rule, on a real API server whose schemas have no rules. */

import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { createHttpObjectClient } from '../../src/adapters/kube/http-object-client.ts';
import { createHttpTransport } from '../../src/adapters/kube/http-transport.ts';
import type { KindName } from '../../src/api/validation/rules-by-resource-kind.ts';
import { openWebhook, type Webhook } from '../../src/operator/webhook/open-webhook.ts';
import { BACKUP_CASES, BACKUP_CHANGES } from '../api/backup-cases.ts';
import { CLUSTER_CASES, CLUSTER_CHANGES } from '../api/cluster-cases.ts';
import { RESTORE_CASES, RESTORE_CHANGES } from '../api/restore-cases.ts';
import { NAMESPACE, type RuleCase, statusFor, type TransitionCase } from '../api/rule-case.ts';
import { type CapturedLog, captureLog } from '../support/captured-log.ts';
import { claimLoopbackAddresses } from '../support/loopback-address.ts';
import { startRealApiServer } from '../support/real-api-server.ts';
import {
  createRealApiClient,
  type RealApiAnswer,
  type RealApiClient,
  valueAt,
} from '../support/real-api-server-client.ts';
import { installKindsWithoutRules, START_TIMEOUT_MS } from '../support/real-api-server-kinds.ts';
import { anObject, create, messageOf, pathOf } from './custom-resources.ts';
import {
  assertRuleMessage,
  assertVerdict,
  messageIn,
  NAMED_CASES,
  prepareCases,
} from './request-verdicts.ts';

const OPERATORS = 'operators';
const NAME = 'quorate-operator';
const PORT = 9443;
const CONFIGURATION = `/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations/${NAME}.${OPERATORS}`;
const SECRET = `/api/v1/namespaces/${OPERATORS}/secrets/${NAME}-webhook`;
const LIMITS = `/api/v1/namespaces/${OPERATORS}/configmaps`;
/** The API server starts to call a new webhook within about a second. */
const IN_FORCE_MS_MAX = 20_000;
const POLL_MS = 50;
const EVEN = { metadata: { name: 'canary', namespace: NAMESPACE }, spec: { size: 2 } };

const undo = new AsyncDisposableStack();
const log: CapturedLog = captureLog();
let api: RealApiClient;
/** Starts the webhook of another operator instance at the same address. */
let startWebhook: () => Promise<{ readonly webhook: Webhook; stop(): Promise<void> }>;
let current: Awaited<ReturnType<typeof startWebhook>>;

before(
  async () => {
    const signal = AbortSignal.timeout(START_TIMEOUT_MS);
    const server = undo.use(await startRealApiServer(signal));
    api = undo.use(createRealApiClient(server));
    await installKindsWithoutRules(api, signal);
    for (const name of [NAMESPACE, OPERATORS]) {
      await api.send('POST', '/api/v1/namespaces', { metadata: { name } });
    }
    await prepareCases(api);
    const host = undo.use(await claimLoopbackAddresses()).of(0);
    const credentials = { headers: { authorization: `Bearer ${server.token}` }, tls: { ca: server.ca } };
    const transport = createHttpTransport({
      server: server.url,
      namespace: undefined,
      read: async () => credentials,
    });
    undo.defer(() => transport.close());
    const objects = createHttpObjectClient({ transport, fieldManager: 'quorate' });
    const url = new URL(`https://${host}:${PORT}`);
    startWebhook = async () => {
      const stopping = new AbortController();
      const webhook = await openWebhook(
        { address: { host, port: PORT }, target: { kind: 'url', url }, namespace: OPERATORS, name: NAME },
        { api: objects, namespaces: undefined, logger: log.logger, onOutcome: () => {} },
      );
      const running = webhook.run(stopping.signal);
      return {
        webhook,
        stop: async () => {
          stopping.abort();
          webhook.server.close();
          webhook.server.closeAllConnections();
          await running;
        },
      };
    };
    current = await startWebhook();
    undo.defer(() => current.stop());
    await untilEvenSizeReturns(422);
  },
  { timeout: START_TIMEOUT_MS },
);
after(() => undo.disposeAsync());

/** Waits until a request with an even size returns `status`: 422 if the webhook is called, and 201 if it is not. */
async function untilEvenSizeReturns(status: number): Promise<void> {
  const deadline = AbortSignal.timeout(IN_FORCE_MS_MAX);
  for (;;) {
    const answer = await create(api, anObject('EtcdCluster', EVEN), '?dryRun=All');
    if (answer.status === status) {
      return;
    }
    const seen = `${answer.status} ${messageOf(answer)} ${JSON.stringify(log.lines)}`;
    assert.ok(!deadline.aborted, `timed out waiting for status ${status}; the last response was: ${seen}`);
    await delay(POLL_MS);
  }
}

describeSameVerdicts('EtcdCluster', CLUSTER_CASES, CLUSTER_CHANGES);
describeSameVerdicts('EtcdBackup', BACKUP_CASES, BACKUP_CHANGES);
describeSameVerdicts('EtcdRestore', RESTORE_CASES, RESTORE_CHANGES);

function describeSameVerdicts<Spec>(
  kind: KindName,
  cases: readonly RuleCase<Spec>[],
  changes: readonly TransitionCase<Spec>[],
): void {
  describe(`the webhook validates an ${kind} as the schema does`, () => {
    for (const { title, breaks, object } of cases) {
      it(title, async () => {
        const answer = await create(api, anObject(kind, object), '?dryRun=All');
        assertSameVerdict(answer, kind, breaks, 201);
      });
    }
    for (const { title, breaks, before: old, next } of changes) {
      it(title, async () => {
        const made = await create(api, anObject(kind, old));
        assert.equal(made.status, 201, messageOf(made));
        // Some rules apply only after the cluster has formed.
        const formed = { ...Object(made.body), status: statusFor(old) };
        const seen = await api.send('PUT', `${pathOf(made.body)}/status`, formed);
        assert.equal(seen.status, 200, messageOf(seen));
        const metadata = valueAt(seen.body, 'metadata');
        const changed = { ...anObject(kind, next), metadata };
        const answer = await api.send('PUT', `${pathOf(made.body)}?dryRun=All`, changed);
        await api.send('DELETE', pathOf(made.body));
        assertSameVerdict(answer, kind, breaks, 200);
      });
    }
  });
}

function assertSameVerdict(
  answer: RealApiAnswer,
  kind: KindName,
  breaks: string | undefined,
  accepted: number,
): void {
  if (breaks === undefined) {
    assert.equal(answer.status, accepted, messageOf(answer));
  } else {
    assert.equal(answer.status, 422, messageOf(answer));
    assertRuleMessage(answer, messageIn(kind, breaks));
  }
}

describe('the webhook gives the expected verdict for each request', () => {
  let known = '';
  for (const each of NAMED_CASES) {
    it(each.title, async () => {
      const { limits: data } = each.request;
      if (JSON.stringify(data) !== known) {
        const object = { metadata: { name: `${NAME}-limits` }, data };
        const put = await api.send('PUT', `${LIMITS}/${NAME}-limits`, object);
        const made = put.status === 404 ? await api.send('POST', LIMITS, object) : put;
        assert.ok(made.status < 300, messageOf(made));
        known = JSON.stringify(data);
      }
      await assertVerdict(api, each);
    });
  }
});

describe('a rejection', () => {
  it('includes the field path, so that kubectl can print it', async () => {
    const answer = await create(api, anObject('EtcdCluster', EVEN), '?dryRun=All');
    const causes = valueAt(answer.body, 'details.causes');
    const message = messageIn('EtcdCluster', 'odd-size');
    assert.deepEqual(causes, [{ reason: 'FieldValueInvalid', field: 'spec.size', message }]);
  });
});

describe('the webhook', () => {
  it('is registered with a CA whose key stays in the operator’s namespace', async () => {
    const bundle = valueAt((await api.send('GET', CONFIGURATION)).body, 'webhooks.0.clientConfig.caBundle');
    const data = Object((await api.send('GET', SECRET)).body)['data'];
    assert.equal(bundle, data['ca.crt']);
    assert.deepEqual(Object.keys(data).toSorted(), ['ca.crt', 'ca.key']);
  });

  it('blocks no request while no operator runs, and reuses its CA after a restart', async () => {
    const before = (await api.send('GET', SECRET)).body;
    await current.stop();
    await untilEvenSizeReturns(201);
    current = await startWebhook();
    await untilEvenSizeReturns(422);
    assert.deepEqual((await api.send('GET', SECRET)).body, before);
  });

  it('logs no warning', () => {
    assert.deepEqual(
      log.lines.filter(({ level }) => level === 'warn'),
      [],
    );
  });
});
