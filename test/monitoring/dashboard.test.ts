/** Checks the dashboard's JSON. test/scenario/monitoring.test.ts checks its queries against a real cluster. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { renderDashboard } from '../../scripts/monitoring/dashboard.ts';
import { valueAt } from '../support/real-api-server-client.ts';

type GrafanaPanel = {
  readonly type: string;
  readonly title: string;
  readonly targets?: readonly { readonly instant?: boolean }[];
};

const PANELS: readonly GrafanaPanel[] = JSON.parse(renderDashboard()).panels;

function findPanel(title: string): GrafanaPanel {
  return PANELS.find((panel) => panel.title === title) ?? assert.fail(`no panel is titled ${title}`);
}

describe('the dashboard', () => {
  it('uses instant queries in all stat panels, so that they never show stale values', () => {
    const queries = PANELS.filter(({ type }) => type === 'stat').flatMap(({ targets = [] }) => targets);
    assert.ok(queries.length > 6);
    assert.ok(queries.every(({ instant }) => instant));
  });

  it('colors pending, firing and critical alerts differently', () => {
    assert.deepEqual(valueAt(findPanel('Alerts'), 'fieldConfig.defaults.thresholds.steps'), [
      { color: 'transparent', value: null },
      { color: 'yellow', value: 1 },
      { color: 'orange', value: 2 },
      { color: 'red', value: 3 },
    ]);
  });

  it('labels and colors each state of a member', () => {
    assert.deepEqual(valueAt(findPanel('Members'), 'fieldConfig.defaults.mappings.0.options'), {
      0: { text: 'not serving', color: 'red' },
      1: { text: 'serving', color: 'green' },
      2: { text: 'leader', color: 'blue' },
    });
  });
});
