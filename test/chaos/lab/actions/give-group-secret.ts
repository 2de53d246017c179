import type { Action } from '../lab.ts'
import { newMark } from '../marks.ts'

/** Gives a secret to the group of a person, as a variable or as a file. */
export const giveGroupSecret: Action = {
  weight: 2,
  async run({ lab, random, about }) {
    const { id } = random.pick(lab.people)
    about(id)
    const secret = { valueBase64: btoa(newMark('secret', id)), isFile: random.chance(50) }
    await lab.administrator.api('PUT', `/group-secrets/COURSE_KEY?group=lab-${id}`, secret)
  },
}
