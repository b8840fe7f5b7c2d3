/** Keeps builds out of running tests: a compiler that competes for the CPU makes timing-sensitive tests fail. */

/** The test runner sets this variable to the comma-separated names of the tools that it built in advance. */
export const PREPARED_TOOLS = 'QUORATE_TEST_TOOLS';

/** Throws if a test asks for a tool that the runner did not prepare, even if the tool is in the cache. */
export function assertPrepared(
  name: string,
  environment: Readonly<Record<string, string | undefined>>,
): void {
  if (environment[PREPARED_TOOLS]?.split(',').includes(name) === false) {
    throw new Error(
      `This test needs ${name}, which was not built before the tests started. Add the test file to that tool in scripts/tools/test-tools.ts.`,
    );
  }
}
