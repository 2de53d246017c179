import { spawn } from 'node:child_process'
import { existsSync, statfsSync } from 'node:fs'
import { join } from 'node:path'
import { programText } from '../../../system/program-text.ts'

const REMOVE = programText(new URL('remove-temporary.sh', import.meta.url))

/** In order of preference, because sites give /tmp more room if it is on disk. */
const PARENTS = ['/tmp', '/var/tmp']
/** tmpfs and ramfs in statfs(2). Their files count toward the memory limit of the job that writes them. */
const IN_MEMORY = [0x01021994, 0x858458f6]

/** Returns the path for the TMPDIR of a job, on a disk if possible. It is short, because programs put sockets there. */
export function temporaryFolder(id: string, parents = PARENTS): string {
  const isOnDisk = (parent: string) =>
    existsSync(parent) && !IN_MEMORY.includes(statfsSync(parent).type)
  return folderIn(parents.find(isOnDisk) ?? '/tmp', id)
}

/** Begins to remove the TMPDIR of a job. That may take long, so the process outlives the plugin. */
export function removeTemporaryFolder(id: string): void {
  const folders = PARENTS.map((parent) => folderIn(parent, id)).filter((each) => existsSync(each))
  if (folders.length === 0) return
  spawn('/bin/sh', ['-c', REMOVE, 'remove-temporary', ...folders], {
    cwd: '/',
    detached: true,
    stdio: 'ignore',
  })
    .on('error', () => {})
    .unref()
}

/** systemd/tmpfiles.d/atelier.conf has this name too. */
function folderIn(parent: string, id: string): string {
  return join(parent, `atelier-tmp-${id}`)
}
