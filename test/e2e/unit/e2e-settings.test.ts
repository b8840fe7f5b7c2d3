import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { type E2eSettings, readSettings } from '../../../scripts/e2e/e2e-settings.ts';

/** Any existing file is accepted as a kubeconfig. */
const KUBECONFIG = import.meta.filename;
const MINIMAL = { KUBECONFIG, QUORATE_E2E_LOAD_IMAGE: 'load' };

describe('settings of an end-to-end run', () => {
  it('need a kubeconfig and a command that loads images', () => {
    const settings = validSettings(MINIMAL);
    assert.deepEqual(settings.loadImage, ['load']);
    assert.equal(settings.kubectl, 'kubectl');
    assert.equal(settings.operator, 'in-cluster');
    assert.equal(settings.nodectl, undefined);
    assert.equal(settings.keep, false);
    assert.equal(settings.security, 'plain');
  });

  it('report all problems at once', () => {
    const problems = problemsOf({
      QUORATE_E2E_OPERATOR: 'elsewhere',
      QUORATE_E2E_ARTEFACTS: 'here',
      QUORATE_E2E_AUDIT_LOG: 'there',
      QUORATE_E2E_FILES_AT_ONCE: 'many',
      QUORATE_E2E_SECURITY: 'some',
    });
    assert.match(problems, /^KUBECONFIG /m);
    assert.match(problems, /^QUORATE_E2E_LOAD_IMAGE /m);
    assert.match(problems, /^QUORATE_E2E_OPERATOR .*"elsewhere".*in-cluster.*host/m);
    assert.match(problems, /^QUORATE_E2E_ARTEFACTS .*"here".*absolute/m);
    assert.match(problems, /^QUORATE_E2E_AUDIT_LOG .*"there".*absolute/m);
    assert.match(problems, /^QUORATE_E2E_FILES_AT_ONCE .*"many"/m);
    assert.match(problems, /^QUORATE_E2E_SECURITY .*"some".*plain, tls, auth/m);
  });

  it('reject a missing kubeconfig, so that the tests never run on an unintended cluster', () => {
    assert.match(
      problemsOf({ ...MINIMAL, KUBECONFIG: '/nowhere/config' }),
      /^KUBECONFIG .*\/nowhere\/config/,
    );
  });

  it('accept an image that the nodes can pull instead of the load command', () => {
    const settings = validSettings({ KUBECONFIG, QUORATE_E2E_IMAGE: 'example.com/quorate:1' });
    assert.equal(settings.image, 'example.com/quorate:1');
    assert.equal(settings.loadImage, undefined);
  });

  it('run the operator on this machine if there is no install manifest', () => {
    const settings = readSettings(MINIMAL, false);
    assert.ok(!('problems' in settings));
    assert.equal(settings.operator, 'host');
    const forced = readSettings({ ...MINIMAL, QUORATE_E2E_OPERATOR: 'in-cluster' }, false);
    assert.ok('problems' in forced);
    assert.match(forced.problems.join(), /manifests\/install\.yaml/);
  });

  it('split a command at whitespace', () => {
    assert.deepEqual(
      validSettings({ ...MINIMAL, QUORATE_E2E_NODECTL: ' nodes  {number} {action} ' }).nodectl,
      ['nodes', '{number}', '{action}'],
    );
  });
});

function validSettings(environment: Readonly<Record<string, string>>): E2eSettings {
  const settings = readSettings(environment, true);
  assert.ok(!('problems' in settings), JSON.stringify(settings));
  return settings;
}

function problemsOf(environment: Readonly<Record<string, string>>): string {
  const settings = readSettings(environment, true);
  assert.ok('problems' in settings);
  return settings.problems.join('\n');
}
