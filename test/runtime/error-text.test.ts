import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { errorCode, errorText } from '../../src/runtime/error-text.ts';

function withCode(message: string, code: string, cause?: unknown): Error {
  return Object.assign(new Error(message, { cause }), { code });
}

describe('the text of an error', () => {
  it('is the message, plus the code if the message does not contain it', () => {
    assert.equal(errorText(new Error('out of order')), 'out of order');
    assert.equal(errorText(withCode('connect ECONNREFUSED', 'ECONNREFUSED')), 'connect ECONNREFUSED');
    assert.equal(errorText(withCode('fetch failed', 'ECONNRESET')), 'fetch failed (ECONNRESET)');
  });

  it('includes a code that a library nested in the cause', () => {
    const hidden = new Error('fetch failed', {
      cause: new Error('socket', { cause: withCode('x', 'EPIPE') }),
    });
    assert.equal(errorText(hidden), 'fetch failed (EPIPE)');
    assert.equal(errorCode(withCode('outer', 'OUTER', withCode('inner', 'INNER'))), 'OUTER');
  });

  it('is the thrown value as a string if that value is not an Error', () => {
    assert.equal(errorText('no luck'), 'no luck');
    assert.equal(errorText(undefined), 'undefined');
    assert.equal(errorCode('no luck'), undefined);
  });

  it('handles cyclic causes and codes that are not strings', () => {
    const circle = new Error('round');
    circle.cause = circle;
    assert.equal(errorText(circle), 'round');
    assert.equal(errorText(Object.assign(new Error('number'), { code: 7 })), 'number');
  });
});
