import t from 'tap'
import { type SignedInParts, signedIn } from '../../../src/api/sign-in/signed-in.ts'

t.test(
  'pages without a key keep their rights while a node of an earlier release runs',
  async (t) => {
    for (const allHaveKeys of [false, true]) {
      const parts = {
        signIns: {
          visitor: async () => ({ signIn: { id: 'a' }, user: 'boss', role: 'administrator' }),
          renewal: async () => undefined,
          follow: () => () => undefined,
        },
        pageKeys: { senderOf: () => 'other-page' },
        allPagesHaveKeys: () => allHaveKeys,
        isSecure: () => true,
      } as unknown as SignedInParts
      const ctx = { req: { method: 'GET', headers: {} }, res: { once() {} }, state: {}, set() {} }
      await signedIn(parts)(ctx as never, async () => undefined)
      t.match(ctx.state, {
        mayUsePower: !allHaveKeys,
        role: allHaveKeys ? 'user' : 'administrator',
      })
    }
  },
)
