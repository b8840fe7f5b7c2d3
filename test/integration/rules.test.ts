/**
 * Checks that CEL on a real API server and the TypeScript predicates give the same verdict for every case of every
 * rule.
 */

import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { BACKUP_RULES, BACKUP_TRANSITIONS } from '../../src/api/validation/backup-rules.ts';
import { CLUSTER_RULES, CLUSTER_TRANSITIONS } from '../../src/api/validation/cluster-rules.ts';
import { RESTORE_RULES, RESTORE_TRANSITIONS } from '../../src/api/validation/restore-rules.ts';
import { findViolatedRule, type Rule, type Transition } from '../../src/api/validation/rule-definition.ts';
import { backupCronJob } from '../../src/resources/backup/backup-job.ts';
import { BACKUP_CASES, BACKUP_CHANGES } from '../api/backup-cases.ts';
import { CLUSTER_CASES, CLUSTER_CHANGES } from '../api/cluster-cases.ts';
import { CRON_LINES } from '../api/cron-cases.ts';
import { RESTORE_CASES, RESTORE_CHANGES } from '../api/restore-cases.ts';
import { NAMESPACE, type RuleCase, statusFor, type TransitionCase } from '../api/rule-case.ts';
import { aResolvedBackup } from '../resources/backup/resolved-backup-fixture.ts';
import { type RealApiAnswer, valueAt } from '../support/real-api-server-client.ts';
import {
  type ServerWithKinds,
  START_TIMEOUT_MS,
  startServerWithKinds,
} from '../support/real-api-server-kinds.ts';
import { anObject, create, messageOf, pathOf } from './custom-resources.ts';

let server: ServerWithKinds;
before(
  async () => {
    server = await startServerWithKinds([NAMESPACE]);
  },
  { timeout: START_TIMEOUT_MS },
);
after(() => server[Symbol.asyncDispose]());

describeSameVerdicts('EtcdCluster', CLUSTER_RULES, CLUSTER_CASES, CLUSTER_TRANSITIONS, CLUSTER_CHANGES);
describeSameVerdicts('EtcdBackup', BACKUP_RULES, BACKUP_CASES, BACKUP_TRANSITIONS, BACKUP_CHANGES);
describeSameVerdicts('EtcdRestore', RESTORE_RULES, RESTORE_CASES, RESTORE_TRANSITIONS, RESTORE_CHANGES);

function describeSameVerdicts<Spec>(
  kind: string,
  rules: readonly Rule<Spec>[],
  cases: readonly RuleCase<Spec>[],
  transitions: readonly Transition<Spec>[],
  changes: readonly TransitionCase<Spec>[],
): void {
  describe(`the rules of an ${kind} give the same verdict in CEL and in TypeScript`, () => {
    for (const { title, object } of cases) {
      it(title, async () => {
        const answer = await create(server.client, anObject(kind, object), '?dryRun=All');
        assertSameVerdict(answer, findViolatedRule(rules, object)?.message, 201);
      });
    }
    for (const { title, before: old, next } of changes) {
      it(title, async () => {
        const made = await create(server.client, anObject(kind, old));
        assert.equal(made.status, 201, messageOf(made));
        // Mark the object as reconciled and formed, so that rules for new objects do not apply.
        const seen = await server.client.send('PUT', `${pathOf(made.body)}/status`, {
          ...Object(made.body),
          status: { observedGeneration: 1, ...statusFor(old) },
        });
        assert.equal(seen.status, 200, messageOf(seen));
        const metadata = valueAt(seen.body, 'metadata');
        const answer = await server.client.send('PUT', `${pathOf(made.body)}?dryRun=All`, {
          ...anObject(kind, next),
          metadata,
        });
        await server.client.send('DELETE', pathOf(made.body));
        assertSameVerdict(answer, transitions.find((each) => !each.isSatisfied(next, old))?.message, 200);
      });
    }
  });
}

it('Kubernetes accepts the CronJob of every cron line that the rules accept', async () => {
  for (const [typed] of CRON_LINES) {
    const { metadata, ...cronJob } = backupCronJob(aResolvedBackup(), typed);
    const path = `/apis/batch/v1/namespaces/${NAMESPACE}/cronjobs?dryRun=All`;
    const answer = await server.client.send('POST', path, { ...cronJob, metadata: { name: metadata.name } });
    assert.equal(answer.status, 201, `${typed}: ${messageOf(answer)}`);
  }
});

describe('the storage of a cluster', () => {
  const misspelled = anObject('EtcdCluster', {
    metadata: { name: 'typo', namespace: NAMESPACE },
    spec: { size: 3, storage: { size: '20Gi', storageClassName: 'standrad' } },
  });
  const corrected = { spec: { storage: { size: '2Gi', storageClassName: 'standard' } } };

  for (const [title, status, accepted] of [
    ['can be corrected before the cluster is formed', { phase: 'Creating', generation: 1 }, 200],
    ['cannot be changed once the cluster has data', { clusterID: 'c1', generation: 1 }, 422],
    ['cannot be changed while that data is being replaced', { generation: 2 }, 422],
  ] as const) {
    it(title, async () => {
      const made = await create(server.client, misspelled);
      const object = { ...Object(made.body), status };
      const seen = await server.client.send('PUT', `${pathOf(made.body)}/status`, object);
      assert.equal(seen.status, 200, messageOf(seen));
      const contentType = 'application/merge-patch+json';
      const answer = await server.client.send('PATCH', pathOf(made.body), corrected, { contentType });
      assert.equal(answer.status, accepted, messageOf(answer));
      await server.client.send('DELETE', pathOf(made.body));
    });
  }
});

function assertSameVerdict(answer: RealApiAnswer, rejection: string | undefined, accepted: number): void {
  if (rejection === undefined) {
    assert.equal(answer.status, accepted, messageOf(answer));
    return;
  }
  assert.equal(answer.status, 422);
  const causes = valueAt(answer.body, 'details.causes');
  assert.ok(Array.isArray(causes));
  const messages = causes.map((cause) =>
    String(valueAt(cause, 'message'))
      .replace(/^Invalid value: "\w+": /, '')
      // The API server knows the time zones, and names an unknown one before the message of the rule.
      .replace(/^unknown time zone \S+ evaluating rule: /, ''),
  );
  assert.deepEqual(messages, [rejection]);
}
