import { checkPipelines } from '../../rules/pipelines.ts'
import { checkAccess } from './access.ts'
import { checkAudience } from './audience.ts'
import { checkLeftovers } from './leftovers.ts'
import { checkResults } from './results.ts'
import { checkSecrets } from './secrets.ts'
import { checkService } from './service.ts'
import { checkState } from './state.ts'
import { checkWork } from './work.ts'

/** The rules of the lab, each as a pure function of a history. */
export const LAB_RULES = {
  work: checkWork,
  state: checkState,
  results: checkResults,
  pipelines: checkPipelines,
  service: checkService,
  access: checkAccess,
  audience: checkAudience,
  secrets: checkSecrets,
  leftovers: checkLeftovers,
} as const
