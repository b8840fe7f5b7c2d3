/** Renders the network flows for the operator's chart and for the manual. */

import { stringify } from 'yaml';
import { egressRules, ingressRules, NETWORK_FLOWS, PARTIES } from '../../src/resources/network-flows.ts';

export const NETWORK_PAGE = 'docs/how-to/network-policies.md';

/** The rule for the API server is in the template, because its ports are a value of the chart. */
export function renderOperatorFlows(): string {
  const rules = {
    metrics: ingressRules(['operator'], { monitoring: 'anywhere' }),
    webhook: ingressRules(['operator'], { api: 'anywhere' }),
    egress: egressRules('operator', { members: 'anywhere', dns: 'anywhere' }),
  };
  return `# Generated from src/resources/network-flows.ts by \`make manifests\`; do not edit.\n${stringify(rules)}`;
}

/** Returns the page with the current rows in its table of connections. */
export function withFlowTable(page: string): string {
  const rows = NETWORK_FLOWS.map(({ from, to, ports = [], purpose }) => {
    const numbers = [
      ...new Set(ports.map(({ port }) => (typeof port === 'string' ? `named \`${port}\`` : port))),
    ];
    const cells = [
      from.map((party) => PARTIES[party]).join(', '),
      PARTIES[to],
      numbers.join(', ') || 'any',
      purpose,
    ];
    return `| ${cells.join(' | ')} |\n`;
  });
  return page.replace(/(?<=^\| From \|.*\n\|-.*\n)(\|.*\n)*/m, rows.join(''));
}
