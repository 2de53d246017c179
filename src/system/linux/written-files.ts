import { constants, lstatSync, readdirSync, readFileSync, readlinkSync } from 'node:fs'
import { tryOr } from '../fallbacks.ts'
import { printableName } from './process-name.ts'

/**
 * Returns the paths, in latin1, that programs on this machine have open for writing. Without root, it sees only the
 * caller's own programs. It touches none of these files, so a stalled file server cannot block it.
 */
export function writtenFiles(): ReadonlySet<string> {
  const paths = new Set<string>()
  for (const pid of pids()) {
    for (const descriptor of tryOr(() => readdirSync(`/proc/${pid}/fd`), [])) {
      const link = `/proc/${pid}/fd/${descriptor}`
      // The mode of the link shows how the file was opened.
      const isWritten = tryOr(() => lstatSync(link).mode & constants.S_IWUSR, 0) !== 0
      if (isWritten) paths.add(tryOr(() => readlinkSync(link, 'latin1'), ''))
    }
  }
  return paths
}

/** Returns the name and id of a program whose working directory, in latin1, is wanted. It sees what `writtenFiles` sees. */
export function programWorkingIn(isWanted: (folder: string) => boolean): string | undefined {
  const pid = pids().find((each) =>
    tryOr(() => isWanted(readlinkSync(`/proc/${each}/cwd`, 'latin1')), false),
  )
  if (pid === undefined) return undefined
  const name = tryOr(() => readFileSync(`/proc/${pid}/comm`, 'latin1').trim(), '')
  return `${printableName(name)} (process ${pid})`
}

function pids(): readonly string[] {
  return readdirSync('/proc').filter((name) => /^\d+$/.test(name))
}
