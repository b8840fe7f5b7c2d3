/** Patterns for IP addresses that work in both JavaScript and CEL (Kubernetes 1.25). */

const OCTET = '(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])';

export const IPV4 = `(${OCTET}\\.){3}${OCTET}`;

const GROUP = '[0-9a-fA-F]{1,4}';

/** Eight groups, or up to seven groups with `::` in place of the omitted groups (RFC 4291). */
export const IPV6 = `(${[
  `(${GROUP}:){7}${GROUP}`,
  ...[1, 2, 3, 4, 5, 6].map((after) => `(${GROUP}:){1,${7 - after}}(:${GROUP}){1,${after}}`),
  `(${GROUP}:){1,7}:`,
  `:((:${GROUP}){1,7}|:)`,
].join('|')})`;
