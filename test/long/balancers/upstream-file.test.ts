import t from 'tap'
import { Nginx, upstreamFile } from '../../../src/gateway/nginx.ts'

t.test('the real nginx reports errors in an upstream file', async (t) => {
  const nginx = new Nginx({ program: '/usr/sbin/nginx' })
  await nginx.check(upstreamFile(['127.0.0.1:8787', '[::1]:8787']))
  await t.rejects(nginx.check(upstreamFile(['no-such-host.invalid:1'])), /host not found/)
  await t.rejects(nginx.check('upstream {}'), /invalid number of arguments/)
})
