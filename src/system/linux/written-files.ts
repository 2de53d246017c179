import { constants, lstatSync, readdirSync, readlinkSync } from 'node:fs'
import { tryOr } from '../fallbacks.ts'

/**
 * Returns the paths, in latin1, that programs on this machine have open for writing. Without root, it sees only the
 * caller's own programs. It touches none of these files, so a stalled file server cannot block it.
 */
export function writtenFiles(): ReadonlySet<string> {
  const paths = new Set<string>()
  for (const pid of readdirSync('/proc').filter((name) => /^\d+$/.test(name))) {
    for (const descriptor of tryOr(() => readdirSync(`/proc/${pid}/fd`), [])) {
      const link = `/proc/${pid}/fd/${descriptor}`
      // The mode of the link shows how the file was opened.
      const isWritten = tryOr(() => lstatSync(link).mode & constants.S_IWUSR, 0) !== 0
      if (isWritten) paths.add(tryOr(() => readlinkSync(link, 'latin1'), ''))
    }
  }
  return paths
}
