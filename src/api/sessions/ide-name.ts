import { z } from 'zod'
import { IDE_NAME, IDE_NAMES } from '../../config/ide-names.ts'

const NAMES = `${IDE_NAMES.join(', ')}, or the name of one of /apps`

/** What a session runs. */
export const ideName = z
  .string({ error: `must be ${NAMES}` })
  .regex(IDE_NAME)
  .describe(`${NAMES}.`)
