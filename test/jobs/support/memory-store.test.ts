import { describe } from 'node:test';
import { itSatisfiesStoreContract } from '../../adapters/backup-store/store-contract.ts';
import { aMemoryStore } from './memory-store.ts';

describe('an in-memory store', () => itSatisfiesStoreContract(async () => aMemoryStore()));
