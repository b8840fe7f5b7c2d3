/**
 * Rules that a schema cannot express, because they depend on administrator limits, annotations or deletion. Each rule
 * is written in CEL for a ValidatingAdmissionPolicy (Kubernetes 1.30), and in TypeScript for the webhook.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Rule, RuleDefinition, RuleSubject, Transition } from './rule-definition.ts';
import { valueAt } from './value-at-field-path.ts';

/** An admission request, and the limits that an administrator has set. */
export type AdmissionInput<Spec> = {
  /** The new object. Undefined for a deletion. */
  readonly next: RuleSubject<Spec> | undefined;
  /** The existing object. Undefined for a creation. */
  readonly before: RuleSubject<Spec> | undefined;
  /** The limits by name, such as `max-size` or `NAMESPACE.max-size`. Empty if no limits are set. */
  readonly limits: Readonly<Record<string, string>>;
};

/** A rule that validates an admission request. */
export type RequestRule<Spec> = Omit<RuleDefinition, 'cel' | 'policyCel'> & {
  /**
   * A CEL expression that is true if the request is valid. It can use `object` (null for a deletion), `oldObject` (null
   * for a creation) and `request`. A rule about limits can also use the `variables` that
   * `scripts/chart/admission-policy.ts` defines.
   */
  readonly policyCel: string;
  /** Whether the rule checks limits. Such a rule also applies to the `scale` subresource. */
  readonly isAboutLimits: boolean;
  readonly isSatisfied: (request: AdmissionInput<Spec>) => boolean;
};

/** All validation rules of one kind. */
export type KindRules<Spec> = {
  readonly rules: readonly Rule<Spec>[];
  readonly transitions: readonly Transition<Spec>[];
  readonly requests: readonly RequestRule<Spec>[];
};

/** The rule that denied a request, with its field and message. */
export type RuleViolation = Pick<RuleDefinition, 'name' | 'field' | 'message'>;

/**
 * Returns why a request is denied, or undefined if it is allowed. As with validation ratcheting in Kubernetes 1.30, an
 * object rule is skipped if its field is unchanged, so an object that predates the rule can still be updated and fixed.
 */
export function validateRequest<Spec>(
  kind: KindRules<Spec>,
  request: AdmissionInput<Spec>,
): RuleViolation | undefined {
  const { next, before } = request;
  if (next === undefined) {
    return findViolatedRequestRule(kind, request);
  }
  const violated = kind.rules.find(
    (rule) =>
      !rule.isSatisfied(next) &&
      !(before !== undefined && (rule.onCreateOnly === true || isUnchanged(rule.field, next, before))),
  );
  const transition =
    before === undefined
      ? undefined
      : kind.transitions.find(
          (rule) =>
            !rule.isSatisfied(next, before) && (rule.afterFormationOnly !== true || before.isFormed === true),
        );
  return violated ?? transition ?? findViolatedRequestRule(kind, request);
}

/** Returns why a request that sets only the size, as `kubectl scale` does, is denied, or undefined if it is allowed. */
export function validateScaleRequest<Spec>(
  kind: KindRules<Spec>,
  request: AdmissionInput<Spec>,
): RuleViolation | undefined {
  const rules = kind.rules.filter(({ field }) => field === 'spec.size');
  const requests = kind.requests.filter(({ isAboutLimits }) => isAboutLimits);
  return validateRequest({ rules, transitions: [], requests }, request);
}

function findViolatedRequestRule<Spec>(
  { requests }: KindRules<Spec>,
  request: AdmissionInput<Spec>,
): RuleViolation | undefined {
  return requests.find((rule) => !rule.isSatisfied(request));
}

function isUnchanged(field: string, next: unknown, before: unknown): boolean {
  return isDeepStrictEqual(valueAt(next, field), valueAt(before, field));
}
