import type { Action } from '../lab.ts'
import { changeAccount, createPerson, endWork, setRole, setSecret, withOneOf } from '../people.ts'
import { writeScripts } from '../scripts.ts'
import { patiently } from '../person.ts'
import { findAccount } from '../../../../src/system/accounts/accounts.ts'

/** Locks a person, deletes the account and erases the user, whose files stay. A newcomer takes the place. */
export const erasePerson: Action = {
  weight: 1,
  run(turn) {
    const { lab, random } = turn
    return withOneOf(turn, lab.people.slice(lab.teams.length), async (person) => {
      await endWork(lab, person)
      const newcomer = await createPerson(lab, [])
      await writeScripts(lab, newcomer, newcomer.home)
      await setSecret(lab, newcomer)
      await lab.administrator.insist('PUT', `/users/${person.name}/lock`, {})
      if (!person.isAssigned) await changeAccount(person, 'userdel')
      lab.people[lab.people.indexOf(person)] = newcomer
      for (const { roles } of lab.teams) roles.delete(person)
      await lab.administrator.insist('DELETE', `/users/${person.name}`)
      await patiently(
        `the account of ${person.id} is gone`,
        async () => !(await findAccount(person.name)),
      )
      lab.recorder.add('erased', { person: person.id })
      await newcomer.inTurn(() => setRole(lab, random.pick(lab.teams), newcomer, 'editor'))
    })
  },
}
