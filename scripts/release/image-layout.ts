import { createHash } from 'node:crypto';
import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Archive } from './write-archive.ts';

/** An OCI content descriptor, which gives the digest and type of a blob. */
type Descriptor = {
  readonly mediaType: string;
  readonly digest: string;
  readonly size: number;
  readonly platform?: { readonly os: string; readonly architecture: string };
  readonly annotations?: Readonly<Record<string, string>>;
};

const MEDIA_TYPE = {
  index: 'application/vnd.oci.image.index.v1+json',
  manifest: 'application/vnd.oci.image.manifest.v1+json',
  config: 'application/vnd.oci.image.config.v1+json',
  layer: 'application/vnd.oci.image.layer.v1.tar+gzip',
} as const;

const BLOBS = join('blobs', 'sha256');

/** An image for one architecture. */
export type Variant = {
  readonly architecture: string;
  /** The layer archives on the local file system and their digests, lowest layer first. */
  readonly layers: readonly { readonly file: string; readonly archive: Archive }[];
};

export type Image = {
  /** The repository without a registry. */
  readonly repository: string;
  readonly tag: string;
  /** The creation time in RFC 3339 format. */
  readonly created: string;
  /** The container configuration. */
  readonly config: object;
  /** A Docker version without multi-architecture support loads the first variant. */
  readonly variants: readonly Variant[];
};

/** Writes an OCI image layout to `folder`, plus the `manifest.json` that older Docker versions need to load it. */
export function writeImageLayout(folder: string, image: Image): void {
  mkdirSync(join(folder, BLOBS), { recursive: true });
  const manifests = image.variants.map((variant) => writeVariant(folder, image, variant));
  const index = writeJson(folder, MEDIA_TYPE.index, {
    schemaVersion: 2,
    mediaType: MEDIA_TYPE.index,
    manifests: manifests.map(({ descriptor }) => descriptor),
  });
  // containerd and podman take the name from `image.name`, and skopeo takes the tag from `ref.name`.
  const annotations = {
    'io.containerd.image.name': `docker.io/library/${image.repository}:${image.tag}`,
    'org.opencontainers.image.created': image.created,
    'org.opencontainers.image.ref.name': image.tag,
  };
  const top = {
    schemaVersion: 2,
    mediaType: MEDIA_TYPE.index,
    manifests: [{ ...index, annotations }],
  };
  const forDocker = manifests.slice(0, 1).map(({ config, layers }) => ({
    Config: pathOf(config),
    RepoTags: [`${image.repository}:${image.tag}`],
    Layers: layers.map(pathOf),
  }));
  writeFileSync(join(folder, 'index.json'), JSON.stringify(top));
  writeFileSync(join(folder, 'manifest.json'), JSON.stringify(forDocker));
  writeFileSync(join(folder, 'oci-layout'), JSON.stringify({ imageLayoutVersion: '1.0.0' }));
}

type WrittenVariant = {
  readonly descriptor: Descriptor;
  readonly config: Descriptor;
  readonly layers: readonly Descriptor[];
};

function writeVariant(
  folder: string,
  image: Image,
  { architecture, layers: files }: Variant,
): WrittenVariant {
  const { created } = image;
  const platform = { os: 'linux', architecture };
  const layers = files.map(({ file, archive }): Descriptor => {
    const digest = `sha256:${archive.digest}`;
    const layer = { mediaType: MEDIA_TYPE.layer, digest, size: archive.bytes };
    renameSync(file, join(folder, pathOf(layer)));
    return layer;
  });
  const config = writeJson(folder, MEDIA_TYPE.config, {
    created,
    ...platform,
    config: image.config,
    rootfs: { type: 'layers', diff_ids: files.map(({ archive }) => `sha256:${archive.contentDigest}`) },
    history: files.map(() => ({ created, created_by: 'make release' })),
  });
  const manifest = writeJson(folder, MEDIA_TYPE.manifest, {
    schemaVersion: 2,
    mediaType: MEDIA_TYPE.manifest,
    config,
    layers,
  });
  return { descriptor: { ...manifest, platform }, config, layers };
}

function writeJson(folder: string, mediaType: string, value: unknown): Descriptor {
  const bytes = Buffer.from(JSON.stringify(value));
  const digest = `sha256:${createHash('sha256').update(bytes).digest('hex')}`;
  const descriptor = { mediaType, digest, size: bytes.length };
  writeFileSync(join(folder, pathOf(descriptor)), bytes);
  return descriptor;
}

function pathOf({ digest }: Descriptor): string {
  return join(BLOBS, digest.replace('sha256:', ''));
}
