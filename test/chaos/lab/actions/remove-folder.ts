import { changeFiles, withFolder } from '../folders.ts'
import { type Action, pathOf } from '../lab.ts'

/** Puts a folder into the bin. */
export const removeFolder: Action = {
  weight: 3,
  run: (turn) =>
    withFolder(turn, async (folder) => {
      folder.removed = {
        by: turn.person,
        path: await changeFiles(turn.person, 'remove', pathOf(folder)),
      }
    }),
}
