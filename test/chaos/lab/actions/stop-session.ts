import { type Action, excuse } from '../lab.ts'
import { removeSessions } from '../sessions.ts'

/** Stops a session, which may end only the programs in it. */
export const stopSession: Action = {
  weight: 1,
  async run({ lab, person, random, about }) {
    if (person.sessions.size === 0) return
    const { id } = random.pick([...person.sessions.values()])
    about(id)
    excuse(lab, 'stopped', ({ session }) => session === id)
    await removeSessions(person, (each) => each === id)
  },
}
