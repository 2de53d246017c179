import { changeFiles, withFolder } from '../folders.ts'
import { type Action, pathOf, writableFolders } from '../lab.ts'

/** Copies a folder into the folder `copies` of a home or team. The rule of work ignores those, because they would hide a loss. */
export const copyFolder: Action = {
  weight: 2,
  run(turn) {
    const { lab, person, random } = turn
    return withFolder(turn, async (original) => {
      const folder = `${random.pick(writableFolders(lab, person))}/copies`
      await person.shell(`mkdir -p ${folder}`)
      await changeFiles(person, 'copy', pathOf(original), { folder, ifExists: 'keepBoth' })
    })
  },
}
