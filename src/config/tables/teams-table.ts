import { z } from 'zod'
import { KEY_FACTS, optionalPath } from '../key-facts.ts'
import { LIMITS_NAME } from './limits-table.ts'

/** `[teams]`: folders that users share. */
export const teamsTable = z
  .strictObject({
    directory: optionalPath({
      description:
        'The directory of team folders, outside the homes. It needs POSIX or NFS 4 ACLs, and the same path on all servers.',
      otherwise: 'no team folders',
      example: '/srv/teams',
    }),
    creators: z.array(z.string().regex(LIMITS_NAME)).default(['*']).register(KEY_FACTS, {
      description:
        'The users that may create team folders, besides administrators: all users ("*"), groups ("@" and the name), and single users.',
      right: 'a list of "*", "@" and the name of a group, or the name of a user',
      reloadable: true,
    }),
  })
  .prefault({})
