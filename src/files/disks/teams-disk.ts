import { execFile } from 'node:child_process'
import { setTimeout as delay } from 'node:timers/promises'
import { diskScript, type FolderUse, parseDiskUse } from './disk-use.ts'

/** How long the dashboard waits for the disk, in ms. */
const WAIT_MS = 2000
/** A quota program that prints nothing, because the quota of the node's account does not matter. */
const NO_QUOTA = 'true'

/**
 * Returns a function that measures the disk of a directory. It uses the script for homes, so that one disk gets one name
 * and one size. A file system that hangs gives undefined, and gets no second request until it responds.
 */
export function directoryDisk(directory: string): () => Promise<FolderUse | undefined> {
  const env = { HOME: directory, PATH: '/usr/bin:/bin' }
  let running: Promise<FolderUse | undefined> | undefined
  return () => {
    running ??= new Promise<FolderUse | undefined>((resolve) => {
      execFile('/bin/sh', ['-c', diskScript(NO_QUOTA)], { env }, (_, printed) =>
        resolve(parseDiskUse(printed)),
      )
    }).finally(() => (running = undefined))
    return Promise.race([running, delay(WAIT_MS, undefined, { ref: false })])
  }
}

/** Returns the dashboard's row for the directory of team folders, and the name of the homes' row that it replaces. */
export function teamsRow(directory: string, { fileSystem, bytes }: FolderUse) {
  const name = `${directory} (team folders)`
  // With a project quota, the directory has a size of its own.
  if (bytes?.limit)
    return { fileSystem: { name, used: bytes.used, free: bytes.limit - bytes.used } }
  return {
    fileSystem: { ...fileSystem, name: `${fileSystem.name} with ${name}` },
    replaces: fileSystem.name,
  }
}
