import { constants } from 'node:fs'
import type { OutputFiles } from './output-files.ts'
import { onStorage, openStored, type StoredFile } from './storage.ts'

export interface OutputHandles {
  readonly output: StoredFile
  readonly streams: StoredFile
  readonly lines: StoredFile
}

/**
 * Opens the files for writing, and creates them if necessary, readable only by this account. Throws
 * the errors of node:fs.
 */
export async function openForWriting(files: OutputFiles): Promise<OutputHandles> {
  await onStorage((fs) => fs.mkdir(files.directory, { recursive: true, mode: 0o700 }))
  return openAll(files, constants.O_RDWR | constants.O_CREAT)
}

/** Opens the files for reading. Throws ENOENT if they do not exist. */
export async function openForReading(files: OutputFiles): Promise<OutputHandles> {
  return openAll(files, constants.O_RDONLY)
}

export async function closeHandles(handles: OutputHandles): Promise<void> {
  for (const handle of [handles.output, handles.streams, handles.lines]) await handle.close()
}

async function openAll(files: OutputFiles, flags: number): Promise<OutputHandles> {
  const opened: StoredFile[] = []
  const openOne = async (path: string) => {
    const handle = await openStored(path, flags | constants.O_NOFOLLOW)
    opened.push(handle)
    return handle
  }
  try {
    // Open the output last: if it exists, the others exist too.
    const streams = await openOne(files.streams)
    const lines = await openOne(files.lines)
    return { streams, lines, output: await openOne(files.output) }
  } catch (error) {
    for (const handle of opened) await handle.close()
    throw error
  }
}
