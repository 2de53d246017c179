import { PIPELINE_RETRIES, PIPELINE_ROWS } from '../rules/pipelines.ts'
import type { Witness } from '../site/witness.ts'

/** Sends a POST, and returns the id of what it has created; undefined if that is unknown. */
type Post = (path: string, body: object) => Promise<string | undefined>

/** Submits a sweep with retries, and a step after it. Returns the id of the step. */
export async function submitPipeline(
  post: Post,
  witness: Witness,
  name: string,
): Promise<string | undefined> {
  const job = { script: witness.pipelineScript, args: [witness.file, name] }
  const request = { ...job, retries: PIPELINE_RETRIES }
  const sweep = await post('/sweeps', {
    request,
    names: ['row'],
    rows: PIPELINE_ROWS.map((row) => [row]),
  })
  return sweep && post('/jobs', { ...job, args: [...job.args, 'step'], after: [sweep] })
}
