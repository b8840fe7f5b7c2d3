/**
 * Explains a failed request by a mistake in a custom endpoint. An endpoint is never rejected in advance, because a proxy
 * can serve a store under any path or host name.
 */

export type StoreAddress = {
  /** The part of the spec that describes the store. */
  readonly field: 's3' | 'gcs' | 'azure';
  /** The name of the bucket or container. */
  readonly bucket: string;
  /** Set if a custom endpoint replaces the provider's default. */
  readonly endpoint: string | undefined;
};

/** Returns how to remove the name of the bucket from the endpoint, or undefined if the endpoint does not include it. */
export function bucketInEndpointRemedy({ field, bucket, endpoint = '' }: StoreAddress): string | undefined {
  const url = URL.parse(endpoint);
  const segments = url?.pathname.split('/').filter((segment) => segment !== '') ?? [];
  const index = segments.lastIndexOf(bucket);
  if (index !== -1) {
    const rest = segments.slice(index + 1).join('/');
    const corrected = [url?.origin, ...segments.slice(0, index)].join('/');
    return `set ${field}.endpoint to ${corrected}${rest === '' ? '' : `, and put ${rest} in ${field}.path`}`;
  }
  return field === 's3' && url?.hostname.startsWith(`${bucket}.`)
    ? `set s3.endpoint to ${url.origin.replace(`//${bucket}.`, '//')}`
    : undefined;
}

/** Returns the message for a bucket that the server did not find. */
export function missingBucketText({ field, endpoint }: StoreAddress): string {
  const [noun, name] = field === 'azure' ? ['Azure Blob container', 'container'] : ['bucket', 'bucket'];
  return endpoint === undefined
    ? `the ${noun} does not exist; create it, or correct ${field}.${name}`
    : `the ${noun} does not exist at ${endpoint}; create it, or correct ${field}.${name} or ${field}.endpoint`;
}
