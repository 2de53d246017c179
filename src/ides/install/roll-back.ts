import { tryLock } from '../../system/process-lock.ts'
import type { BuiltInIde } from '../../config/ide-names.ts'
import { linkedFrom, publishBuild } from './directory.ts'
import { familyOf, familyPaths, readBuild, whyBroken } from './installed.ts'

/** The versions of the IDE before and after a rollback, or the reason why nothing has changed. */
type Rollback = { readonly from: string; readonly to: string } | { readonly refusal: string }

/** Swaps the current and the previous build of an IDE in the IDEs' folder. */
export async function rollBack(directory: string, ide: BuiltInIde): Promise<Rollback> {
  const paths = familyPaths(directory, familyOf(ide))
  const installed = await readBuild(paths.link)
  if (installed === undefined)
    return { refusal: `Atelier has not installed ${ide} in ${directory}.` }
  const elsewhere = await linkedFrom(directory, installed.build)
  if (elsewhere !== undefined) {
    return { refusal: `${ide} is linked from ${elsewhere}. Roll it back there.` }
  }
  const lock = await tryLock(paths.lock)
  if (lock === undefined) {
    return { refusal: `${ide} is being installed. Wait for the installation, or stop it.` }
  }
  try {
    const previous = await readBuild(paths.previous)
    if (previous === undefined) {
      return { refusal: `${ide} has no previous build in ${directory}. The next update keeps one.` }
    }
    const why = await whyBroken(previous.build)
    if (why !== undefined) return { refusal: `The previous build of ${ide} does not work. ${why}` }
    await publishBuild(paths, previous.build)
    const [from = '', to = ''] = [installed, previous].map((each) => each.installed.versions[ide])
    return { from, to }
  } finally {
    await lock.release()
  }
}
