/**
 * The volume could not be read: permission denied, an I/O error, a stale mount, or a file in place of a directory. This
 * says nothing about the volume's contents, and never means that it is empty (F21). The caller reports the volume as
 * unreadable and retries.
 */
export class VolumeUnreadableError extends Error {
  override readonly name = 'VolumeUnreadableError';
  readonly code = 'VOLUME_UNREADABLE';
}
