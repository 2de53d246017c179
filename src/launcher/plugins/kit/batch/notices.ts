import { z } from 'zod'
import { durationWords } from '../../../../system/formats/format-duration.ts'
import { isFinalStatus, TIME_LIMIT_CODE } from '../../../service/job.ts'
import type { BatchRecord } from './record.ts'

type Change = Pick<BatchRecord, 'status' | 'statusCode' | 'statusMessage' | 'grantedSeconds'>

const settings = z.array(z.object({ name: z.string(), value: z.string() })).catch([])

/**
 * Adds to the message of a job what the batch system has said about it, and that it has shortened the time limit. Both stay
 * until the job ends, and afterwards if the time limit has ended it.
 */
export function withNotices<C extends Change>(
  job: Pick<BatchRecord, 'notice' | 'details'>,
  change: C,
  system: string,
): C {
  const { status, statusCode, statusMessage, grantedSeconds } = change
  if (isFinalStatus(status) && statusCode !== TIME_LIMIT_CODE) return change
  const wanted = Number(
    settings.parse(job.details.config).find(({ name }) => name === 'timeLimitSeconds')?.value,
  )
  const sentences = [
    statusMessage,
    grantedSeconds !== null && grantedSeconds < wanted
      ? `${system} has granted ${durationWords(grantedSeconds)} instead of ${durationWords(wanted)}.`
      : '',
    job.notice && `${system} says: ${job.notice}`,
  ]
  return { ...change, statusMessage: sentences.filter((each) => each !== '').join(' ') }
}
