/** Backups and restores against a real S3 server that drops connections, returns errors or does not respond. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { S3Client } from '@aws-sdk/client-s3';
import type { BackupStoreClient } from '../../src/adapters/backup-store/backup-store.ts';
import { createS3Store, listMultipartUploads } from '../../src/adapters/backup-store/s3-store.ts';
import { StoreError, type StoreErrorCode } from '../../src/adapters/backup-store/store-error.ts';
import type { S3Settings } from '../../src/adapters/backup-store/store-settings.ts';
import { isBackupObject } from '../../src/backup-catalog/list-histories.ts';
import { createPrng, type Prng } from '../simulation/prng.ts';
import type { Fault, SeenRequest } from '../support/faulty-http-proxy.ts';
import { TEST_SEED } from '../support/test-seed.ts';
import {
  type FaultyStoreFixture,
  FIXTURE_DATA_BYTES,
  startFaultyStoreFixture,
} from './faulty-store-fixture.ts';

const SEED = Number(process.env['QUORATE_FAULT_SEED'] ?? TEST_SEED);
const SIGNAL = AbortSignal.timeout(240_000);
const CUTS = 8;
/** For a backup of two parts: four requests to upload, one to read it back, and two for the manifest. */
const REQUESTS_OF_A_BACKUP = 7;
/** One request each for the listing, the manifest and the snapshot. */
const REQUESTS_OF_A_RESTORE = 3;
const REQUESTS_OF = { backUp: REQUESTS_OF_A_BACKUP, restore: REQUESTS_OF_A_RESTORE };
/** A short idle timeout, for the tests in which the store does not respond. */
const IDLE_MS_MAX = 1_000;

type Work = 'backUp' | 'restore';

type FaultOf = (label: SeenRequest) => Fault;

const NONE: Fault = { kind: 'none' };

const PERMANENT_FAULTS: readonly (readonly [what: string, fault: Fault, code: StoreErrorCode])[] = [
  ['answers 403', anAnswer(403, errorXml('AccessDenied')), 'STORE_FORBIDDEN'],
  ['answers 500', anAnswer(500, errorXml('InternalError')), 'STORE_BUSY'],
  ['answers 503 SlowDown', anAnswer(503, errorXml('SlowDown')), 'STORE_BUSY'],
  ['has a proxy that returns 502 in plain text', anAnswer(502, 'Bad Gateway'), 'STORE_BUSY'],
  ['never responds', { kind: 'silence' }, 'STORE_UNREACHABLE'],
  ['breaks every connection', { kind: 'cut-answer', afterBytes: 0 }, 'STORE_UNREACHABLE'],
  ['sends only the start of each response', { kind: 'stuck-answer', afterBytes: 10 }, 'STORE_UNREACHABLE'],
];
/** When the faults begin: immediately, during the upload, before the manifest is written, and at the download. */
const FROM: readonly (readonly [what: Work, number: number])[] = [
  ['backUp', 0],
  ['backUp', 2],
  ['backUp', REQUESTS_OF_A_BACKUP - 2],
  ['restore', REQUESTS_OF_A_RESTORE - 1],
];

test('with a failing store', { concurrency: true }, async (t) => {
  const fixture = await startFaultyStoreFixture(t);
  const cutOnce = [
    t.test('a backup succeeds if any one response is lost', async () => {
      for (let number = 0; number < REQUESTS_OF_A_BACKUP; number++) {
        const lost = fromRequest(number, { kind: 'cut-answer', afterBytes: 0 }, 1);
        assert.equal(await runWithFaults(fixture, 'backUp', lost.faultOf), undefined, `request ${number}`);
        assert.equal(lost.isMet(), true);
      }
    }),
    t.test('backups and restores succeed if a connection breaks at any point', async () => {
      for (let cut = 0; cut < CUTS; cut++) {
        const random = createPrng(SEED * 1_000 + cut);
        const what = random.pick(['backUp', 'restore'] as const);
        const fault = aCut(random);
        const number = random.below(REQUESTS_OF[what]);
        const label = `seed ${SEED}, ${what}, request ${number}, ${JSON.stringify(fault)}`;
        assert.equal(
          await runWithFaults(fixture, what, fromRequest(number, fault, 1).faultOf),
          undefined,
          label,
        );
      }
    }),
  ];
  const permanent = PERMANENT_FAULTS.map(([what, fault, code]) =>
    t.test(`that ${what}, backups and restores fail with ${code} and leave no partial backup`, async () => {
      const trials = FROM.map(async ([work, number]) => {
        const failure = await runWithFaults(
          fixture,
          work,
          fromRequest(number, fault).faultOf,
          idleMsMaxFor(fault),
        );
        assertStoreError(failure, code, `${work} from request ${number}`);
      });
      await Promise.all(trials);
    }),
  );
  await Promise.all([...cutOnce, ...permanent]);
});

/** Runs a backup or restore with these faults, checks what it leaves behind, and returns its error, if any. */
async function runWithFaults(
  fixture: FaultyStoreFixture,
  what: Work,
  faultOf: FaultOf,
  idleMsMax?: number,
): Promise<unknown> {
  const place = fixture.openPlace();
  const direct = createS3Store(place.direct);
  const faulty = createS3Store(place.faulty, idleMsMax);
  if (what === 'restore') {
    await place.backUp(direct);
  }
  place.injectFaults(faultOf);
  const failure = await place[what](faulty).then(
    () => undefined,
    (error: unknown) => error,
  );
  await faulty.close();
  if (what === 'restore') {
    assert.equal(place.isDataThere(), failure === undefined);
  }
  // Even if the backup reported a failure, a backup that has a manifest must be restorable.
  if (failure === undefined || (await manifestsIn(direct)) > 0) {
    await place.restore(direct);
  }
  // The server may still be processing a request that the client has abandoned.
  do {
    await direct.removeIncompleteWrites({ prefix: '', isOwn: isBackupObject, olderThanMs: 0 }, SIGNAL);
  } while ((await uploadsIn(place.direct)) > 0);
  await direct.close();
  return failure;
}

function idleMsMaxFor({ kind }: Fault): number | undefined {
  return kind === 'silence' || kind === 'stuck-answer' ? IDLE_MS_MAX : undefined;
}

function assertStoreError(failure: unknown, code: StoreErrorCode, label: string): void {
  assert.ok(failure instanceof StoreError, `${label}: ${failure instanceof Error ? failure.stack : failure}`);
  assert.equal(failure.code, code, `${label}: ${failure.message}`);
}

/** Lets `number` requests pass, and applies `fault` to the next `times` requests. */
function fromRequest(number: number, fault: Fault, times = Number.POSITIVE_INFINITY) {
  let count = 0;
  return {
    faultOf: () => {
      count += 1;
      return count > number && count <= number + times ? fault : NONE;
    },
    isMet: () => count > number,
  };
}

function aCut(random: Prng): Fault {
  const afterBytes = random.below(FIXTURE_DATA_BYTES / 2);
  return { kind: random.pick(['cut-request', 'cut-answer'] as const), afterBytes };
}

function anAnswer(status: number, body: string): Fault {
  return { kind: 'answer', status, body };
}

function errorXml(code: string): string {
  return `<?xml version="1.0" encoding="UTF-8"?><Error><Code>${code}</Code><Message>No.</Message></Error>`;
}

async function manifestsIn(store: BackupStoreClient): Promise<number> {
  const objects = await Array.fromAsync(store.list('', SIGNAL));
  return objects.filter(({ name }) => name.endsWith('.json')).length;
}

/** Counts incomplete multipart uploads, which cost money but do not appear in an object listing. */
async function uploadsIn({ bucket, path, endpoint = '', credentials }: S3Settings): Promise<number> {
  assert.ok(credentials !== undefined);
  const client = new S3Client({ region: 'us-east-1', endpoint, credentials, forcePathStyle: true });
  const uploads = await Array.fromAsync(listMultipartUploads(client, bucket, path, SIGNAL));
  client.destroy();
  return uploads.length;
}
