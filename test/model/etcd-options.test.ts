import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ETCD_CLUSTER_SCHEMA } from '../../src/api/generated/etcd-cluster-schema.ts';
import { extraEntryOf } from '../../src/model/etcd-extra-args.ts';
import { type EtcdOptions, OPTION_ROWS, parseEtcdOptions } from '../../src/model/etcd-options.ts';
import fc from '../support/fast-check.ts';
import { versionOf } from '../support/render-input-fixture.ts';

const V35 = versionOf('3.5.35');
const V36 = versionOf('3.6.16');

function onlyProblemOf(parsed: ReturnType<typeof parseEtcdOptions>): string {
  assert.ok('invalid' in parsed);
  assert.equal(parsed.invalid.length, 1);
  return parsed.invalid[0] ?? '';
}

describe('parseEtcdOptions', () => {
  it('accepts an empty object as the defaults', () => {
    assert.deepEqual(parseEtcdOptions({}, V36), { extraArgs: {} });
  });

  it('accepts every field', () => {
    const options: EtcdOptions = {
      quotaBackendBytes: 8_589_934_592,
      autoCompactionMode: 'periodic',
      autoCompactionRetention: '30m',
      snapshotCount: 10_000,
      heartbeatIntervalMs: 200,
      electionTimeoutMs: 2_000,
      extraArgs: { 'max-request-bytes': '3145728' },
    };
    assert.deepEqual(parseEtcdOptions(options, V36), options);
  });

  it('reports all problems at once', () => {
    const json = { quotaBackendBytes: -1, snapshotCount: 1.5, colour: 'red' };
    const parsed = parseEtcdOptions(json, V36);
    assert.deepEqual('invalid' in parsed ? parsed.invalid.map((text) => text.split(':')[0]) : parsed, [
      'quotaBackendBytes',
      'snapshotCount',
      'colour',
    ]);
  });

  for (const [what, json, expected] of [
    [
      'an election timeout below five heartbeats',
      { heartbeatIntervalMs: 300 },
      /^electionTimeoutMs: 1000 .*\b5\b.* 300\b/,
    ],
    [
      'a compaction mode that does nothing',
      { autoCompactionMode: 'revision' },
      /^autoCompactionMode: .*autoCompactionRetention/,
    ],
    [
      'a retention of the other mode',
      { autoCompactionMode: 'revision', autoCompactionRetention: '1h' },
      /^autoCompactionRetention: "1h" .*revision/,
    ],
    [
      'a name the agent owns',
      { extraArgs: { 'initial-cluster-state': 'new' } },
      /^extraArgs: initial-cluster-state cannot be set: .*agent/,
    ],
    [
      'a name that etcd would silently drop',
      { extraArgs: { 'max-request-byte': '1' } },
      /^extraArgs: max-request-byte cannot be set: .*not a supported/,
    ],
    [
      'a value of another type',
      { extraArgs: { 'max-request-bytes': '3 MiB' } },
      /^extraArgs: max-request-bytes .*"3 MiB".*integer/,
    ],
    [
      'a log level at which etcd would panic',
      { extraArgs: { 'log-level': 'verbose' } },
      /^extraArgs: log-level .*"verbose".*debug, info, warn, error, panic, fatal/,
    ],
  ] as const) {
    it(`rejects ${what}`, () => {
      assert.match(onlyProblemOf(parseEtcdOptions(json, V36)), expected);
    });
  }

  it('rejects an option that only a newer etcd supports', () => {
    const json = { extraArgs: { 'log-format': 'console' } };
    assert.match(onlyProblemOf(parseEtcdOptions(json, V35)), /^extraArgs: log-format .*etcd 3\.5\b/);
    assert.deepEqual(parseEtcdOptions(json, V36), json);
  });

  it('never throws', () => {
    fc.assert(
      fc.property(fc.jsonValue(), (json) => {
        const parsed = parseEtcdOptions(json, V36);
        assert.equal(typeof parsed, 'object');
      }),
    );
  });
});

describe('extraEntryOf', () => {
  for (const name of [
    'name',
    'data-dir',
    'wal-dir',
    'config-file',
    'listen-peer-urls',
    'listen-metrics-urls',
    'advertise-client-urls',
    'initial-advertise-peer-urls',
    'initial-cluster',
    'initial-cluster-token',
    'discovery',
    'discovery-srv',
    'force-new-cluster',
    'max-learners',
    'strict-reconfig-check',
    'pre-vote',
    'unsafe-no-fsync',
    'feature-gates',
    'experimental-initial-corrupt-check',
    'logger',
    'log-outputs',
    'cert-file',
    'key-file',
    'trusted-ca-file',
    'client-cert-auth',
    'peer-cert-file',
    'auto-tls',
    'client-transport-security',
    'experimental-corrupt-check-time',
  ]) {
    it(`reserves ${name} for the agent, and says why`, () => {
      const entry = extraEntryOf(name, 'true', 6);
      assert.ok('refused' in entry);
      assert.match(entry.refused, new RegExp(`^${name} cannot be set: .{10,}`));
      assert.doesNotMatch(entry.refused, /not a supported/);
    });
  }

  it('uses the option name of each minor version', () => {
    const value = 3_600_000_000_000;
    assert.deepEqual(extraEntryOf('corrupt-check-time', '1h', 5), {
      key: 'experimental-corrupt-check-time',
      value,
    });
    assert.deepEqual(extraEntryOf('corrupt-check-time', '1h', 6), { key: 'corrupt-check-time', value });
  });

  it('writes durations as nanoseconds', () => {
    for (const [text, nanoseconds] of [
      ['500ms', 500_000_000],
      ['1m30s', 90_000_000_000],
      ['1.5s', 1_500_000_000],
      ['7ns', 7],
    ] as const) {
      assert.deepEqual(extraEntryOf('grpc-keepalive-min-time', text, 7), {
        key: 'grpc-keepalive-min-time',
        value: nanoseconds,
      });
    }
    for (const text of ['', '5', '-5s', '5d', 's', '1e3s', '999999999h']) {
      assert.ok('refused' in extraEntryOf('grpc-keepalive-min-time', text, 7), text);
    }
  });

  it('only accepts single-line values', () => {
    fc.assert(
      fc.property(fc.string({ unit: 'binary' }), (value) => {
        const entry = extraEntryOf('cors', value, 6);
        assert.ok('refused' in entry || /^[\x20-\x7e]+$/.test(String(entry.value)));
      }),
    );
  });
});

it('has a row for each field of spec.etcd, and refuses its flag in extraArgs', () => {
  const fields = Object.keys(ETCD_CLUSTER_SCHEMA).flatMap(
    (path) => /^spec\.etcd\.(\w+)$/.exec(path)?.[1] ?? [],
  );
  assert.deepEqual([...OPTION_ROWS.map(({ field }) => field), 'extraArgs'].toSorted(), fields.toSorted());
  for (const { flag, field } of OPTION_ROWS.filter((each) => each.flag)) {
    assert.deepEqual(
      parseEtcdOptions({ extraArgs: { [`${flag}`]: '1' } }, { major: 3, minor: 6, patch: 0 }),
      {
        invalid: [`extraArgs: ${flag} cannot be set: use the field ${field} instead`],
      },
    );
  }
});
