import { z } from 'zod'
import { ROLES } from '../../auth/account-access.ts'
import { waysAnswer } from './sign-in-ways.ts'

/** The signed-in user and the server. */
export const meAnswer = z.object({
  user: z.string(),
  role: z
    .enum(ROLES)
    .describe("Administrators manage the nodes, and can see and stop all users' sessions."),
  host: z.string().describe('The name of the node.'),
  version: z.string().describe('The Atelier version.'),
  signIn: waysAnswer,
  hasCredentials: z.literal(true).optional().describe('Set if the site offers credentials.'),
  accessEndsAt: z.iso
    .datetime()
    .nullable()
    .describe(
      'When tokens and schedules stop unless the user signs in at the identity provider again; null if they do not.',
    ),
})

/** `meAnswer` as a type. */
export type MeJson = Readonly<z.input<typeof meAnswer>>
