import { join } from 'node:path'
import { type Action, clusterOf } from '../lab.ts'
import { newMark } from '../marks.ts'

/** Submits a job that fails with a private message, which its mail must not have. */
export const failJob: Action = {
  weight: 2,
  async run(turn) {
    const { lab, person, about } = turn
    const script = join(person.home, `${lab.newName('broken-')}.sh`)
    about(script)
    await person.shell(`cat >${script}`, 'echo "Error: $(cat "$0.txt")" >&2; exit 1\n')
    await person.shell(`cat >${script}.txt`, newMark('output', person.id))
    await person.api('POST', '/jobs', {
      name: newMark('title', person.id),
      script,
      notify: { mail: true },
      ...clusterOf(turn),
    })
  },
}
