/** How IP addresses are written, as patterns that JavaScript and CEL (Kubernetes 1.25) both understand. */

const OCTET = '(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])';

export const IPV4 = `(${OCTET}\\.){3}${OCTET}`;

const GROUP = '[0-9a-fA-F]{1,4}';

/** All eight groups, or up to seven with `::` for those that are left out (RFC 4291). */
export const IPV6 = `(${[
  `(${GROUP}:){7}${GROUP}`,
  ...[1, 2, 3, 4, 5, 6].map((after) => `(${GROUP}:){1,${7 - after}}(:${GROUP}){1,${after}}`),
  `(${GROUP}:){1,7}:`,
  `:((:${GROUP}){1,7}|:)`,
].join('|')})`;
