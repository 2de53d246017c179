import { changeFiles, isWrittenTo } from '../folders.ts'
import { type Action, excuse, writableFolders } from '../lab.ts'

/** Restores a folder that the person has removed, or deletes it for good. */
export const openBin: Action = {
  weight: 4,
  async run(turn) {
    const { lab, person, random, about } = turn
    const folder = [...lab.folders].find(
      ({ removed, place }) =>
        removed?.by === person && writableFolders(lab, person).includes(place),
    )
    if (folder?.removed === undefined) return
    about(folder.name)
    lab.folders.delete(folder)
    if (random.chance(30) && !isWrittenTo(turn, folder)) {
      excuse(lab, 'deleted', (program) => program.folder === folder)
      await changeFiles(person, 'erase', folder.removed.path)
      return
    }
    await changeFiles(person, 'restore', folder.removed.path)
    folder.removed = undefined
    lab.folders.add(folder)
  },
}
