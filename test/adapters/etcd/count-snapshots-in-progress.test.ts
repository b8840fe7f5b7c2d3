import assert from 'node:assert/strict';
import { it } from 'node:test';
import { countSnapshotsInProgress } from '../../../src/adapters/etcd/count-snapshots-in-progress.ts';

const labels = 'grpc_method="Snapshot",grpc_service="etcdserverpb.Maintenance",grpc_type="server_stream"';

it('counts the snapshots in progress, to clients and to members', () => {
  const begun = `grpc_server_started_total{${labels}} 3\ngrpc_server_started_total{grpc_method="Range"} 700\n`;
  const ended = `grpc_server_handled_total{grpc_code="OK",${labels}} 1\ngrpc_server_handled_total{grpc_code="Canceled",${labels}} 1\n`;
  assert.equal(countSnapshotsInProgress(begun + ended), 1);
  assert.equal(
    countSnapshotsInProgress(`${ended}${begun}etcd_network_snapshot_send_inflights_total{To="a1"} 1\n`),
    2,
  );
  assert.equal(countSnapshotsInProgress(''), 0);
});
