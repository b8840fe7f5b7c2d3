import { describe } from 'node:test';
import { itIsAStore } from '../../adapters/storage/store-contract.ts';
import { aMemoryStore } from './memory-store.ts';

describe('an in-memory store', () => itIsAStore(async () => aMemoryStore()));
