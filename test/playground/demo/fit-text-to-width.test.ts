import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fit, fitRight, type Line, paintLine, widthOf } from '../../../src/playground/demo/dashboard.ts';
import { ansiPaint, noPaint, paintFor } from '../../../src/runtime/terminal/text-colors.ts';
import fc from '../../support/fast-check.ts';

test('fits text by padding it or truncating it with an ellipsis', () => {
  assert.equal(fit('abc', 5), 'abc  ');
  assert.equal(fitRight('abc', 5), '  abc');
  assert.equal(fit('abcdef', 5), 'abcd…');
  assert.equal(fitRight('abcdef', 1), '…');
  assert.equal(fit('abc', 0), '');
});

test('never renders a line wider than the available width', () => {
  const span = fc.record({ text: fc.string({ maxLength: 12 }) });
  fc.assert(
    fc.property(fc.array(span, { maxLength: 6 }), fc.nat({ max: 30 }), (line: Line, width) => {
      const painted = paintLine(line, width, noPaint);
      assert.equal(painted.length, Math.min(width, painted.length));
      if (widthOf(line) <= width) {
        assert.equal(painted, line.map((each) => each.text).join(''));
      }
    }),
  );
});

test('styles only the spans that are visible', () => {
  const line: Line = [{ text: 'ok', style: 'good' }, { text: ' rest' }, { text: ' more', style: 'bad' }];
  assert.equal(paintLine(line, 7, ansiPaint), '\u001b[32mok\u001b[0m rest');
});

test('uses colors only on a terminal, and only if the environment allows them', () => {
  const terminal = { isTTY: true };
  assert.equal(paintFor(terminal, {}), ansiPaint);
  assert.equal(paintFor(terminal, { NO_COLOR: '' }), ansiPaint);
  assert.equal(paintFor(terminal, { NO_COLOR: '1' }), noPaint);
  assert.equal(paintFor(terminal, { TERM: 'dumb' }), noPaint);
  assert.equal(paintFor({}, {}), noPaint);
});
