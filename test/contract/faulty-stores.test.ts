/** Backups and restores over a real S3 server whose connections break, and that answers badly or not at all. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { S3Client } from '@aws-sdk/client-s3';
import type { BackupStore } from '../../src/adapters/storage/backup-store.ts';
import { listMultipartUploads } from '../../src/adapters/storage/multipart-uploads.ts';
import { createS3Store } from '../../src/adapters/storage/s3-store.ts';
import { StoreError, type StoreErrorCode } from '../../src/adapters/storage/store-error.ts';
import type { S3Settings } from '../../src/adapters/storage/store-settings.ts';
import { isBackupObject } from '../../src/catalog/read-catalog.ts';
import { createPrng, type Prng } from '../simulation/prng.ts';
import type { Fault, SeenRequest } from '../support/faulty-http-proxy.ts';
import { TEST_SEED } from '../support/test-seed.ts';
import { type FaultyStage, STAGE_BYTES, startFaultyStage } from './a-faulty-stage.ts';

const SEED = Number(process.env['QUORATE_FAULT_SEED'] ?? TEST_SEED);
const SIGNAL = AbortSignal.timeout(240_000);
const CUTS = 8;
/** A backup of two parts: their upload takes four, reading it back one, and the manifest two. */
const REQUESTS_OF_A_BACKUP = 7;
/** A restore: a list, the manifest and the snapshot. */
const REQUESTS_OF_A_RESTORE = 3;
const REQUESTS_OF = { backUp: REQUESTS_OF_A_BACKUP, restore: REQUESTS_OF_A_RESTORE };
/** For stores that say nothing: short enough to be waited for. */
const IDLE_MS_MAX = 1_000;

type Work = 'backUp' | 'restore';

type FaultOf = (seen: SeenRequest) => Fault;

const NONE: Fault = { kind: 'none' };

const FOR_GOOD: readonly (readonly [what: string, fault: Fault, code: StoreErrorCode])[] = [
  ['answers 403', anAnswer(403, errorXml('AccessDenied')), 'STORE_FORBIDDEN'],
  ['answers 500', anAnswer(500, errorXml('InternalError')), 'STORE_BUSY'],
  ['answers 503 SlowDown', anAnswer(503, errorXml('SlowDown')), 'STORE_BUSY'],
  ['has a proxy that answers 502 in plain text', anAnswer(502, 'Bad Gateway'), 'STORE_BUSY'],
  ['never answers', { kind: 'silence' }, 'STORE_UNREACHABLE'],
  ['breaks every connection', { kind: 'cut-answer', afterBytes: 0 }, 'STORE_UNREACHABLE'],
  ['sends the beginning of each answer', { kind: 'stuck-answer', afterBytes: 10 }, 'STORE_UNREACHABLE'],
];
/** At once; in the middle of the upload; and when the snapshot is there and its manifest is not. */
const FROM: readonly (readonly [what: Work, number: number])[] = [
  ['backUp', 0],
  ['backUp', 2],
  ['backUp', REQUESTS_OF_A_BACKUP - 2],
  ['restore', REQUESTS_OF_A_RESTORE - 1],
];

test('over a store that fails', { concurrency: true }, async (t) => {
  const stage = await startFaultyStage(t);
  const cutOnce = [
    t.test('a backup succeeds although an answer was lost, whichever that is', async () => {
      for (let number = 0; number < REQUESTS_OF_A_BACKUP; number++) {
        const lost = fromRequest(number, { kind: 'cut-answer', afterBytes: 0 }, 1);
        assert.equal(await tried(stage, 'backUp', lost.faultOf), undefined, `request ${number}`);
        assert.equal(lost.isMet(), true);
      }
    }),
    t.test('backups and restores succeed although a connection breaks, wherever that is', async () => {
      for (let cut = 0; cut < CUTS; cut++) {
        const random = createPrng(SEED * 1_000 + cut);
        const what = random.pick(['backUp', 'restore'] as const);
        const fault = aCut(random);
        const number = random.below(REQUESTS_OF[what]);
        const seen = `seed ${SEED}, ${what}, request ${number}, ${JSON.stringify(fault)}`;
        assert.equal(await tried(stage, what, fromRequest(number, fault, 1).faultOf), undefined, seen);
      }
    }),
  ];
  const forGood = FOR_GOOD.map(([what, fault, code]) =>
    t.test(`that ${what}, they end with ${code} and leave no half of a backup`, async () => {
      const trials = FROM.map(async ([work, number]) => {
        const failure = await tried(stage, work, fromRequest(number, fault).faultOf, idleMsMaxFor(fault));
        assertTold(failure, code, `${work} from request ${number}`);
      });
      await Promise.all(trials);
    }),
  );
  await Promise.all([...cutOnce, ...forGood]);
});

/** How a backup or a restore fails, if it does, whose requests meet these faults. What is left of it is checked. */
async function tried(stage: FaultyStage, what: Work, faultOf: FaultOf, idleMsMax?: number): Promise<unknown> {
  const place = stage.openPlace();
  const straight = createS3Store(place.straight);
  const faulty = createS3Store(place.faulty, idleMsMax);
  if (what === 'restore') {
    await place.backUp(straight);
  }
  place.meet(faultOf);
  const failure = await place[what](faulty).then(
    () => undefined,
    (error: unknown) => error,
  );
  await faulty.close();
  if (what === 'restore') {
    assert.equal(place.isDataThere(), failure === undefined);
  }
  // Nobody may have heard that it was complete, but what is called a backup is one.
  if (failure === undefined || (await manifestsIn(straight)) > 0) {
    await place.restore(straight);
  }
  // The server may still be at work on a request that nobody awaits any more.
  do {
    await straight.removeIncompleteWrites({ prefix: '', isOwn: isBackupObject, olderThanMs: 0 }, SIGNAL);
  } while ((await uploadsIn(place.straight)) > 0);
  await straight.close();
  return failure;
}

function idleMsMaxFor({ kind }: Fault): number | undefined {
  return kind === 'silence' || kind === 'stuck-answer' ? IDLE_MS_MAX : undefined;
}

function assertTold(failure: unknown, code: StoreErrorCode, seen: string): void {
  assert.ok(failure instanceof StoreError, `${seen}: ${failure instanceof Error ? failure.stack : failure}`);
  assert.equal(failure.code, code, `${seen}: ${failure.message}`);
}

/** Lets `number` requests pass; the next ones, so many of them, meet `fault`. */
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
  const afterBytes = random.below(STAGE_BYTES / 2);
  return { kind: random.pick(['cut-request', 'cut-answer'] as const), afterBytes };
}

function anAnswer(status: number, body: string): Fault {
  return { kind: 'answer', status, body };
}

function errorXml(code: string): string {
  return `<?xml version="1.0" encoding="UTF-8"?><Error><Code>${code}</Code><Message>No.</Message></Error>`;
}

async function manifestsIn(store: BackupStore): Promise<number> {
  const objects = await Array.fromAsync(store.list('', SIGNAL));
  return objects.filter(({ name }) => name.endsWith('.json')).length;
}

/** Parts that no list shows, and that cost money. */
async function uploadsIn({ bucket, path, endpoint = '', credentials }: S3Settings): Promise<number> {
  assert.ok(credentials !== undefined);
  const client = new S3Client({ region: 'us-east-1', endpoint, credentials, forcePathStyle: true });
  const uploads = await Array.fromAsync(listMultipartUploads(client, bucket, path, SIGNAL));
  client.destroy();
  return uploads.length;
}
