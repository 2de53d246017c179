import type { Action } from '../lab.ts'
import { setSecret } from '../people.ts'

/** Replaces the person's secret. */
export const changeSecret: Action = {
  weight: 2,
  run({ lab, person, about }) {
    about(person.id)
    return setSecret(lab, person)
  },
}
