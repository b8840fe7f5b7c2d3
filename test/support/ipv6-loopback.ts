import { networkInterfaces } from 'node:os';

/** The reason to skip tests that use `::1`, or false if that address is available. */
export const NO_IPV6_LOOPBACK: string | false = Object.values(networkInterfaces())
  .flat()
  .some((each) => each?.address === '::1')
  ? false
  : 'this machine has no IPv6: its loopback interface lacks ::1';
