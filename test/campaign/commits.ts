/** The user's Git history of one EtcdCluster. */

import type { AnyModel } from '../support/any-object.ts';
import { DEFECTS, type Defect, type Fields, REPOSITORY } from './field-generators.ts';

export type Commit = {
  /** The spec without the defect. */
  readonly spec: AnyModel;
  readonly defect?: Defect | undefined;
  /** The commit that a revert returns to. */
  readonly parent?: Commit | undefined;
};

export type CommitStep =
  /** An earlier defect stays, unless the edit brings another. */
  | { readonly kind: 'edit'; readonly fields: Fields; readonly defect?: Defect }
  | { readonly kind: 'revert' }
  /** Removes only the defect. */
  | { readonly kind: 'correct' };

export function nextCommit(head: Commit, step: CommitStep): Commit {
  switch (step.kind) {
    case 'edit':
      return { spec: withFields(head.spec, step.fields), defect: step.defect ?? head.defect, parent: head };
    case 'revert':
      return head.parent ?? head;
    case 'correct':
      return head.defect === undefined ? head : { spec: head.spec };
  }
}

/** Returns the spec that the user applies. */
export function specOf({ spec, defect }: Commit): AnyModel {
  return defect === undefined ? spec : withFields(spec, DEFECTS[defect].fields);
}

export function withFields(spec: AnyModel, fields: Fields): AnyModel {
  const next = Object.entries(fields).reduce(
    (parent, [path, value]) => withValue(parent, path.split('.'), value),
    spec,
  );
  // In the values of the chart, `image` is a map without a version.
  return typeof next.image === 'string' ? { ...next, image: `${REPOSITORY}:${next.version}` } : next;
}

function withValue(parent: AnyModel, [name = '', ...rest]: readonly string[], value: unknown): AnyModel {
  const { [name]: child, ...others } = parent ?? {};
  const next = rest.length === 0 ? value : withValue(child, rest, value);
  return next === null ? others : { ...others, [name]: next };
}
