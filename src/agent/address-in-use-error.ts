import { errorText } from '../runtime/error-text.ts';

/** The agent cannot listen on `address` (host and port). The message includes the remedy. */
export class AddressInUseError extends Error {
  override readonly name = 'AddressInUseError';
  readonly code = 'ADDRESS_IN_USE';

  constructor(address: string, cause: unknown) {
    super(
      `the agent cannot listen on ${address} (${errorText(cause)}); stop the program that uses this address, or set QUORATE_AGENT_PORT or QUORATE_LISTEN_ADDRESS`,
      { cause },
    );
  }
}
