import type { HttpClient } from '../../runtime/http-client.ts';
import { responseOf, type Send } from './api-transport.ts';

export const REFUSING_CONNECTIONS = 'the API server is refusing connections';

/** Sends the agent's requests with `node:http`, because undici needs too much memory (ADR 0007). */
export function nodeHttpSender(http: HttpClient, server: string): Send {
  return async ({ path, tls: { ca }, ...request }, signal) => {
    const url = `${server}${path}`;
    const answer = await http.send({ ...request, url, ...(ca === undefined ? {} : { ca }) }, signal);
    return answer.kind === 'answered'
      ? responseOf(answer.status, answer.header('retry-after'), answer.body)
      : { kind: 'unknown', why: answer.kind === 'refused' ? REFUSING_CONNECTIONS : answer.why };
  };
}
