/** The error codes of a store. Two failures have different codes only if they need different handling. */
const STORE_ERRORS = {
  STORE_UNREACHABLE: { isTransient: true },
  STORE_BUSY: { isTransient: true },
  STORE_OBJECT_MISSING: { isTransient: false },
  STORE_OBJECT_EXISTS: { isTransient: false },
  STORE_OBJECT_LOCKED: { isTransient: false },
  STORE_OBJECT_ARCHIVED: { isTransient: false },
  STORE_FORBIDDEN: { isTransient: false },
  STORE_PLACE_MISSING: { isTransient: false },
  STORE_FULL: { isTransient: false },
  STORE_CLOCK_SKEWED: { isTransient: false },
  STORE_REFUSED: { isTransient: false },
} as const satisfies Record<string, { readonly isTransient: boolean }>;

export type StoreErrorCode = keyof typeof STORE_ERRORS;

/** A store operation failed. The message states the cause and what to do. */
export class StoreError extends Error {
  readonly code: StoreErrorCode;

  constructor(code: StoreErrorCode, message: string, cause?: unknown) {
    super(message, { cause });
    this.code = code;
  }

  /** Returns whether a retry can succeed. */
  get isTransient(): boolean {
    return STORE_ERRORS[this.code].isTransient;
  }
}
