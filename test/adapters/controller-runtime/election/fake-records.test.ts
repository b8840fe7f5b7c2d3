import { describe } from 'node:test';
import { fakeRecords } from './fake-records.ts';
import { itMeetsRecordContract } from './record-client-contract.ts';

describe('the fake records', () => {
  itMeetsRecordContract(async () => ({ records: fakeRecords(), namespace: 'ns' }));
});
