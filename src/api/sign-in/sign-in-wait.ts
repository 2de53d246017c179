import { z } from 'zod'

/** A first sign-in that waits for its turn. */
export const signInWait = z
  .object({
    node: z.string().describe('The node at which the sign-in waits. Any node accepts the ticket.'),
    ticket: z.string().describe('A secret that continues the sign-in at `POST /sign-in/queue`.'),
    ahead: z.int().describe('The number of earlier sign-ins that have not finished.'),
  })
  .meta({ id: 'SignInWait', description: 'A first sign-in that waits for its turn.' })

export type SignInWait = Readonly<z.input<typeof signInWait>>
