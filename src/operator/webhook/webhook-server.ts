import type { IncomingMessage } from 'node:http';
import type { Server } from 'node:https';
import { type Page, plain } from '../../adapters/controller-runtime/pages/page-server.ts';
import { createOpenSecureServer } from '../../runtime/bounded-server.ts';
import { errorText } from '../../runtime/error-text.ts';
import { readUpTo } from '../../runtime/http-answer.ts';
import { type ListenAddress, listenAt } from '../../runtime/listen-address.ts';
import { REVIEW_PATH } from './webhook-configuration.ts';

/** Answers the body of a review. */
export type AnswerReview = (body: string, signal: AbortSignal) => Promise<Page>;

/** The API server keeps one or two connections, and opens more under load. */
const ROOM = { connections: 64 } as const;
/** A review contains an object twice, before and after the change; ours have a few KiB. */
const REVIEW_BYTES_MAX = 1024 * 1024;
/** Less than the API server waits, so that it logs the reason. */
const ANSWER_TIMEOUT_MS = 4_000;

/**
 * Answers reviews at `address` until the server is closed; rejects if the address is in use. It accepts connections
 * only once `showTo` has given it a certificate. Any client may ask, since answers only reveal the rules.
 */
export async function openWebhookServer(address: ListenAddress, answer: AnswerReview): Promise<Server> {
  const server = createOpenSecureServer(ROOM, (request, response) => {
    void pageFor(request, answer).then(({ status, body, contentType }) => {
      // Otherwise the unread rest would be taken for the next request.
      const ending = request.complete ? {} : { connection: 'close' };
      response.writeHead(status, { 'content-type': contentType, 'cache-control': 'no-store', ...ending });
      response.end(body);
    });
  });
  await listenAt(server, address);
  return server;
}

/** Never rejects. */
async function pageFor(request: IncomingMessage, answer: AnswerReview): Promise<Page> {
  const path = URL.parse(request.url ?? '/', 'https://operator')?.pathname;
  if (path !== REVIEW_PATH) {
    return plain(404, `no such page; there is ${REVIEW_PATH}\n`);
  }
  if (request.method !== 'POST') {
    return plain(405, 'POST only\n');
  }
  try {
    const body = await readUpTo(REVIEW_BYTES_MAX, request);
    return body === undefined
      ? plain(413, `a review has at most ${REVIEW_BYTES_MAX} bytes\n`)
      : await answer(body, AbortSignal.timeout(ANSWER_TIMEOUT_MS));
  } catch (error) {
    return plain(500, `${errorText(error)}\n`);
  }
}
