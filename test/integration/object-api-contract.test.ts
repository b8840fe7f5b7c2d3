import { describe } from 'node:test';
import { itStoresObjects } from '../adapters/kube/object-api-contract.ts';
import { setUpRealServer } from './kube-client-fixture.ts';

const real = setUpRealServer();

describe('the real API server', () => {
  itStoresObjects(async (t) => ({ api: await real.api(t), namespace: await real.namespace(t) }));
});
