/** Node settings that minimize an agent's memory use (ADR 0007). A settled agent mostly waits, so it needs no speed. */
import { setFlagsFromString } from 'node:v8';

/**
 * A young generation of 1 MiB, and one background thread. Most other V8 flags would make Node reject the code cache of
 * its built-in modules, and compile them at every start.
 */
export const LOW_MEMORY_NODE_FLAGS: readonly string[] = ['--max-semi-space-size=1', '--v8-pool-size=1'];

/**
 * Turns off V8's machine code compilers, and keeps the heap small. Call this after all modules are loaded. V8 reads these
 * flags whenever it decides to compile a function or to grow the heap, so they can change while it runs.
 */
export function preferLowMemory(): void {
  setFlagsFromString('--no-turbofan --no-maglev --no-sparkplug --optimize-for-size');
}

/**
 * glibc retains the memory that startup freed, unless larger allocations use mmap and are returned to the kernel. Two
 * threads are enough for a few small files.
 */
export const LOW_MEMORY_ENVIRONMENT: Readonly<Record<string, string>> = {
  MALLOC_ARENA_MAX: '1',
  MALLOC_MMAP_THRESHOLD_: '16384',
  MALLOC_MMAP_MAX_: '100000',
  MALLOC_TOP_PAD_: '16384',
  MALLOC_TRIM_THRESHOLD_: '32768',
  UV_THREADPOOL_SIZE: '2',
};
