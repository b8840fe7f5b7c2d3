import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { createEtcdGateway, type EtcdGateway } from '../support/etcd-gateway.ts';

const HEADER = { cluster_id: '9114844667290087631', member_id: '14016019041248915936', revision: '7' };

describe('the etcd gateway client', () => {
  it('lists members by hexadecimal IDs, confirmed by a quorum', async () => {
    const requests: unknown[] = [];
    const gateway = gatewayOf(
      {
        header: HEADER,
        members: [
          { ID: '7971143293213172641', name: 'demo-1' },
          { ID: '1', isLearner: true },
        ],
      },
      requests,
    );
    assert.deepEqual(await gateway.listMembers('demo-0'), {
      clusterId: '7e7e6eeeb0b070cf',
      members: [
        { id: '6e9f30979db563a1', name: 'demo-1', isLearner: false },
        { id: '1', name: '', isLearner: true },
      ],
    });
    assert.deepEqual(requests[0], { linearizable: true });
  });

  it('reports an empty leader ID for a member without a leader', async () => {
    const { leaderId, memberId } = await gatewayOf({ header: HEADER, version: '3.6.16' }).status('demo-0');
    assert.equal(leaderId, '');
    assert.equal(memberId, 'c282e70ed6c0b1e0');
  });

  it('reads a hash with its revision', async () => {
    const hash = await gatewayOf({ header: HEADER, hash: 5, compact_revision: '-1' }).hashKv('demo-0');
    assert.deepEqual(hash, { hash: 5, revision: '7', compactRevision: '-1' });
  });

  it('throws an error with the status and body of a failed response', async () => {
    const gateway = createEtcdGateway(async () => ({ kind: 'answered', status: 503, body: 'no endpoints' }));
    await assert.rejects(gateway.status('demo-0'), /etcd of demo-0 did not answer .*503 no endpoints/);
  });
});

function gatewayOf(body: unknown, requests: unknown[] = []): EtcdGateway {
  return createEtcdGateway(async (_pod, _path, json) => {
    requests.push(json);
    return { kind: 'answered', status: 200, body: JSON.stringify(body) };
  });
}
