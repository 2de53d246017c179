import { startWriter } from '../folders.ts'
import { placeOfShellJob } from '../images.ts'
import type { Action } from '../lab.ts'
import { newMark } from '../marks.ts'

/** Submits a writer as a job. Later jobs may have to wait for it. */
export const writeInJob: Action = {
  weight: 5,
  run(turn) {
    const title = newMark('title', turn.person.id)
    return startWriter(turn, { title }, ([script, ...args]) =>
      turn.person.api('POST', '/jobs', { name: title, script, args, ...placeOfShellJob(turn) }),
    )
  },
}
