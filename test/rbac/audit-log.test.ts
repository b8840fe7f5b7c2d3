import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { callsInAuditLog } from '../../scripts/rbac/audit-log.ts';
import { anAuditedCall } from './audited-call-fixture.ts';

/** Returns an audit event as kube-apiserver 1.34 writes it, without the fields that the parser ignores. */
function anEvent(fields: object = {}): string {
  return JSON.stringify({
    kind: 'Event',
    apiVersion: 'audit.k8s.io/v1',
    level: 'Metadata',
    stage: 'ResponseComplete',
    requestURI: '/api/v1/pods?limit=500',
    verb: 'list',
    user: { username: 'system:serviceaccount:quorate-system:quorate-operator' },
    objectRef: { resource: 'pods', apiVersion: 'v1' },
    responseStatus: { code: 200 },
    annotations: { 'authorization.k8s.io/decision': 'allow', 'authorization.k8s.io/reason': 'RBAC: …' },
    ...fields,
  });
}

const denied = { 'authorization.k8s.io/decision': 'forbid', 'authorization.k8s.io/reason': '' };
const status = {
  apiGroup: 'etcd.etcd.io',
  resource: 'etcdclusters',
  subresource: 'status',
  namespace: 'a',
  name: 'demo',
};

describe('an audit log', () => {
  it('gives the account, verb and object of each call, and whether the call was allowed', () => {
    const log = `${anEvent()}\n${anEvent({ verb: 'patch', objectRef: status, annotations: denied, responseStatus: { code: 403 } })}\n`;
    assert.deepEqual(callsInAuditLog(log), [
      anAuditedCall(),
      anAuditedCall({
        group: 'etcd.etcd.io',
        resource: 'etcdclusters/status',
        verb: 'patch',
        namespace: 'a',
        name: 'demo',
        isAllowed: false,
      }),
    ]);
  });

  it('counts a call that a quota rejected as allowed by RBAC', () => {
    const [call] = callsInAuditLog(`${anEvent({ responseStatus: { code: 403 } })}\n`);
    assert.equal(call?.isAllowed, true);
  });

  it('counts an apply that created an object as both patch and create', () => {
    const objectRef = { apiGroup: 'apps', resource: 'statefulsets', namespace: 'a', name: 'demo' };
    const calls = callsInAuditLog(
      `${anEvent({ verb: 'patch', objectRef, responseStatus: { code: 201 } })}\n`,
    );
    assert.deepEqual(
      calls.map(({ verb, name }) => [verb, name]),
      [
        ['patch', 'demo'],
        ['create', undefined],
      ],
    );
  });

  it('omits non-resource requests and an incomplete last line', () => {
    const { objectRef: _, ...version } = JSON.parse(anEvent({ requestURI: '/version' }));
    assert.deepEqual(callsInAuditLog(`${JSON.stringify(version)}\n${anEvent().slice(0, 40)}`), []);
    assert.deepEqual(callsInAuditLog(''), []);
  });

  it('is rejected if it contains anything other than audit events', () => {
    assert.throws(() => callsInAuditLog('{"kind":"Pod"}\n'));
    assert.throws(() => callsInAuditLog('nothing\n'));
  });
});
