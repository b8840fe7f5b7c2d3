/** fast-check with the fixed seed. By default, fast-check takes its seed from the clock. */
import fc from 'fast-check';
import { TEST_SEED } from './test-seed.ts';

fc.configureGlobal({ seed: TEST_SEED });

export default fc;
