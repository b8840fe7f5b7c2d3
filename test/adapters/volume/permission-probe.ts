/** Reads the volume at the path in its first argument, tries to write to it, and prints both results as JSON. */
import { createFileVolumeStore } from '../../../src/adapters/volume/filesystem-member-volume.ts';
import { systemClock } from '../../../src/runtime/clock.ts';

const [root] = process.argv.slice(2);
if (root === undefined) {
  throw new Error('usage: permission-probe.ts VOLUME');
}
const store = createFileVolumeStore(root, systemClock);
const volume = await store.read(new AbortController().signal);
const refusal = await store
  .quarantineData('RemovedData', 'It was removed.')
  .catch((error: Error) => error.message);
process.stdout.write(JSON.stringify({ volume, refusal }));
