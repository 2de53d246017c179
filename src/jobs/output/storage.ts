// The calls of node:fs for the directory of job output, which may be on a file server. While that server is away, each
// call keeps one of the four threads that Node shares among all files, host names, compression and database logins. So
// these calls get two threads, and the others wait here.
import * as fs from 'node:fs/promises'
import { dirname } from 'node:path'
import { Semaphore } from '../../system/semaphore.ts'

const threads = new Semaphore({ atOnce: 2 })

/** The type of NFS in statfs(2). */
const NFS = 0x6969

export interface StoredFile {
  read(bytes: Buffer, from: number, length: number, at: number): Promise<{ bytesRead: number }>
  write(bytes: Buffer, from: number, length: number, at: number): Promise<{ bytesWritten: number }>
  stat(): Promise<{ readonly size: number }>
  truncate(size: number): Promise<void>
  close(): Promise<void>
}

/** Runs calls of node:fs that follow each other, when a thread is free for them. Calls must not be nested. */
export function onStorage<T>(work: (calls: Omit<typeof fs, 'open'>) => Promise<T>): Promise<T> {
  return threads.take(() => work(fs))
}

/** Opens a file, and creates it for this account only if the flags say so. */
export async function openStored(path: string, flags: number): Promise<StoredFile> {
  const file = await threads.take(async () =>
    fs.open(path, flags | (await cacheFlag(path, flags)), 0o600),
  )
  return {
    read: (...args) => threads.take(() => file.read(...args)),
    write: (...args) => threads.take(() => file.write(...args)),
    stat: () => threads.take(() => file.stat()),
    truncate: (size) => threads.take(() => file.truncate(size)),
    close: () => threads.take(() => file.close()),
  }
}

/**
 * Writes to NFS bypass the cache. Each program that the node starts, such as getent(1), first closes its copies of our
 * files, which sends cached writes to the file server. The whole node would wait for that, because Node waits for the
 * start. NFS needs no alignment for O_DIRECT.
 */
async function cacheFlag(path: string, flags: number): Promise<number> {
  const { O_DIRECT, O_RDWR, O_WRONLY } = fs.constants
  if ((flags & (O_RDWR | O_WRONLY)) === 0) return 0
  return (await fs.statfs(dirname(path))).type === NFS ? O_DIRECT : 0
}
