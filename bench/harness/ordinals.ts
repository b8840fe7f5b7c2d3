/** Returns the ordinals from `first` to `size` - 1, which are the members added when growing from `first` to `size`. */
export function ordinalsBelow(size: number, first = 0): readonly number[] {
  return Array.from({ length: Math.max(0, size - first) }, (_, index) => first + index);
}
