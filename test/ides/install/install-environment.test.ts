import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { installEnvironment } from '../../../src/ides/install/environment.ts'
import { knownMishap } from '../../../src/ides/install/error.ts'
import { withSystemTrust } from '../../../src/ides/install/system-trust.ts'

for (const name of [
  'PATH',
  'HOME',
  'NODE_EXTRA_CA_CERTS',
  'PIP_INDEX_URL',
  'PIP_CERT',
  'npm_config_registry',
  'npm_config_cafile',
  'npm_config_https_proxy',
  'npm_config_cache',
  'npm_config_userconfig',
]) {
  t.equal(installEnvironment({ [name]: 'x' })[name], 'x', `${name} is passed on`)
}

for (const name of [
  'NODE_OPTIONS',
  'NODE_ENV',
  'npm_config_local_prefix',
  'npm_config_prefix',
  'npm_config_ignore_scripts',
  'npm_config_nodedir',
  'npm_package_name',
  'npm_lifecycle_event',
  'npm_execpath',
  'PYTHONPATH',
  'VIRTUAL_ENV',
  'PIP_TARGET',
  'TAP',
]) {
  t.notHas(installEnvironment({ [name]: 'x' }), { [name]: 'x' }, `${name} is not passed on`)
}

t.has(
  installEnvironment({ HTTPS_PROXY: 'proxy.test:3128' }),
  { https_proxy: 'http://proxy.test:3128', HTTPS_PROXY: 'http://proxy.test:3128' },
  'the proxy is passed on in the form that each tool reads',
)

t.test('Node and pip get the authorities of the system, and keep their settings', async (t) => {
  const folder = t.testdir({ system: 'of the system', extra: 'of the caller' })
  const [SSL_CERT_FILE, NODE_EXTRA_CA_CERTS] = [join(folder, 'system'), join(folder, 'extra')]
  const given = { SSL_CERT_FILE, NODE_EXTRA_CA_CERTS, XDG_CONFIG_DIRS: '/site' }
  const file = await withSystemTrust(
    given,
    async ({ NODE_EXTRA_CA_CERTS: file = '', XDG_CONFIG_DIRS = '' }) => {
      const [defaults = '', ...others] = XDG_CONFIG_DIRS.split(':')
      t.equal(readFileSync(file, 'utf8'), 'of the system\nof the caller')
      t.match(readFileSync(join(defaults, 'pip/pip.conf'), 'utf8'), `cert = ${SSL_CERT_FILE}`)
      t.strictSame(others, ['/site'])
      return file
    },
  )
  t.notOk(existsSync(file))
})

for (const [output, message] of [
  ['npm error code ENOSPC', 'The disk is full.'],
  ['OSError: [Errno 28] No space left on device', 'The disk is full.'],
  [
    'npm error code SELF_SIGNED_CERT_IN_CHAIN',
    'The certificate of the package registry is not trusted.',
  ],
  ['getaddrinfo EAI_AGAIN somewhere', 'The package registry is unreachable.'],
  ['Temporary failure resolving', 'The package registry is unreachable.'],
  ["EACCES: permission denied, mkdir '/x'", 'There is no write access to a file or folder.'],
  ['error: expected expression', undefined],
  ['npm error Could not resolve dependency:', undefined],
] as const) {
  t.equal(knownMishap(output), message, `${output}: ${message ?? 'not a known error'}`)
}
