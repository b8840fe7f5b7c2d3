/**
 * Fails if the operator, the agents or a Job have an RBAC permission that no e2e test used. No single test group uses
 * all permissions, so this script reads the audit logs from the last run of each e2e group.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { GATE, SHARDS } from '../test/test-groups.ts';
import { checkAuditLog } from './e2e/check-permissions.ts';
import { MANIFEST } from './e2e/install-operator.ts';
import { withImage } from './e2e/operator-manifest.ts';
import { AUDIT_COPY, resultsDirectoryOf } from './test-groups/results-directory.ts';
import { needsCluster } from './test-groups/test-group.ts';

const logs = [...GATE, ...SHARDS]
  .filter(({ steps }) => steps.some(needsCluster))
  .map(({ name }) => ({ name, path: join(resultsDirectoryOf(name), AUDIT_COPY) }));
const missing = logs.filter(({ path }) => !existsSync(path)).map(({ name }) => name);
if (missing.length > 0) {
  process.stderr.write(
    `Cannot check for unused permissions: some e2e groups have left no audit log. Run make test-shard NAME='${missing.join(' ')}' first.\n`,
  );
  process.exit(2);
}
const { deployment } = withImage(readFileSync(MANIFEST, 'utf8'), 'unused');
const texts = logs.map(({ path }) => readFileSync(path, 'utf8'));
const { summary, problems } = checkAuditLog(texts, deployment, true);
process.stdout.write(`${[...summary, ...problems.map((problem) => `FAILED ${problem}`)].join('\n')}\n`);
process.exitCode = problems.length === 0 ? 0 : 1;
