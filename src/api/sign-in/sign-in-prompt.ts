import { z } from 'zod'

/** A password sign-in for which PAM needs more than the password. */
export const signInPrompt = z
  .object({
    node: z.string().describe('The node at which the sign-in began. Any node accepts the answer.'),
    conversation: z
      .string()
      .describe('A secret that continues the sign-in once, within 3 minutes.'),
    messages: z
      .array(z.object({ text: z.string(), isError: z.boolean() }))
      .readonly()
      .describe("PAM's new messages for the user, as plain text."),
    prompt: z
      .object({ text: z.string(), isSecret: z.boolean() })
      .nullable()
      .describe(
        'What the user must enter. Null while PAM waits for something else, such as an approval on a phone: continue at once without an answer.',
      ),
  })
  .meta({ id: 'SignInPrompt', description: 'What PAM needs to continue a sign-in.' })

export type SignInPrompt = Readonly<z.input<typeof signInPrompt>>
