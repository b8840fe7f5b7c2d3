/** What the final summary reports for a test file that fails although none of its tests fail. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it } from 'node:test';

const REPORTER = join(import.meta.dirname, '..', '..', 'scripts', 'test-reporter.ts');

function reportOn(source: string): string {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'reporter-'));
  writeFileSync(join(folder.path, 'a.test.ts'), `import { it } from 'node:test';\n${source}\n`);
  const flags = ['--test', `--test-reporter=${REPORTER}`, 'a.test.ts'];
  return spawnSync(process.execPath, flags, { cwd: folder.path, env: {}, encoding: 'utf8' }).stdout;
}

describe('the summary of a test run', () => {
  it('reports an error that was thrown after its test ended', () => {
    const report = reportOn(`it('ends', () => void setTimeout(() => { throw new Error('too late'); }, 20));`);
    assert.match(report, /^Summary\b.*exit code 1.*too late/ms);
    assert.doesNotMatch(report, /✓/);
  });

  it('reports why a file could not be loaded', () => {
    assert.match(reportOn(`import './absent.ts';`), /^Summary\b.*Cannot find module.*absent\.ts/ms);
  });

  it('reports the signal that terminated a file', () => {
    assert.match(reportOn(`process.kill(process.pid, 'SIGKILL');`), /^Summary\b.*SIGKILL/ms);
  });

  it('omits the diagnostics and stderr of a passing file', () => {
    const report = reportOn(`it('talks', (t) => { t.diagnostic('aside'); console.error('aside'); });`);
    assert.match(report, /^✓ a\.test\.ts: 1 passed \(.*\)\n1 passed, 0 failed, 0 skipped\n$/);
  });
});
