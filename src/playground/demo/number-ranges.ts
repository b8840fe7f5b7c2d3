/**
 * A set of positive integers that are added in ascending order. It stores ranges, so its memory use depends on the
 * number of gaps and not on the number of elements.
 */
export class NumberRanges {
  readonly #ranges: { first: number; last: number }[] = [];
  #total = 0;

  /** The number of elements. */
  get total(): number {
    return this.#total;
  }

  /** The largest element, or 0 if the set is empty. */
  get largest(): number {
    return this.#ranges.at(-1)?.last ?? 0;
  }

  /** Adds `number`, which must be larger than all existing elements. */
  add(number: number): void {
    const range = this.#ranges.at(-1);
    if (range?.last === number - 1) {
      range.last = number;
    } else {
      this.#ranges.push({ first: number, last: number });
    }
    this.#total += 1;
  }

  /** Returns a new set with the elements that satisfy `predicate`. */
  filter(predicate: (number: number) => boolean): NumberRanges {
    const filtered = new NumberRanges();
    for (const { first, last } of this.#ranges) {
      for (let number = first; number <= last; number++) {
        if (predicate(number)) {
          filtered.add(number);
        }
      }
    }
    return filtered;
  }

  has(number: number): boolean {
    let low = 0;
    let high = this.#ranges.length - 1;
    while (low <= high) {
      const middle = Math.floor((low + high) / 2);
      const range = this.#ranges[middle];
      if (range === undefined || number < range.first) {
        high = middle - 1;
      } else if (number > range.last) {
        low = middle + 1;
      } else {
        return true;
      }
    }
    return false;
  }
}
