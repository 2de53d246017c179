import t from 'tap'
import { requestRemoval, requestStop, type SendRequest } from '../../src/sessions/request-stop.ts'

/** Returns a node of release 0.5.0 with one session, and the DELETE requests that it gets. */
function oldNode(state: string) {
  const deletions: string[] = []
  const send: SendRequest = async (method, path, { ifMatch } = {}) => {
    if (method === 'POST') throw Object.assign(new Error('no route'), { code: 'NOT_FOUND' })
    if (method === 'DELETE') deletions.push(`${path} ${ifMatch}`)
    return { items: [{ id: 'a', state, version: 7 }] }
  }
  return { send, deletions }
}

t.test('a node of release 0.5.0 stops a session, but is never asked to remove one', async (t) => {
  const [running, ended] = [oldNode('Active'), oldNode('Stopped')]
  await requestStop(running.send, { id: 'a' }, { force: false })
  t.strictSame(running.deletions, ['/sessions/a?force=false "7"'])
  await requestStop(ended.send, { id: 'a' }, { force: true })
  await t.rejects(requestRemoval(ended.send, { id: 'a' }), /not upgraded yet/)
  t.strictSame(ended.deletions, [])
})
