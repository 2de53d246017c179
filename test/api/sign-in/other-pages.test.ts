import t from 'tap'
import { type SignedInDeps, signedIn } from '../../../src/api/sign-in/signed-in.ts'

t.test("a page that is not Atelier's own lacks the rights of an administrator", async (t) => {
  for (const [sender, mayUsePower, role] of [
    ['own-page', true, 'administrator'],
    ['other-page', false, 'user'],
  ]) {
    const deps = {
      signIns: {
        reader: async () => ({ signIn: { id: 'a' }, user: 'boss', role: 'administrator' }),
        renewal: async () => undefined,
        follow: () => () => undefined,
      },
      accounts: { accessCheck: () => undefined },
      pageKeys: { senderOf: () => sender },
      isSecure: () => true,
    } as unknown as SignedInDeps
    const ctx = { req: { method: 'GET', headers: {} }, res: { once() {} }, state: {}, set() {} }
    await signedIn(deps)(ctx as never, async () => undefined)
    t.match(ctx.state, { mayUsePower, role })
  }
})
