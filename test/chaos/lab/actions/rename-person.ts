import type { Action } from '../lab.ts'
import { newMark } from '../marks.ts'
import { changeAccount, endWork, untilTeamsReady, withOneOf } from '../people.ts'

/** Renames an account and its user. The person keeps files, teams and secrets, and logs in again on the laptop. */
export const renamePerson: Action = {
  weight: 2,
  run(turn) {
    const { lab } = turn
    const renamable = lab.people.filter(({ isAssigned }) => !isAssigned)
    return withOneOf(turn, renamable, async (person) => {
      const to = newMark('login', person.id)
      await endWork(lab, person)
      await changeAccount(person, 'usermod', '--login', to)
      await lab.administrator.insist('POST', `/users/${person.name}/rename`, { to })
      person.laptop = undefined
      await person.signIn(to)
      await untilTeamsReady(lab)
    })
  },
}
