/** Reads the settings of each kind from its doc comment, and combines them with its validation rules. */
import { KIND_RULES, type KindName } from '../../src/api/validation/rules-by-resource-kind.ts';
import { tagOf, tagsOf } from './doc-comment.ts';
import type { Types } from './read-types.ts';

export type KindRule = {
  readonly name: string;
  readonly field: string;
  readonly cel: string | undefined;
  readonly message: string;
  readonly onCreateOnly?: true;
  readonly afterFormationOnly?: true;
  readonly usesStatus?: true;
};

export type Kind = {
  readonly name: string;
  readonly group: string;
  readonly version: string;
  readonly plural: string;
  readonly shortName: string;
  readonly description: string;
  readonly columns: readonly Column[];
  readonly scale: Scale | undefined;
  /** Rules that validate a single object. */
  readonly rules: readonly KindRule[];
  /** Rules that compare an updated object with its previous version. */
  readonly transitions: readonly KindRule[];
  /** Rules that validate an admission request, which a schema cannot express. */
  readonly requests: readonly Omit<KindRule, 'cel'>[];
};

type Column = {
  readonly name: string;
  readonly type: string;
  readonly path: string;
  /** Shown by `kubectl get -o wide` only. */
  readonly isWide: boolean;
};

type Scale = { readonly size: string; readonly ready: string; readonly selector: string };

const KIND_NAMES: readonly KindName[] = ['EtcdCluster', 'EtcdBackup', 'EtcdRestore'];

/** Returns the definitions of all kinds of the API. */
export function kindsIn(types: Types): readonly Kind[] {
  return KIND_NAMES.map((name) => kindOf(types, name));
}

function kindOf(types: Types, name: KindName): Kind {
  const type = types.get(name);
  if (type?.kind !== 'interface') {
    throw new Error(`the kind ${name} is not an interface in the API type files`);
  }
  const { doc } = type;
  const [plural = '', shortName = ''] = (tagOf(doc, 'kind') ?? '').split(' ');
  const apiVersion = type.fields.find((field) => field.name === 'apiVersion')?.shape;
  const [group = '', version = ''] =
    apiVersion?.kind === 'choice' ? (apiVersion.values[0] ?? '').split('/') : [];
  const [size, ready, selector] = (tagOf(doc, 'scale') ?? '').split(' ');
  return {
    name,
    group,
    version,
    plural,
    shortName,
    description: doc.text,
    columns: [
      ...tagsOf(doc, 'column').map((value) => columnOf(value, false)),
      ...tagsOf(doc, 'wideColumn').map((value) => columnOf(value, true)),
    ],
    scale:
      size === undefined || ready === undefined || selector === undefined
        ? undefined
        : { size, ready, selector },
    ...KIND_RULES[name],
  };
}

function columnOf(value: string, isWide: boolean): Column {
  const [name = '', type = '', path = ''] = value.split(' ');
  return { name, type, path, isWide };
}
