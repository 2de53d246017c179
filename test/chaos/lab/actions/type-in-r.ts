import { errorOf } from '../../users/client.ts'
import { inBackground, startWriter } from '../folders.ts'
import type { Action } from '../lab.ts'
import { PATIENCE_MS, patiently } from '../person.ts'
import { sessionOf } from '../sessions.ts'

/** Starts a writer from RStudio's console. R must still know how many lines it has run. */
export const typeInR: Action = {
  weight: 3,
  async run(turn) {
    const session = await sessionOf(turn, 'rstudio')
    const { client } = turn.person
    const call = async (method: string, params: unknown[], clientId?: string) => {
      // R only requires that the header and the cookie agree.
      const headers = {
        'x-rs-csrf-token': 'lab',
        cookie: `rs-csrf-token=lab; ${client.cookieFor('/')}`,
      }
      const request = { headers, body: { method, params, clientId }, patience: PATIENCE_MS }
      const answer = await client.request<{ result?: { clientId: string }; error?: object }>(
        'POST',
        `${session.url}rpc/${method}`,
        request,
      )
      if (answer.status !== 200 || answer.body.error)
        throw new Error(`${method}: ${errorOf(answer)}`)
      return answer.body.result?.clientId ?? ''
    }
    const { id, inputs } = session.console ?? { id: await call('client_init', []), inputs: 0 }
    session.console = undefined
    await startWriter(turn, { session: session.id }, async (words) => {
      const check = inputs === 0 ? '' : `stopifnot(inputs == ${inputs});`
      await call(
        'console_input',
        [`{ ${check} inputs <- ${inputs + 1}; system("${inBackground(words)}") }`, '', 0],
        id,
      )
      await patiently('R runs the line', () =>
        turn.lab.journal.hasReported(words[1] ?? '', 'wrote', 'failed'),
      )
    })
    session.console = { id, inputs: inputs + 1 }
  },
}
