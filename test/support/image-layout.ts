import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import * as v from 'valibot';

const descriptorSchema = v.object({
  mediaType: v.string(),
  digest: v.pipe(v.string(), v.regex(/^sha256:[0-9a-f]{64}$/)),
  size: v.number(),
  platform: v.optional(v.object({ os: v.string(), architecture: v.string() })),
  annotations: v.optional(v.record(v.string(), v.string()), {}),
});
const indexSchema = v.object({ schemaVersion: v.literal(2), manifests: v.array(descriptorSchema) });
const manifestSchema = v.object({
  schemaVersion: v.literal(2),
  config: descriptorSchema,
  layers: v.array(descriptorSchema),
});
const configSchema = v.object({
  os: v.string(),
  architecture: v.string(),
  config: v.object({ User: v.string(), Entrypoint: v.array(v.string()) }),
  rootfs: v.object({ type: v.literal('layers'), diff_ids: v.array(v.string()) }),
});

type Descriptor = v.InferOutput<typeof descriptorSchema>;

export type ReadImage = {
  readonly annotations: Readonly<Record<string, string>>;
  readonly variants: readonly v.InferOutput<typeof configSchema>[];
};

/**
 * Reads the single image of an unpacked OCI layout, as a container runtime does on import.
 * @throws Error if a digest, size or platform does not match its descriptor
 */
export function readImageLayout(folder: string): ReadImage {
  const top = v.parse(indexSchema, JSON.parse(readFileSync(join(folder, 'index.json'), 'utf8')));
  const [image, ...others] = top.manifests;
  if (image === undefined || others.length > 0) {
    throw new Error(`expected one image, but found ${top.manifests.length}`);
  }
  const { manifests } = v.parse(indexSchema, readJson(folder, image));
  return { annotations: image.annotations, variants: manifests.map((each) => readVariant(folder, each)) };
}

function readVariant(folder: string, descriptor: Descriptor): v.InferOutput<typeof configSchema> {
  const manifest = v.parse(manifestSchema, readJson(folder, descriptor));
  const config = v.parse(configSchema, readJson(folder, manifest.config));
  const found = {
    platform: { os: config.os, architecture: config.architecture },
    layers: manifest.layers.map((layer) => digestOf(gunzipSync(readBlob(folder, layer)))),
  };
  if (
    JSON.stringify(found) !==
    JSON.stringify({ platform: descriptor.platform, layers: config.rootfs.diff_ids })
  ) {
    throw new Error(
      `the image configuration does not match its descriptor or layers: ${JSON.stringify(found)}`,
    );
  }
  return config;
}

function readJson(folder: string, descriptor: Descriptor): unknown {
  return JSON.parse(readBlob(folder, descriptor).toString('utf8'));
}

function readBlob(folder: string, { digest, size }: Descriptor): Buffer {
  const bytes = readFileSync(join(folder, 'blobs', ...digest.split(':')));
  if (digestOf(bytes) !== digest || bytes.length !== size) {
    throw new Error(`the blob ${digest} does not match its digest or size`);
  }
  return bytes;
}

function digestOf(bytes: Uint8Array): string {
  return `sha256:${createHash('sha256').update(bytes).digest('hex')}`;
}
