// The only way out of this network is a proxy with its own authority, which only the system's store trusts.
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { request as forward } from 'node:http'
import { createServer as createTlsServer } from 'node:https'
import { networkInterfaces } from 'node:os'
import { dirname, join } from 'node:path'
import { execa } from 'execa'
import t, { type Test } from 'tap'
import { ownProgram } from '../../../src/ides/install/installed.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { BUILT_PROGRAM } from '../../fixtures/cluster.ts'
import { compiled } from '../../fixtures/compiled.ts'
import { authority } from '../../fixtures/network/authority.ts'
import { listen, siteProxy } from '../../fixtures/network/site-proxy.ts'
import { tlsOnlyPostgres } from '../../fixtures/postgres/tcp-postgres.ts'
import { until } from '../../fixtures/until.ts'
import { LIKE_CURL, withProxy } from '../../system/proxy-cases.ts'
import { removeJobCgroups } from '../../fixtures/hosts/cgroups.ts'

if (Object.keys(networkInterfaces()).join() !== 'lo')
  throw new Error('This test needs a network of its own.')

const STORE = '/etc/ssl/certs/ca-certificates.crt'
/** conda, micromamba, psql, and a Python whose pip has only its own list of authorities. */
const TOOLS = join(TEST_CACHE, 'installers', 'bin')
const PATH = `${dirname(process.execPath)}:/usr/bin:/bin`

const site = authority(t)
const scratch = await dataDirectory(t)
const store = join(scratch, 'store.pem')
writeFileSync(store, [STORE, site.file].map((file) => readFileSync(file, 'utf8')).join(''))

/** The first labels of the hosts whose servers have got a request. */
const reached = new Set<string>()
let node = ''
const proxy = await siteProxy(t, site.sign('proxy', 'DNS:*.site.test'), (request, response) => {
  const [name = ''] = (request.headers.host ?? '').split('.')
  reached.add(name)
  if (name !== 'atelier') {
    return void response
      .writeHead(name === 'hooks' ? 429 : 404, {
        ...(name === 'hooks' && { 'retry-after': '1800' }),
      })
      .end()
  }
  const { host: _, ...headers } = request.headers
  request.pipe(
    forward(`${node}${request.url}`, { method: request.method, headers }, (answer) =>
      answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers)),
    ),
  )
})

/** Runs a command on a server of the site. It gets none of this machine's variables, and upper case for the proxy. */
function onServer(words: readonly string[], variables: Readonly<Record<string, string>> = {}) {
  const hidePipSettings = '[ ! -e /etc/pip.conf ] || mount --bind /dev/null /etc/pip.conf'
  const script = `set -e; ${hidePipSettings}; mount --bind "$0" ${STORE}; exec "$@"`
  return execa('unshare', ['--mount', 'sh', '-c', script, store, ...words], {
    env: { PATH, HOME: scratch, HTTPS_PROXY: proxy.url, HTTP_PROXY: proxy.url, ...variables },
    extendEnv: false,
    stdin: 'ignore',
    all: true,
    reject: false,
  })
}

/** Runs a command of Atelier with a data directory and these keys. */
function atelier(directory: string, words: string, keys: Readonly<Record<string, string>> = {}) {
  const settings = Object.entries({
    'data.directory': directory,
    'ides.directory': join(TEST_CACHE, 'ides'),
    ...keys,
  })
  const flags = settings
    .map(([key, value]) => `${key}="${value}"`)
    .concat('ides.install=false', 'server.port=0')
  return onServer([
    process.execPath,
    BUILT_PROGRAM,
    ...words.split(' '),
    ...flags.flatMap((each) => ['--set', each]),
  ])
}

t.test('curl gets out only through the proxy, and only with the store of the system', async (t) => {
  const curl = ['curl', '-q', '-sS', 'https://curl.site.test']
  t.equal((await onServer(curl)).exitCode, 0)
  t.equal((await onServer(curl, { HTTPS_PROXY: '' })).exitCode, 6, 'no outside name resolves')
  const env = { PATH, HTTPS_PROXY: proxy.url }
  t.equal(
    (await execa('curl', curl.slice(1), { env, extendEnv: false, reject: false })).exitCode,
    60,
  )
})

t.test('curl reads the variables as Atelier does', async (t) => {
  for (const [variables, url, usesProxy] of LIKE_CURL) {
    proxy.asked.length = 0
    const env = { PATH, ...withProxy(variables, new URL(proxy.url).host) }
    await execa('curl', ['-q', url], { env, extendEnv: false, reject: false })
    t.equal(proxy.asked.length > 0, usesProxy, JSON.stringify([variables, url]))
  }
})

t.test('the installers, the Kubernetes plugin and sessions reach their servers', async (t) => {
  const connect = async (
    kind: string,
    host: string,
    variables: Readonly<Record<string, string>> = {},
    words: readonly string[] = [],
  ) => {
    const script = compiled(new URL('connect.ts', import.meta.url))
    const folder = await dataDirectory(t)
    const { all } = await onServer([process.execPath, script, kind, folder, ...words], {
      HOME: folder,
      ...variables,
    })
    return { isReached: reached.delete(host), all }
  }
  const reaches = async (title: string, ...args: Parameters<typeof connect>) => {
    const { isReached, all } = await connect(...args)
    t.ok(isReached, title, { all })
  }
  /** Returns a PATH with only one of the tools. Node's folder may have another one. */
  const pathWith = (name: string) => {
    mkdirSync(join(scratch, name))
    symlinkSync(join(TOOLS, name), join(scratch, name, name))
    return `${join(scratch, name)}:/usr/bin:/bin`
  }
  // This machine's npmrc may name authorities.
  await reaches('npm', 'vscode', 'npm', {
    npm_config_registry: 'https://npm.site.test',
    npm_config_globalconfig: join(scratch, 'none'),
  })
  const python = pathWith('python3')
  await reaches('pip', 'jupyter', 'pip', { PATH: python, PIP_INDEX_URL: 'https://pip.site.test' })
  await reaches('py-rattler', 'rattler', 'rattler', { PATH: python })
  const alias = 'https://conda.site.test'
  const conda = { PATH: pathWith('conda'), CONDA_CHANNEL_ALIAS: alias }
  await reaches('conda', 'conda', 'conda', conda)
  const micromamba = {
    PATH: pathWith('micromamba'),
    MAMBA_CHANNEL_ALIAS: alias,
    MAMBA_ROOT_PREFIX: dirname(TOOLS),
  }
  await reaches('micromamba', 'conda', 'conda', micromamba)
  const CONDARC = join(scratch, 'condarc')
  writeFileSync(CONDARC, `ssl_verify: ${authority(t).file}\n`)
  t.match(
    await connect('conda', 'conda', { ...conda, CONDARC }),
    { isReached: false, all: /CERTIFICATE_VERIFY_FAILED/ },
    "the tool's own setting wins",
  )
  await reaches('apt', 'apt', 'apt')
  const codeServer = await ownProgram(join(TEST_CACHE, 'ides'), 'vscode')
  await reaches('extensions of VS Code', 'extensions', 'gallery', {}, codeServer?.words)
  proxy.asked.length = 0
  await connect('extensions', 'gallery', { NO_PROXY: 'site.test' }, codeServer?.words)
  t.strictSame(proxy.asked, [], 'a gallery in NO_PROXY gets no proxy')
  await reaches('Kubernetes', 'kubernetes', 'kubernetes', {}, [proxy.url])
  const { certificate_file, key_file } = site.sign('node', 'DNS:localhost')
  const tls = { cert: readFileSync(certificate_file), key: readFileSync(key_file) }
  const own = createTlsServer(tls, (_request, response) => {
    reached.add('node')
    response.writeHead(401).end()
  })
  const ATELIER_ADDRESS = `https://localhost:${await listen(t, own)}`
  await reaches('the SSH front of a session', 'front', 'node', { ATELIER_ADDRESS })
})

t.test('the doctor reaches identity providers with the code of the node', async (t) => {
  const directory = await dataDirectory(t)
  const secret = join(directory, 'secret')
  writeFileSync(secret, 'secret', { mode: 0o600 })
  const check = async (host: string, keys: Readonly<Record<string, string>>) => {
    const { all } = await atelier(directory, 'doctor --only identity-provider', {
      'routing.public_url': 'https://atelier.site.test',
      ...keys,
    })
    t.ok(reached.has(host), host, { all })
  }
  await check('openid', {
    'auth.method': 'openid',
    'auth.openid_issuer': 'https://openid.site.test',
    'auth.openid_client_id': 'atelier',
    'auth.openid_client_secret_file': secret,
  })
  await check('saml', {
    'auth.method': 'saml',
    'auth.saml_metadata_url': 'https://saml.site.test/metadata',
  })
})

t.test('with a Postgres that requires TLS', async (t) => {
  const { urlOf } = await tlsOnlyPostgres(t, site.sign('db', 'DNS:localhost'), site.file)
  const directory = await dataDirectory(t)
  const url = urlOf('atelier')
  const psql = (source: string, sql = 'select 1') => {
    const address = Object.assign(new URL(source), { password: '' }).href
    const PGPASSWORD = decodeURIComponent(new URL(source).password)
    return onServer([join(TOOLS, 'psql'), address, '-Atc', sql], {
      PGPASSWORD,
      SSL_CERT_FILE: STORE,
    })
  }
  const withDatabase = (source: string, words: string) => {
    writeFileSync(join(scratch, 'url'), source, { mode: 0o600 })
    return atelier(directory, words, { 'database.url_file': join(scratch, 'url') })
  }
  const start = (t: Test, source: string) => {
    const child = withDatabase(source, 'start')
    let output = ''
    child.all.on('data', (text: Buffer) => (output += text.toString()))
    t.teardown(async () => {
      child.kill()
      await child
      removeJobCgroups(join(directory, 'jobs'))
    })
    return (pattern: RegExp) =>
      until(() => {
        if (child.nodeChildProcess.exitCode !== null) throw new Error(output)
        return pattern.exec(output)
      })
  }

  await t.test('start and the doctor name the cause where psql fails too', async (t) => {
    const other = urlOf('atelier', '127.0.0.1')
    t.match(await psql(`${url}?sslmode=disable`), { exitCode: 2, all: /no encryption/ })
    for (const command of ['start', 'doctor --only database'])
      t.match(
        await withDatabase(`${url}?sslmode=disable`, command),
        { failed: true, all: /accepts\s+only\s+TLS[^]*sslmode=verify-full/ },
        command,
      )
    t.match(await psql(`${other}?sslrootcert=system`), { exitCode: 2, all: /does not match/ })
    t.match(await withDatabase(`${other}?sslmode=verify-full`, 'doctor --only database'), {
      failed: true,
      all: /another\s+host[^]*sslmode=verify-ca/,
    })
    const stranger = `${url}?sslmode=verify-full&sslrootcert=${authority(t).file}`
    t.match(await psql(stranger), { exitCode: 2, all: /certificate verify failed/ })
    t.match(await withDatabase(stranger, 'doctor --only database'), {
      failed: true,
      all: /does\s+not\s+trust[^]*sslrootcert=FILE/,
    })
  })

  await t.test('start says why it waits', async (t) => {
    const printed = start(t, `${urlOf('template1')}?sslmode=verify-full`)
    t.ok(await printed(/Waiting for the database: 28000: no pg_hba.conf entry/))
  })

  await t.test('a node runs a job for the command line, and calls its webhook', async (t) => {
    const source = `${url}?sslmode=verify-full`
    node = (await start(t, source)(/ready at (\S+)/))[1] ?? ''
    proxy.asked.length = 0
    const { stdout: token, all } = await withDatabase(
      source,
      'token create --name test --scope jobs',
    )
    t.strictSame(proxy.asked, [], 'commands on the server reach their node directly', { all })
    const script = join(scratch, 'job.sh')
    writeFileSync(script, 'true\n', { mode: 0o644 })
    const submit = ['job', 'submit', script, '--webhook', 'https://hooks.site.test/end']
    const variables = { ATELIER_ADDRESS: 'https://atelier.site.test', ATELIER_TOKEN: token }
    const submitted = await onServer([process.execPath, BUILT_PROGRAM, ...submit], variables)
    if (submitted.failed) throw new Error(submitted.all)
    const isPostponed = `select 1 from atelier.webhook_deliveries where attempts = 1 and next_at > created_at + '30 minutes'`
    await until(() => reached.has('hooks'))
    t.ok(
      await until(async () => (await psql(`${url}?sslrootcert=system`, isPostponed)).stdout),
      'Retry-After postpones the next attempt',
    )
    t.strictSame(
      new Set(proxy.asked),
      new Set(['CONNECT atelier.site.test:443', 'CONNECT hooks.site.test:443']),
    )
  })
})
