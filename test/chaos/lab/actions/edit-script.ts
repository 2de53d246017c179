import { dirname } from 'node:path'
import { type Action, writableFolders } from '../lab.ts'
import { saveScript } from '../scripts.ts'

/** Edits a script that the person or a colleague has recently submitted. */
export const editScript: Action = {
  weight: 8,
  async run({ lab, person, random, about }) {
    const scripts = lab.programs
      .flatMap(({ script }) => script ?? [])
      .filter((script) => writableFolders(lab, person).includes(dirname(script)))
    if (scripts.length === 0) return
    const script = random.pick(scripts.slice(-2))
    about(script)
    await saveScript(lab, person, script)
  },
}
