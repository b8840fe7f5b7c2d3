import { describe } from 'node:test';
import { itStoresObjects } from '../adapters/kube/object-api-contract.ts';
import { aRealServer } from './kube-client-kit.ts';

const real = aRealServer();

describe('the real API server', () => {
  itStoresObjects(async (t) => ({ api: await real.api(t), namespace: await real.namespace(t) }));
});
