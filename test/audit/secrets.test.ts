import t from 'tap'
import { newBearerToken } from '../../src/auth/bearer.ts'
import { ClusterKey } from '../../src/auth/cluster-key.ts'
import { SignInCookie } from '../../src/auth/credentials.ts'
import { signInAddress } from '../../src/supervisor/sign-in-link.ts'
import { secretsIn } from '../fixtures/secrets.ts'
import { CLUSTER_KEY } from './fixtures.ts'

t.test('the check of all test logs recognises the secrets that Atelier creates', async (t) => {
  const cookie = new SignInCookie({ clusterKey: new ClusterKey(CLUSTER_KEY) })
  const signIn = { id: 'a', user: 'ann', at: 0, renewedAt: 0, end: 1000 }
  for (const secret of [
    newBearerToken(),
    await cookie.seal(signIn, false),
    signInAddress('http://node', newBearerToken().slice(4), '/jobs'),
    'postgres://atelier:hidden@db/atelier',
  ]) {
    t.equal(secretsIn(`{"msg":"ok"}\n{"err":"${secret}"}`).length, 1, secret)
  }
  t.strictSame(secretsIn('postgres://atelier@db:5432/atelier /sign-in atl_'), [])
})
