import t from 'tap'
import { AppCookie } from '../../src/auth/app-passes.ts'
import { ClusterKey } from '../../src/auth/cluster-key.ts'
import { agentKey, sessionSecrets, SessionTokens } from '../../src/auth/credentials.ts'

// Running sessions and browsers keep these values during an upgrade, so a release must never change them.
const clusterKey = new ClusterKey(Buffer.alloc(32, 1))

t.test('every release derives the same token and secrets for a session', async (t) => {
  const session = { id: 'abc', epoch: 1, user: 'ann' }
  t.equal(
    new SessionTokens({ clusterKey, sessionOf: () => undefined, isRevoked: () => false }).tokenOf(
      session,
    ),
    'atl_session.abc.1.9OjZEnwCbnYjECHYQUBUyYH_3TL_L9xHgImkIwQ--Hc',
  )
  t.equal(sessionSecrets(clusterKey)(session), '4RvzcMW3hONdAUuT-1if5mzBfk4331GDw7Vf2vKvdK8')
  t.equal(
    agentKey(clusterKey)(session).toString('base64url'),
    'dGVLw2BlV3Qs4aWtrPT1i2Lupvag4w6Qes0LKjJVQ6A',
  )
})

t.test('every release reads the same cookie of a web app', async (t) => {
  const pass = { signIn: { id: 'i', user: 'ann', at: 0, renewedAt: 0, end: 0 }, home: 'h' }
  const content = Buffer.from(JSON.stringify({ app: '1--abc', ...pass })).toString('base64url')
  const cookie = `atelier-app-150d2ab6=${content}.qjoeq5lhxvEvgaF0_WYqseo5UVszX06uq5i2Xyzv7wI`
  t.match(new AppCookie({ clusterKey }).open({ cookie }, { id: 'abc', port: 1 }, false), pass)
})
