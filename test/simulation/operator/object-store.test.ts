import { describe } from 'node:test';
import { itStoresObjects } from '../../adapters/kube/object-api-contract.ts';
import { objectApiOf } from './object-api.ts';
import { ObjectStore } from './object-store.ts';

describe('the model of the API server', () => {
  itStoresObjects(async () => ({
    api: objectApiOf(new ObjectStore(() => 0), {
      call: async (_isWrite, perform) => perform(),
      delivery: async () => undefined,
    }),
    namespace: 'sim',
  }));
});
