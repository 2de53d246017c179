import { z } from 'zod'
import { ROLES } from '../../auth/account-access.ts'
import { RIGHTS } from '../../config/tables/roles-table.ts'
import { textList, time, trueOrMissing } from '../response-fields.ts'
import { waysResponse } from './sign-in-ways.ts'

export const meResponse = z.object({
  user: z.string(),
  role: z
    .enum(ROLES)
    .describe("Administrators manage the nodes, and can see and stop all users' sessions."),
  onlyReads: trueOrMissing.describe('Set for a user who can only open publications.'),
  roles: textList.readonly().describe('The roles that the configuration gives the user.'),
  rights: z
    .array(z.enum(RIGHTS))
    .readonly()
    .describe('The rights over other users. A token needs the scope "admin" for them.'),
  secretGroups: textList
    .readonly()
    .optional()
    .describe('The groups whose secrets a role lets the user set.'),
  host: z.string().describe('The name of the node.'),
  version: z.string().describe('The Atelier version.'),
  signIn: waysResponse,
  hasCredentials: trueOrMissing.describe('Set if the site offers credentials.'),
  hasMail: trueOrMissing.describe('Set if the site sends mail.'),
  accessEndsAt: time
    .nullable()
    .describe(
      'When tokens and schedules stop unless the user signs in at the identity provider again; null if they do not.',
    ),
  mustSignInAgain: z
    .boolean()
    .describe(
      'True if the identity provider could not confirm the user, so that access ends soon.',
    ),
})

export type MeJson = Readonly<z.input<typeof meResponse>>
