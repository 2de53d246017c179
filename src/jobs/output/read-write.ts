import type { StoredFile } from './storage.ts'

/** Reads `length` bytes at `position`, or fewer at the end of the file. */
export async function readAt(file: StoredFile, position: number, length: number): Promise<Buffer> {
  const bytes = Buffer.allocUnsafe(length)
  let read = 0
  while (read < length) {
    const { bytesRead } = await file.read(bytes, read, length - read, position + read)
    if (bytesRead === 0) break
    read += bytesRead
  }
  return bytes.subarray(0, read)
}

/** Writes all bytes at `position`. After an error the call can be repeated. */
export async function writeAt(file: StoredFile, position: number, bytes: Buffer): Promise<void> {
  let written = 0
  while (written < bytes.length) {
    const rest = bytes.length - written
    written += (await file.write(bytes, written, rest, position + written)).bytesWritten
  }
}
