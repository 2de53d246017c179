import t from 'tap'
import { parseServers } from '../../src/database/servers.ts'

const servers = (rest: string) => parseServers(`postgres://ann:sesame@${rest}`, 'test')

t.test('refuses by name each parameter that the driver would ignore', async (t) => {
  for (const [rest, message] of [
    ['a/other?dbname=atelier', /dbname differs .*"other"/],
    ['a?dbname=atelier', /dbname differs .*"ann"/],
    ['a,b/d?hostaddr=192.0.2.1', /parameter hostaddr\. Write the address as the host/],
    ['a/d?channel_binding=require', /channel_binding only with these values: disable, prefer/],
    ['a/d?sslmode=verify_full', /sslmode only with these values/],
    ['a/d?sslpassword=sesame', /^(?!.*sesame).*parameter sslpassword\. Remove it/s],
    ['a/d?sslrootcert=system&sslmode=require', /system needs sslmode=verify-full/],
    ['a/d?sslrootcert=/missing.pem', /cannot read the file \/missing\.pem \(ENOENT\)/],
  ] as const) {
    t.throws(() => servers(rest), { name: 'ConfigError', message }, rest)
  }
})

t.test('accepts the parameters that it honours', async (t) => {
  for (const rest of [
    'a/atelier?dbname=atelier&hostaddr=',
    'a/d?options=-c%20work_mem%3D8MB&keepalives=1&gssencmode=disable&connect_timeout=5',
    'a/d?sslrootcert=system',
  ]) {
    t.equal(servers(rest).length, 1, rest)
  }
  t.match(servers('a/d?channel_binding=prefer')[0].config, { enableChannelBinding: true })
})
