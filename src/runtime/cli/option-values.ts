/** Parsers for the values of command-line options. */
import { InvalidArgumentError } from 'commander';
import { ORDINAL_MAX } from '../../model/member-names-and-urls.ts';

/** Returns a parser for integers from `min` to `max`. */
export function wholeNumber(min: number, max: number): (text: string) => number {
  return (text) => {
    const isNumber = /^(0|[1-9][0-9]{0,14})$/.test(text);
    if (!isNumber || Number(text) < min || Number(text) > max) {
      throw new InvalidArgumentError(`Specify an integer from ${min} to ${max}.`);
    }
    return Number(text);
  };
}

/** The maximum number of members in a cluster. */
export const SIZE_MAX = ORDINAL_MAX + 1;
