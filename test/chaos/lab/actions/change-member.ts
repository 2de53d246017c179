import { type Action, excuse } from '../lab.ts'
import { setRole, withOneOf } from '../people.ts'

/** Adds a member, removes one, or changes a role. The programs of all others must continue. */
export const changeMember: Action = {
  weight: 10,
  run(turn) {
    const { lab, random } = turn
    const team = random.pick(lab.teams)
    return withOneOf(
      turn,
      lab.people.filter((each) => each !== team.owner),
      (person) => {
        const roles = ['editor', 'editor', 'editor', 'reader', 'none'] as const
        const role = random.pick(
          roles.filter((each) => each !== (team.roles.get(person) ?? 'none')),
        )
        if (role !== 'editor')
          excuse(
            lab,
            'no access',
            (each) => each.person === person && !each.script?.startsWith(person.home),
          )
        return setRole(lab, team, person, role === 'none' ? undefined : role)
      },
    )
  },
}
