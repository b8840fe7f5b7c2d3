import type { RuleSubject } from '../../src/api/validation/rule-definition.ts';

/** An object and the rule that it violates, which is `undefined` for a valid object. */
export type RuleCase<Spec> = {
  /** What distinguishes this case, as the end of a sentence. */
  readonly title: string;
  readonly breaks: string | undefined;
  readonly object: RuleSubject<Spec>;
};

/** An update and the rule that it violates, which is `undefined` for a valid update. */
export type TransitionCase<Spec> = {
  readonly title: string;
  readonly breaks: string | undefined;
  readonly before: RuleSubject<Spec>;
  readonly next: RuleSubject<Spec>;
};

/** Returns cases that violate the rule `name`, and similar cases that are valid. */
export function casesOf<Spec>(
  name: string,
  specs: { readonly invalid: readonly Spec[]; readonly valid: readonly Spec[] },
): readonly RuleCase<Spec>[] {
  const caseOf = (breaks: string | undefined) => (spec: Spec) => ({
    title: JSON.stringify(spec),
    breaks,
    object: anObject(spec),
  });
  return [...specs.invalid.map(caseOf(name)), ...specs.valid.map(caseOf(undefined))];
}

/** Returns updates, each `[before, next]`, that violate the rule `name`, and similar updates that are valid. */
export function changesOf<Spec>(
  name: string,
  changes: {
    readonly invalid: readonly (readonly [Spec, Spec])[];
    readonly valid: readonly (readonly [Spec, Spec])[];
  },
): readonly TransitionCase<Spec>[] {
  const caseOf =
    (breaks: string | undefined) =>
    ([before, next]: readonly [Spec, Spec]) => ({
      title: `${JSON.stringify(before)} → ${JSON.stringify(next)}`,
      breaks,
      before: { ...anObject(before), isFormed: true },
      next: anObject(next),
    });
  return [...changes.invalid.map(caseOf(name)), ...changes.valid.map(caseOf(undefined))];
}

/** Returns cases for the name of an object. */
export function namesOf<Spec>(
  rule: string,
  spec: Spec,
  names: { readonly invalid: readonly string[]; readonly valid: readonly string[] },
): readonly RuleCase<Spec>[] {
  const caseOf = (breaks: string | undefined) => (name: string) => ({
    title: `name ${name}`,
    breaks,
    object: { metadata: { name, namespace: NAMESPACE }, spec },
  });
  return [...names.invalid.map(caseOf(rule)), ...names.valid.map(caseOf(undefined))];
}

/** The namespace of the objects in all cases. */
export const NAMESPACE = 'rules';

function anObject<Spec>(spec: Spec): RuleSubject<Spec> {
  return { metadata: { name: 'demo', namespace: NAMESPACE }, spec };
}

/** Returns the status from which the rules derive the facts about an object. */
export function statusFor({ isFormed, migrationState: state }: RuleSubject<unknown>): object {
  return {
    ...(isFormed === true && { clusterID: 'c1' }),
    ...(state !== undefined && { migration: { state, reason: '', message: '', wayBack: '' } }),
  };
}
