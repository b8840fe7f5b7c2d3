/** The calls that only the source of a live migration needs. They work with etcd 3.4 and later. */
import type { Answer } from './member-api.ts';

type SourceAccess =
  | { readonly kind: 'granted'; readonly isAuthEnabled: boolean }
  | { readonly kind: 'denied' | 'unreachable'; readonly why: string };

export type SourceApi = {
  /** Checks whether the credentials have the role root, which membership changes require. */
  checkAccess(clientUrl: string, signal: AbortSignal): Promise<SourceAccess>;
  /** Makes a linearizable read, after which the member has applied everything that was committed before the call. */
  confirmQuorum(clientUrl: string, signal: AbortSignal): Promise<Answer<void>>;
  /** Counts the open connections to the local peer port, except those from the `ignored` addresses. */
  countPeerConnections(ignored: readonly string[]): Promise<number>;
};
