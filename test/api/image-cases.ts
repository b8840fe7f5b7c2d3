import type { EtcdClusterSpec } from '../../src/api/types/etcd-cluster.ts';
import { casesOf, type RuleCase } from './rule-case.ts';

const digest = `sha256:${'0123456789abcdef'.repeat(4)}`;

export const IMAGE_CASES: readonly RuleCase<EtcdClusterSpec>[] = [
  ...casesOf<EtcdClusterSpec>('repository-without-tag', {
    invalid: [{ repository: 'quay.io/coreos/etcd:v3.5.21' }, { repository: 'etcd@sha256:abc' }],
    valid: [
      { repository: 'gcr.io/etcd-development/etcd' },
      { repository: 'localhost:5000/etcd' },
      { repository: 'etcd' },
    ],
  }),
  ...casesOf<EtcdClusterSpec>('image-is-a-reference', {
    invalid: [
      { image: 'Registry.example/Etcd:3' },
      { image: 'https://registry.example/etcd' },
      { image: 'registry.example/etcd: 3' },
      { image: 'registry.example/etcd@sha256:abc' },
      { image: 'registry.example/etcd:' },
    ],
    valid: [
      { image: 'etcd' },
      { image: 'localhost:5000/etcd:latest' },
      { image: `registry.example:5000/team_a/mirror--of/etcd@${digest}` },
      { image: `[2001:db8::5]:5000/etcd:ours_1@${digest}` },
      { image: 'Registry.Example/etcd' },
    ],
  }),
  ...casesOf<EtcdClusterSpec>('image-or-repository', {
    invalid: [{ image: 'localhost:5000/etcd', repository: 'localhost:5000/etcd' }],
    valid: [{ image: 'localhost:5000/etcd', repository: 'quay.io/coreos/etcd' }],
  }),
  ...casesOf<EtcdClusterSpec>('image-of-the-version', {
    invalid: [
      { image: 'registry.example/etcd:v3.5.21' },
      { image: 'registry.example/etcd:3.5.21-debian-12-r3', version: '3.5.22' },
      { image: `registry.example/etcd:v3.5.2@${digest}`, version: 'v3.5.21' },
    ],
    valid: [
      { image: 'registry.example/etcd:v3.5.21', version: '3.5.21' },
      { image: 'registry.example/etcd:3.6.16-r2' },
      { image: 'registry.example:3555/etcd:2026-10-01', version: '3.7.0' },
    ],
  }),
];
