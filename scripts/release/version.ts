/** Semantic Versioning 2.0.0 without build metadata, which an image tag cannot contain. */
const VERSION =
  /^(0|[1-9]\d*)\.(0|[1-9]\d*)\.(0|[1-9]\d*)(-(0|[1-9]\d*|\d*[a-zA-Z-][\da-zA-Z-]*)(\.(0|[1-9]\d*|\d*[a-zA-Z-][\da-zA-Z-]*))*)?$/;
/** The version is used as a label value, which has at most 63 characters and must end with a letter or digit. */
const CHARS_MAX = 63;

const EXAMPLE = 'make release VERSION=1.2.3';

/** Returns why `version` cannot be released and what to use instead, or undefined if it is valid. */
export function checkReleaseVersion(version: string): string | undefined {
  if (version === '') {
    return `No version was specified. Specify the version to release, as in \`${EXAMPLE}\`.`;
  }
  if (version.length <= CHARS_MAX && VERSION.test(version) && /[\da-zA-Z]$/.test(version)) {
    return undefined;
  }
  return `"${version}" is not a valid release version. Use three numbers and an optional pre-release suffix (semver.org), without "v" or "+", as in \`${EXAMPLE}\` or 1.2.3-rc.1.`;
}
