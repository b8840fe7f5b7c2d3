/**
 * The Kubernetes API types that the custom resources embed. Structures that Kubernetes validates when they are used are
 * passed through unchanged.
 */

/**
 * A Kubernetes quantity, such as `10Gi`, `500m` or `2`.
 * @quantity
 */
export type Quantity = string | number;

/**
 * A Kubernetes structure that is passed through unchanged.
 * @passThrough
 */
export type PassThrough = Readonly<Record<string, unknown>>;

/**
 * The value of a label.
 * @pattern ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
 * @maxLength 63
 */
export type LabelValue = string;

/**
 * A set of labels, or an equality-based label selector.
 * @maxProperties 64
 */
export type Labels = Readonly<Record<string, LabelValue>>;

/** Annotations. */
export type Annotations = Readonly<Record<string, string>>;

/** The standard object metadata, limited to the fields that quorate and users of these types need. */
export interface ObjectMeta {
  readonly name: string;
  readonly namespace?: string;
  readonly uid?: string;
  readonly resourceVersion?: string;
  readonly generation?: number;
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Annotations;
  readonly finalizers?: readonly string[];
  readonly creationTimestamp?: string;
  readonly deletionTimestamp?: string;
}

/**
 * An object name: a DNS subdomain (RFC 1123), as Kubernetes requires for Secrets, PVCs and most other kinds. Other
 * values, such as `..`, are rejected because they would change the meaning of a path that contains them.
 * @pattern ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
 * @maxLength 253
 */
export type SubdomainName = string;

/** A reference to another object in the same namespace. */
export interface LocalReference {
  /** The name of the object. */
  readonly name: SubdomainName;
}

/** Labels and annotations for the objects that are created from a template. */
export interface TemplateMetadata {
  /** Labels to add, in addition to those that the operator sets. */
  readonly labels?: Labels;
  /** Annotations to add. */
  readonly annotations?: Annotations;
}

/** Selects objects by their labels. */
export interface LabelSelector {
  /** The labels that an object must have. */
  readonly matchLabels?: Labels;
  /**
   * Label selector requirements. An object must meet all of them.
   * @maxItems 16
   */
  readonly matchExpressions?: readonly LabelExpression[];
}

/** A label selector requirement. */
export interface LabelExpression {
  /**
   * The label key.
   * @maxLength 317
   */
  readonly key: string;
  /** The relationship between the label and `values`. */
  readonly operator: 'In' | 'NotIn' | 'Exists' | 'DoesNotExist';
  /**
   * The values for `In` and `NotIn`.
   * @maxItems 16
   */
  readonly values?: readonly LabelValue[];
}

/** The resources of a container or a volume. */
export interface ResourceRequirements {
  /**
   * The minimum amount of each resource to reserve.
   * @maxProperties 16
   */
  readonly requests?: Readonly<Record<string, Quantity>>;
  /**
   * The maximum amount of each resource that may be used.
   * @maxProperties 16
   */
  readonly limits?: Readonly<Record<string, Quantity>>;
}

/** An environment variable of a container. */
export interface EnvironmentVariable {
  /**
   * The name of the variable.
   * @minLength 1
   * @maxLength 253
   */
  readonly name: string;
  /** The value of the variable. */
  readonly value?: string;
  /** The source of the variable's value, as in a Kubernetes container spec. */
  readonly valueFrom?: PassThrough;
}

/** A standard Kubernetes status condition, which `kubectl wait` can wait for. */
export interface Condition {
  /**
   * The type of the condition.
   * @minLength 1
   * @maxLength 316
   */
  readonly type: string;
  /** The status of the condition. */
  readonly status: 'True' | 'False' | 'Unknown';
  /**
   * A CamelCase reason for the status.
   * @minLength 1
   * @maxLength 1024
   */
  readonly reason: string;
  /**
   * A human-readable explanation of what was observed and what action is taken or needed.
   * @maxLength 32768
   */
  readonly message: string;
  /**
   * When the status last changed.
   * @dateTime
   */
  readonly lastTransitionTime: string;
  /**
   * The `metadata.generation` that this condition describes.
   * @format int64
   * @minimum 0
   */
  readonly observedGeneration?: number;
}
