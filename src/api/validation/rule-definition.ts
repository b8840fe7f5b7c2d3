/**
 * Validation rules that schema types cannot express. Each rule is written twice: in CEL for the API server, and in
 * TypeScript for the operator, which enforces it if the API server is too old for CEL (before Kubernetes 1.25). A test
 * checks both versions with the same objects. Every message says how to fix the error.
 */

/** The parts of an object that rules validate. */
export type RuleSubject<Spec> = {
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string | undefined;
    readonly annotations?: Readonly<Record<string, string>> | undefined;
  };
  readonly spec: Spec;
  /** For a cluster: whether its status shows that its members ever had data. */
  readonly isFormed?: boolean | undefined;
  /** For a cluster: `status.migration.state`. */
  readonly migrationState?: string | undefined;
};

/** A rule that validates a single object. */
export type Rule<Spec> = RuleDefinition & {
  readonly isSatisfied: (object: RuleSubject<Spec>) => boolean;
};

/** A rule that compares an updated object with its previous version. */
export type Transition<Spec> = RuleDefinition & {
  /** The rule applies only after the cluster has formed, so that earlier mistakes can be corrected. */
  readonly afterFormationOnly?: true;
  /** The CEL expression reads the status, so its `self` is the entire object. */
  readonly usesStatus?: true;
  readonly isSatisfied: (next: RuleSubject<Spec>, before: RuleSubject<Spec>) => boolean;
};

/** The name, field, CEL expression and message of a rule. */
export type RuleDefinition = {
  /** A stable name, for tests, logs and documentation. */
  readonly name: string;
  /**
   * The path of the field that the rule validates, which is also where the rule is attached in the schema. An absent
   * field never violates a rule.
   */
  readonly field: string;
  /**
   * A CEL expression that is true if the object is valid. `self` is the field, or the entire object for a field of
   * `metadata`. Undefined if a schema cannot access the data that the rule needs. It uses only features of Kubernetes
   * 1.25.
   */
  readonly cel: string | undefined;
  /** The expression for a ValidatingAdmissionPolicy (Kubernetes 1.30), if `cel` is undefined; see `evaluate-admission-rules.ts`. */
  readonly policyCel?: string;
  readonly message: string;
  /**
   * The rule applies only when an object is created. An object that predates the rule might be running, and must stay
   * manageable. A transition rule prevents updates that make such an object worse.
   */
  readonly onCreateOnly?: true;
};

/** Returns a factory of rules for the part of a spec at `field`. An absent part satisfies every rule. */
export function ruleFactoryFor<Spec, Part>(
  field: string,
  partIn: (spec: Spec) => Part | undefined,
): (rule: Omit<RuleDefinition, 'field'> & { readonly isSatisfied: (part: Part) => boolean }) => Rule<Spec> {
  return (rule) => ({
    ...rule,
    field,
    isSatisfied: ({ spec }) => {
      const part = partIn(spec);
      return part === undefined || rule.isSatisfied(part);
    },
  });
}

/** Returns the first rule that `object` violates, or undefined if the object is valid. */
export function findViolatedRule<Spec>(
  rules: readonly Rule<Spec>[],
  object: RuleSubject<Spec>,
): Rule<Spec> | undefined {
  return rules.find((rule) => !rule.isSatisfied(object));
}
