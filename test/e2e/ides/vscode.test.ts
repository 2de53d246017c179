import t from 'tap'
import { realIdes } from '../../fixtures/sessions/real-ides.ts'
import { endSession } from '../../fixtures/shared-atelier.ts'

t.test('VS Code uses the port proxy of Atelier', async (t) => {
  const { user } = await realIdes()
  const session = await user.start('vscode')
  const { url } = session
  const page = await (await user.fetch(`${url}?folder=/`)).text()
  t.match(page.replaceAll('&quot;', '"'), `"proxyEndpointTemplate":"/apps/${session.id}/{{port}}/"`)
  t.equal((await user.fetch(`${url}proxy/22/`)).status, 403, 'the port proxy of VS Code is blocked')
  await endSession(user, session)
})
