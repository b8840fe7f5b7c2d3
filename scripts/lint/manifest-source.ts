/** Objects that are checked together: the contents of one file, or the output of one chart variant. */
export type ManifestSource = {
  /** The name that findings show. */
  readonly name: string;
  readonly objects: readonly ManifestObject[];
};

export type ManifestObject = {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string };
};

/** Returns the objects as a stream of JSON documents, which YAML 1.1 and 1.2 parse identically. */
export function streamOf({ objects }: ManifestSource): string {
  return objects.map((object) => `---\n${JSON.stringify(object)}\n`).join('');
}

/** Returns the type of an object, such as `apps/v1/Deployment`. */
export function typeOf({ apiVersion, kind }: ManifestObject): string {
  return `${apiVersion}/${kind}`;
}
