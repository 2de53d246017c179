import { z } from 'zod'
import {
  parseUsedPrograms,
  programTitle,
  SESSION_MARK,
  type UsedProgram,
} from '../../ides/environments/used-programs.ts'
import type { ApiClient } from '../client/api-client.ts'

const programsAnswer = z.object({
  items: z.array(
    z.object({ language: z.enum(['python', 'r']), version: z.string(), path: z.string() }),
  ),
})

/** Asks which Python and R a job will run, and returns `programNotes`. Returns nothing if the server cannot say. */
export async function askProgramNotes(
  api: ApiClient,
  job: object,
  ofSession: string,
): Promise<readonly string[]> {
  try {
    const { items } = programsAnswer.parse(
      await api.request('POST', '/api/v1/job-choices/programs', job),
    )
    return programNotes(items, parseUsedPrograms(ofSession, SESSION_MARK))
  } catch {
    return []
  }
}

/** Names the programs of a job, with a warning for each one that is not the session's. */
export function programNotes(
  ofJob: readonly UsedProgram[],
  ofSession: readonly UsedProgram[],
): readonly string[] {
  return ofJob.flatMap((program) => {
    const { language, version, path } = program
    const own = ofSession.find((each) => each.language === language)
    const note = `The job will run ${programTitle(program)} (${path}).`
    // The packages of Python belong to its environment, and those of R to its version.
    if (own === undefined || (language === 'r' ? own.version === version : own.path === path))
      return [note]
    return [
      note,
      `Warning: This session runs ${programTitle(own)} (${own.path}), which has other packages. Choose it with --${language} and its id from "atelier versions".`,
    ]
  })
}
