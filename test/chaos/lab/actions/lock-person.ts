import { type Action, excuse } from '../lab.ts'
import { withOneOf } from '../people.ts'
import { patiently } from '../person.ts'

/** Locks and unlocks a person. That ends sign-ins, tokens, schedules and waiting jobs, but no running program. */
export const lockPerson: Action = {
  weight: 2,
  run(turn) {
    const { lab } = turn
    return withOneOf(turn, lab.people, async (person) => {
      excuse(lab, 'stopped', (each) => each.person === person && each.title !== undefined)
      await lab.administrator.insist('PUT', `/users/${person.name}/lock`, {})
      await patiently(
        'the sign-in ends',
        async () => (await person.request('GET', '/me')).status === 401,
      )
      await lab.administrator.insist('DELETE', `/users/${person.name}/lock`)
      person.laptop = undefined
      await person.signIn()
    })
  },
}
