import { describe } from 'node:test';
import { itIsAStore } from '../../adapters/storage/store-contract.ts';
import { aMemoryStore } from './memory-store.ts';

describe('a store in memory', () => itIsAStore(async () => aMemoryStore()));
