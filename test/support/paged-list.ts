import type { ObjectReader } from '../../src/adapters/kube/object-client-interface.ts';
import type { AnyModel } from './any-object.ts';

/** Returns a `list` that serves `items` in pages. The first page is empty, which the Kubernetes API permits. */
export function pagedList(items: readonly object[]): ObjectReader['list'] {
  return async (_type, { limit, continueToken }) => {
    const [from, to] =
      continueToken === undefined ? [0, 0] : [Number(continueToken), Number(continueToken) + limit];
    const page = { items: items.slice(from, to) as AnyModel[], resourceVersion: '1' };
    return { kind: 'done', value: { ...page, continueToken: to < items.length ? String(to) : undefined } };
  };
}
