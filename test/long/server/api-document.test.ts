import t from 'tap'
import { signIn, type SessionResponse } from '../../fixtures/api.ts'
import { sendAnything, startDocumentedAtelier } from '../../fixtures/documented-atelier.ts'

t.test('thousands of random requests get only documented responses', async (t) => {
  const documented = await startDocumentedAtelier(t)
  const user = await signIn(documented.atelier.signInLink)
  const wanted = { ide: 'jupyterlab' }
  const { body } = await user.request<SessionResponse>('POST', '/api/v1/sessions', wanted)
  await sendAnything(t, documented, { signedIn: { cookie: user.cookie }, id: body.id, runs: 200 })
})
