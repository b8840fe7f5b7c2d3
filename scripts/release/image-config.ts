import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as v from 'valibot';

/** The container configuration of the image, as the OCI image specification defines it. */
export type ImageConfig = {
  readonly User: string;
  readonly Env: readonly string[];
  readonly Entrypoint: readonly string[];
  readonly WorkingDir: string;
  readonly Labels: Readonly<Record<string, string>>;
};

const PATH = 'PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

/** Reads the configuration from the last stage of the Dockerfile, which is its only definition. */
export function readImageConfig(root: string): ImageConfig {
  const dockerfile = readFileSync(join(root, 'Dockerfile'), 'utf8').replaceAll('\\\n', '');
  const stage = dockerfile.slice(dockerfile.lastIndexOf('\nFROM '));
  const argumentOf = (instruction: string): string => {
    const value = new RegExp(`^${instruction} (.+)$`, 'm').exec(stage)?.[1];
    if (value === undefined) {
      throw new Error(`the last stage of the Dockerfile has no ${instruction}`);
    }
    return value;
  };
  const labels = [...argumentOf('LABEL').matchAll(/([\w.]+)="([^"]*)"/g)];
  return {
    User: argumentOf('USER'),
    Env: [PATH],
    Entrypoint: v.parse(v.array(v.string()), JSON.parse(argumentOf('ENTRYPOINT'))),
    WorkingDir: argumentOf('WORKDIR'),
    Labels: Object.fromEntries(labels.map(([, name = '', value = '']) => [name, value])),
  };
}
