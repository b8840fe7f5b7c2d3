import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ETCD_CLUSTER_SCHEMA } from '../../src/api/generated/etcd-cluster-schema.ts';
import { drawCampaign, formatCampaign } from './draw-campaign.ts';
import { GENERATORS, UNDRAWN_FIELDS } from './field-generators.ts';
import { readCampaigns } from './saved-campaigns.ts';

const FIELDS = Object.keys(ETCD_CLUSTER_SCHEMA).flatMap((path) => /^spec\.(.*)/.exec(path)?.[1] ?? []);
const LISTED = [...GENERATORS.keys(), ...Object.keys(UNDRAWN_FIELDS)];

function isWithin(field: string, parent: string): boolean {
  return field === parent || field.startsWith(`${parent}.`) || field.startsWith(`${parent}[`);
}

describe('the campaign', () => {
  it('has a generator or a stated reason for every field of the CRD', () => {
    const leaves = FIELDS.filter((field) =>
      FIELDS.every((other) => other === field || !isWithin(other, field)),
    );
    assert.ok(leaves.length > 100);
    assert.deepEqual(
      leaves.filter((field) => !LISTED.some((listed) => isWithin(field, listed))),
      [],
    );
  });

  it('lists only fields that exist, each once', () => {
    assert.deepEqual(
      LISTED.filter((field, index) => !FIELDS.includes(field) || LISTED.indexOf(field) !== index),
      [],
    );
  });

  it('draws every field within a few hundred seeds', () => {
    const steps = Array.from({ length: 300 }, (_, seed) => drawCampaign(seed).steps).flat();
    const drawn = new Set(steps.flatMap((step) => (step.kind === 'edit' ? Object.keys(step.fields) : [])));
    assert.deepEqual(
      [...GENERATORS.keys()].filter((field) => !drawn.has(field)),
      [],
    );
  });

  it('has only saved clusters with a NetworkPolicy, which the test cluster needs and the simulator does not', () => {
    const blocked = readCampaigns().filter(([, { spec }]) => !spec.security?.networkPolicy);
    assert.deepEqual(
      blocked.map(([name]) => name),
      [],
    );
  });

  it('prints steps that can be replayed', () => {
    assert.deepEqual(JSON.parse(formatCampaign(drawCampaign(7))), drawCampaign(7));
  });
});
