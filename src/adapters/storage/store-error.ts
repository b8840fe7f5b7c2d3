/** The error codes of a store. Two failures have different codes only if they need different handling. */
const STORE_ERRORS = {
  STORE_UNREACHABLE: { isPassing: true },
  STORE_BUSY: { isPassing: true },
  STORE_OBJECT_MISSING: { isPassing: false },
  STORE_OBJECT_EXISTS: { isPassing: false },
  STORE_OBJECT_LOCKED: { isPassing: false },
  STORE_OBJECT_ARCHIVED: { isPassing: false },
  STORE_FORBIDDEN: { isPassing: false },
  STORE_PLACE_MISSING: { isPassing: false },
  STORE_FULL: { isPassing: false },
  STORE_CLOCK_SKEWED: { isPassing: false },
  STORE_REFUSED: { isPassing: false },
} as const satisfies Record<string, { readonly isPassing: boolean }>;

export type StoreErrorCode = keyof typeof STORE_ERRORS;

/** A store operation failed. The message states the cause and what to do. */
export class StoreError extends Error {
  readonly code: StoreErrorCode;

  constructor(code: StoreErrorCode, message: string, cause?: unknown) {
    super(message, { cause });
    this.code = code;
  }

  /** Returns whether a retry can succeed. */
  get isPassing(): boolean {
    return STORE_ERRORS[this.code].isPassing;
  }
}
