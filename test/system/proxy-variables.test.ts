import t from 'tap'
import { findProxy, proxyVariables } from '../../src/system/proxy-variables.ts'
import { LIKE_CURL, withProxy } from './proxy-cases.ts'

const PROXY = 'proxy.test:3128'

t.test('chooses the proxy like curl', async (t) => {
  for (const [variables, url, usesProxy] of LIKE_CURL) {
    const proxy = findProxy(url, withProxy(variables, PROXY))
    t.equal(
      proxy?.origin,
      usesProxy ? `http://${PROXY}` : undefined,
      JSON.stringify([variables, url]),
    )
  }
})

t.test(
  'unlike curl, spares loopback, reads HTTP_PROXY, and knows ports and wildcards',
  async (t) => {
    const usesProxy = (url: string, NO_PROXY = '') =>
      findProxy(url, { HTTP_PROXY: PROXY, NO_PROXY }) !== undefined
    for (const host of ['localhost', 'app.localhost', '127.0.0.2:80', '[::1]'])
      t.notOk(usesProxy(`http://${host}`), host)
    t.ok(usesProxy('http://127.a.test'))
    t.notOk(usesProxy('http://b.a.test', '*.a.test'))
    t.notOk(usesProxy('http://a.test', 'a.test:80'))
    t.ok(usesProxy('http://a.test:81', 'a.test:80'))
    t.notOk(usesProxy('http://[2001:db8::1]', '[2001:db8::1]:80'))
    t.notOk(usesProxy('http://[2001:db8::1]', '2001:db8::/32'))
  },
)

t.test('an invalid proxy is an error that names the variable and not its value', async (t) => {
  t.throws(() => findProxy('https://a.test', { https_proxy: 'http://me:secret@a:b' }), {
    message: /^https_proxy is not the address of a proxy\. Use the form \S+$/,
  })
})

t.test('other programs get both cases, a scheme, and an exception for loopback', async (t) => {
  const [proxy, exceptions] = [`http://${PROXY}`, 'a.test,localhost,127.0.0.1']
  t.strictSame(proxyVariables({ HTTP_PROXY: PROXY, no_proxy: 'a.test, localhost' }), {
    http_proxy: proxy,
    HTTP_PROXY: proxy,
    no_proxy: exceptions,
    NO_PROXY: exceptions,
  })
  t.equal(proxyVariables({ HTTP_PROXY: PROXY, NO_PROXY: '*' })['no_proxy'], '*')
  t.strictSame(proxyVariables({ NO_PROXY: 'a.test' }), {})
})
