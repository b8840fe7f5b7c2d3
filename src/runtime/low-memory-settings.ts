/**
 * Node settings that minimize an agent's memory use. An agent mostly waits, so computation speed does not matter. On
 * Node 24.21, an idle agent uses 97 MB without these settings and 71 MB with them. Of that, 52 MB are pages of the Node
 * binary that all agents on a machine share.
 */

/** No optimizing compiler, no WebAssembly, and a young generation of 1 MiB. */
const LOW_MEMORY_NODE_FLAGS: readonly string[] = [
  '--max-semi-space-size=1',
  '--optimize-for-size',
  '--no-opt',
  '--lite-mode',
  '--v8-pool-size=1',
];

/**
 * Returns the Node flags for `program`. TypeScript sources run without lite mode, because type stripping needs
 * WebAssembly.
 */
export function lowMemoryNodeFlagsFor(program: string): readonly string[] {
  return program.endsWith('.ts')
    ? LOW_MEMORY_NODE_FLAGS.filter((flag) => flag !== '--lite-mode')
    : LOW_MEMORY_NODE_FLAGS;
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
