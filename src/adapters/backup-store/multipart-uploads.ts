import { ListMultipartUploadsCommand, type S3Client } from '@aws-sdk/client-s3';

type MultipartUpload = {
  readonly Key: string;
  readonly UploadId: string;
  readonly startedAtMs: number;
};

/**
 * Lists the multipart uploads that were neither completed nor aborted. They incur charges, but object listings omit
 * them.
 */
export async function* listMultipartUploads(
  client: S3Client,
  Bucket: string,
  Prefix: string,
  signal: AbortSignal,
): AsyncGenerator<MultipartUpload, void, undefined> {
  let from:
    | { readonly KeyMarker?: string | undefined; readonly UploadIdMarker?: string | undefined }
    | undefined = {};
  while (from !== undefined) {
    const page: Awaited<ReturnType<typeof list>> = await list(client, { Bucket, Prefix, ...from }, signal);
    for (const { Key, UploadId, Initiated } of page.Uploads ?? []) {
      if (Key !== undefined && UploadId !== undefined && Initiated !== undefined) {
        yield { Key, UploadId, startedAtMs: Initiated.getTime() };
      }
    }
    from =
      page.IsTruncated === true
        ? { KeyMarker: page.NextKeyMarker, UploadIdMarker: page.NextUploadIdMarker }
        : undefined;
  }
}

function list(
  client: S3Client,
  input: ConstructorParameters<typeof ListMultipartUploadsCommand>[0],
  signal: AbortSignal,
) {
  return client.send(new ListMultipartUploadsCommand(input), { abortSignal: signal });
}
