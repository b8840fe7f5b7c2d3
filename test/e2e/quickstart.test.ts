import { e2eTest } from './support/e2e-test.ts';
import { PLAIN_NAMESPACE, runQuickstart } from './support/quickstart-steps.ts';

e2eTest(
  'the quickstart works as written: a key survives the loss of a member and its volume',
  { minutes: 10, lenient: PLAIN_NAMESPACE },
  runQuickstart,
);
