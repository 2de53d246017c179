import { submitPipeline } from '../../users/pipeline.ts'
import type { Action } from '../lab.ts'

/** Submits a sweep of which one job needs a retry, and a step after it. */
export const runPipeline: Action = {
  weight: 2,
  async run({ lab, person, about }) {
    const name = lab.newName('pipeline-')
    about(name)
    const post = async (path: string, body: object) =>
      (await person.api<{ id: string }>('POST', path, body)).id
    await submitPipeline(post, lab.site.witness, name)
  },
}
