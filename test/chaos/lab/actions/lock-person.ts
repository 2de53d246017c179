import type { UserJson } from '../../../../src/api/users/user-json.ts'
import { type Action, excuse } from '../lab.ts'
import { withOneOf } from '../people.ts'
import { patiently } from '../person.ts'

/** Locks and unlocks a person. That ends sign-ins, tokens, schedules and waiting jobs, but no running program. A late unlock must fail. */
export const lockPerson: Action = {
  weight: 2,
  run(turn) {
    const { lab } = turn
    return withOneOf(turn, lab.people, async (person) => {
      excuse(lab, 'stopped', (each) => each.person === person && each.title !== undefined)
      const path = `/users/${person.name}`
      const { accessVersion } = await lab.administrator.insist<UserJson>('GET', path)
      await lab.administrator.insist('PUT', `${path}/lock`, {})
      await patiently(
        'the sign-in ends',
        async () => (await person.request('GET', '/me')).status === 401,
      )
      try {
        await lab.administrator.sendLate('DELETE', `${path}/lock?accessVersion=${accessVersion}`)
      } finally {
        await lab.administrator.insist('DELETE', `${path}/lock`)
        person.laptop = undefined
        await person.signIn()
      }
    })
  },
}
