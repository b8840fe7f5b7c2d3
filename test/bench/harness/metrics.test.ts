import assert from 'node:assert/strict';
import { test } from 'node:test';
import { estimateQuantile, sumMetric } from '../../../bench/harness/metrics.ts';

const EXPOSITION = `# HELP calls_total Calls made.
# TYPE calls_total counter
calls_total{method="GET",answered="yes"} 3
calls_total{method="PUT",answered="no"} 2 1700000000000
calls_total_of_others 100
memory_bytes 8.25e+07
`;

test('sums all series of a metric, with and without a timestamp', () => {
  assert.equal(sumMetric(EXPOSITION, 'calls_total'), 5);
});

test('sums only the series whose labels match', () => {
  assert.equal(sumMetric(EXPOSITION, 'calls_total', /method="PUT"/), 2);
});

test('estimates a histogram quantile by interpolating within its bucket', () => {
  const histogram = 'time_bucket{le="1"} 2\ntime_bucket{le="3"} 6\ntime_bucket{le="+Inf"} 8\n';
  assert.equal(estimateQuantile(histogram, 'time', 0.5), 2);
  assert.equal(estimateQuantile(histogram, 'time', 0.99), 3);
  assert.equal(estimateQuantile(histogram, 'other', 0.5), 0);
});

test('reads a metric without labels', () => {
  assert.equal(sumMetric(EXPOSITION, 'memory_bytes'), 82_500_000);
});

test('returns 0 for a counter that has no series yet', () => {
  assert.equal(sumMetric(EXPOSITION, 'calls'), 0);
});
