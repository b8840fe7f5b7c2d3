/**
 * Checks that every documented spec field is read by code other than the types, the generated schemas and validation.
 *
 * The check is syntactic. A field counts as read if a file accesses or destructures a property with its name, and the
 * same file mentions the field's interface or its parent field. An unread field with a common name can therefore pass.
 */
import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { parse } from '@babel/parser';
import { readTypes, type Shape } from '../../scripts/api/read-types.ts';
import { valueAt } from '../../src/api/validation/value-at-field-path.ts';

/** The fields that no code reads, each with the reason why it exists. */
const UNREAD: Readonly<Record<string, string>> = {
  'EtcdRestoreSpec.dataDir': 'It exists so that validation can reject older manifests that set it.',
  'EtcdRestoreSpec.walDir': 'It exists so that validation can reject older manifests that set it.',
  'EtcdRestoreSpec.backupNamespace':
    'It is accepted for compatibility, and must equal the object’s namespace.',
  'EtcdBackupSpec.clusterNamespace':
    'It is accepted for compatibility, and must equal the object’s namespace.',
  'TlsSpec.autoTLS':
    'The operator issues certificates if no other source is set, and validation rejects a value that contradicts this.',
};

const CLIENT_SERVICE_REST = /\.\.\.\w+ \} = spec\.clientService/;
const OPTION_TABLE = /OPTION_ROWS\.map\(\(\{ field \}\) => \[field, values\[field\]\]/;
const RETENTION_PERIODS = /Object\.entries\(keep\)/;

/** The fields that are read without being named, each with a pattern for the code that reads it. */
const READ_INDIRECTLY: Readonly<Record<string, RegExp>> = {
  'TlsSpec.clientTLSEnabled': /\bisClientTlsOn\(/,
  'TlsSpec.peerTLSEnabled': /\bisPeerTlsOn\(/,
  'StorageSpec.updateStrategy': /\breplacesVolumes\(/,
  'RestoreUpload.sha256': /sha256 !== pick\.sha256/,
  'ClientServiceSpec.loadBalancerClass': CLIENT_SERVICE_REST,
  'ClientServiceSpec.loadBalancerSourceRanges': CLIENT_SERVICE_REST,
  'EtcdOptionsSpec.autoCompactionMode': OPTION_TABLE,
  'EtcdOptionsSpec.snapshotCount': OPTION_TABLE,
  'KeptBackups.hourly': RETENTION_PERIODS,
  'KeptBackups.daily': RETENTION_PERIODS,
  'KeptBackups.weekly': RETENTION_PERIODS,
  'KeptBackups.monthly': RETENTION_PERIODS,
};

/** Kubernetes structures that are passed through, and therefore count as one field. */
const PASS_THROUGH = ['EnvironmentVariable', 'ResourceRequirements', 'VolumeClaimSpec'];

type SpecField = {
  /** The interface that declares the field. */
  readonly owner: string;
  readonly name: string;
  /** The name of the field that contains this field. */
  readonly parent: string;
};

type Reader = {
  readonly identifiers: ReadonlySet<unknown>;
  /** The names of the properties that the file accesses or destructures. */
  readonly properties: ReadonlySet<unknown>;
};

const ROOT = join(import.meta.dirname, '..', '..');
const SOURCES = globSync('src/**/*.ts', { cwd: ROOT }).map((path) => ({
  path,
  text: readFileSync(join(ROOT, path), 'utf8'),
}));
const TYPES = readTypes(SOURCES.filter(({ path }) => path.startsWith('src/api/types/')));
const CODE = SOURCES.filter(({ path }) => !/^src\/api\/(types|generated|validation)\//.test(path));
const READERS = CODE.map(({ text }) => parseReader(text));
const FIELDS = Map.groupBy(
  ['EtcdClusterSpec', 'EtcdBackupSpec', 'EtcdRestoreSpec'].flatMap((spec) => listFields(spec, 'spec')),
  ({ owner, name }) => `${owner}.${name}`,
);

describe('the documented spec fields', () => {
  it('are all read, except for exactly the listed fields', () => {
    const unread = [...FIELDS]
      .filter(([, uses]) => !uses.some((field) => READERS.some((reader) => readsField(reader, field))))
      .map(([key]) => key);
    assert.deepEqual(unread.toSorted(), [...Object.keys(UNREAD), ...Object.keys(READ_INDIRECTLY)].toSorted());
  });

  for (const [key, pattern] of Object.entries(READ_INDIRECTLY)) {
    it(`include ${key}, which is read indirectly`, () => {
      assert.ok(
        CODE.some(({ text }) => pattern.test(text)),
        `no code matches ${pattern}`,
      );
    });
  }
});

describe('the search for code that reads a field', () => {
  const field = { owner: 'ExampleSpec', name: 'mode', parent: 'example' };
  for (const [code, expected] of [
    ['use(spec.example?.mode);', true],
    ['function use({ mode }: ExampleSpec) {}', true],
    ['use(file.mode);', false],
    ['const example = { mode: 1 };', false],
    ['const { mode: _mode, ...rest } = example;', false],
    ['use(example, "example.mode"); // example.mode', false],
  ] as const) {
    it(`${expected ? 'counts' : 'ignores'} ${code}`, () => {
      assert.equal(readsField(parseReader(code), field), expected);
    });
  }
});

function readsField({ identifiers, properties }: Reader, { owner, name, parent }: SpecField): boolean {
  return properties.has(name) && (identifiers.has(owner) || identifiers.has(parent));
}

/** Returns the fields of a type, including its inherited and nested fields. */
function listFields(owner: string, parent: string): readonly SpecField[] {
  const type = TYPES.get(owner);
  assert.ok(type !== undefined, `${owner} is not an API type`);
  if (type.kind === 'alias') {
    return listNestedFields(type.shape, parent);
  }
  return [
    ...type.extends.flatMap((base) => listFields(base, parent)),
    ...type.fields.flatMap(({ name, shape }) => [{ owner, name, parent }, ...listNestedFields(shape, name)]),
  ];
}

function listNestedFields(shape: Shape, parent: string): readonly SpecField[] {
  switch (shape.kind) {
    case 'list':
      return listNestedFields(shape.items, parent);
    case 'map':
      return listNestedFields(shape.values, parent);
    case 'named':
      return PASS_THROUGH.includes(shape.name) ? [] : listFields(shape.name, parent);
    default:
      return [];
  }
}

function parseReader(text: string): Reader {
  const identifiers = new Set<unknown>();
  const properties = new Set<unknown>();
  const visit = (node: unknown): void => {
    if (typeof node !== 'object' || node === null) {
      return;
    }
    if (Reflect.get(node, 'type') === 'Identifier') {
      identifiers.add(Reflect.get(node, 'name'));
    }
    for (const name of propertiesReadBy(node)) {
      properties.add(name);
    }
    for (const key of Object.keys(node).filter((each) => each !== 'loc')) {
      visit(Reflect.get(node, key));
    }
  };
  visit(parse(text, { sourceType: 'module', plugins: ['typescript'], attachComment: false }).program);
  return { identifiers, properties };
}

function propertiesReadBy(node: object): readonly unknown[] {
  switch (Reflect.get(node, 'type')) {
    case 'MemberExpression':
    case 'OptionalMemberExpression':
      return [valueAt(node, Reflect.get(node, 'computed') ? 'property.value' : 'property.name')];
    case 'ObjectPattern':
      // A binding that starts with `_` only drops the property from a rest element.
      return Array.from<unknown>(Reflect.get(node, 'properties'))
        .filter((property) => !String(valueAt(property, 'value.name')).startsWith('_'))
        .map((property) => valueAt(property, 'key.name'));
    default:
      return [];
  }
}
