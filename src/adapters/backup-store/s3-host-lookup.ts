import dns from 'node:dns';
import type { LookupFunction } from 'node:net';
import { StoreError } from './store-error.ts';
import type { S3Settings } from './store-settings.ts';

/**
 * Returns a DNS lookup that fails permanently if the host name of the endpoint exists, but that of the bucket does not.
 * If neither name exists, the store may still be starting, so the error stays transient.
 */
export function bucketHostLookup({ bucket, endpoint }: S3Settings): LookupFunction {
  const endpointHost = URL.parse(endpoint ?? '')?.hostname;
  return (host, options, done) =>
    dns.lookup(host, options, (error, address, family) => {
      if (error?.code !== 'ENOTFOUND' || endpointHost === undefined || host !== `${bucket}.${endpointHost}`) {
        done(error, address, family);
        return;
      }
      const message = `${endpoint} has no host name for the bucket (${host} does not resolve); set s3.forcePathStyle to true`;
      dns.lookup(endpointHost, options, (endpointError) =>
        done(endpointError === null ? new StoreError('STORE_REFUSED', message, error) : error, address),
      );
    });
}
