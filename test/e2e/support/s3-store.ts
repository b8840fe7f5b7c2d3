/** Runs an S3-compatible store in the helper namespace, so that it outlives the namespace of a cluster. */
import { S3_IMAGE } from '../../../scripts/e2e/load-images.ts';
import { bareContainer, barePod } from './bare-pod.ts';
import type { Testbed, TestNamespace } from './testbed.ts';

const PORT = 7070;
export const S3_CREDENTIALS = { accessKey: 'tester', secretKey: 'tester-secret' };
const BUCKET = 'backups';
const NAME = 'store';

/**
 * Starts the store and returns the `s3` field of a backup spec. The credentials Secret must exist in the namespace of
 * the backup.
 */
export async function startS3Store(testbed: Testbed): Promise<object> {
  const { backstage, kubectl } = testbed;
  const command = ['versitygw', '--port', `:${PORT}`, '--access', S3_CREDENTIALS.accessKey];
  const pod = barePod(NAME, {
    // The store returns with its data after a test has stopped its node.
    restartPolicy: 'Always',
    containers: [
      {
        ...bareContainer(NAME, S3_IMAGE, [
          ...command,
          '--secret',
          S3_CREDENTIALS.secretKey,
          'posix',
          '/data',
        ]),
        readinessProbe: { tcpSocket: { port: PORT }, periodSeconds: 1 },
        volumeMounts: [
          { name: 'data', mountPath: '/data' },
          // Each top-level directory is a bucket.
          { name: 'bucket', mountPath: `/data/${BUCKET}` },
        ],
      },
    ],
    volumes: [
      { name: 'data', emptyDir: {} },
      { name: 'bucket', emptyDir: {} },
    ],
  });
  const service = {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: NAME },
    spec: { selector: { 'quorate.test/helper': NAME }, ports: [{ port: PORT }] },
  };
  const input = JSON.stringify({ apiVersion: 'v1', kind: 'List', items: [pod, service] });
  await kubectl.must(['create', '-n', backstage, '-f', '-'], { input });
  await kubectl.must(['wait', '-n', backstage, `pod/${NAME}`, '--for=condition=Ready', '--timeout=120s'], {
    timeoutMs: 130_000,
  });
  return {
    bucket: BUCKET,
    endpoint: `http://${NAME}.${backstage}.svc.cluster.local:${PORT}`,
    forcePathStyle: true,
    credentialsSecret: { name: 's3-credentials' },
  };
}

export async function applyS3Credentials({ kubectl }: TestNamespace): Promise<void> {
  const secret = {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: 's3-credentials' },
    stringData: S3_CREDENTIALS,
  };
  await kubectl.must(['apply', '-f', '-'], { input: JSON.stringify(secret) });
}
