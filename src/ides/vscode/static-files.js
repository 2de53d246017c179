// Gives the static files of VS Code's page addresses that outlast the session (src/gateway/ide-files). Node loads this
// file before code-server, which has no setting for the address of its files.
//
// If the files are as Atelier has installed them, they get the address that all users share, and the node serves them.
// Otherwise they get an address of this user, which changes with the files, and code-server serves them.
// It uses workspace-trust.js.

const { createHash } = require('node:crypto')
const { subscribe } = require('node:diagnostics_channel')
const { readdirSync, readFileSync, realpathSync, statSync } = require('node:fs')
const { join } = require('node:path')
const { argv, env, ppid, stderr } = require('node:process')

const FILE = /^\/static\/atelier-files\/(\w+)\/(.+)$/
/** The address of the files in attributes of the page. That of webviews is in JSON, and stays below the session. */
const IN_PAGE = /="(?:\.\/)?[a-z]+-[0-9a-f]{40}\/static(?=["/])/g

/** The folder of VS Code. */
let root
/** The states of the files, by the id that a page has got for them. */
const folders = new Map()

// code-server serves from a child of its first process. Terminals and extensions must not inherit the option.
if (env.CODE_SERVER_PARENT_PID === String(ppid)) {
  env.NODE_OPTIONS = env.NODE_OPTIONS.replace(/^--require "[^"]*" ?/, '')
  if (env.NODE_OPTIONS === '') delete env.NODE_OPTIONS
  subscribe('http.server.request.start', ({ request, response }) => {
    if (request.url.startsWith('/?')) restrictSharedFolder(request, response)
    try {
      root ??= realpathSync(join(argv[1], '../../../lib/vscode'))
      const [path] = request.url.split('?')
      const [, id, name] = FILE.exec(path) ?? []
      if (id !== undefined) passFile(request, response, id, name)
      else if (path === '/' && request.headers['atelier-files']) adaptPage(request, response)
    } catch (error) {
      stderr.write(`Atelier cannot let browsers keep the files of VS Code: ${error.message}\n`)
    }
  })
}

function adaptPage(request, response) {
  const [own, ...shared] = request.headers['atelier-files'].split(' ')
  const id = register()
  const address = `${shared.includes(id) ? '/ide-files' : own}/${id}`
  request.headers['accept-encoding'] = 'identity'
  const end = response.end.bind(response)
  response.end = (page, ...rest) => {
    // Older versions of VS Code have the address in scripts too.
    const canChange = typeof page === 'string' && page.includes('vscode-workbench-web-base-url')
    return end(canChange ? page.replaceAll(IN_PAGE, `="${address}`) : page, ...rest)
  }
}

/** Lets code-server answer with the file, unless the file has changed since the page got this id. */
function passFile(request, response, id, path) {
  // The page may be older than this process.
  if (!folders.has(id)) register()
  const name = decodeURIComponent(path)
  const state = folders.get(id)?.get(name)
  if (!folders.has(id) || (state !== undefined && !hasState(name, state))) return
  request.url = `/static/${path}`
  const writeHead = response.writeHead.bind(response)
  response.writeHead = (...values) => {
    response.setHeader('cache-control', state ? 'private, max-age=31536000, immutable' : 'no-store')
    return writeHead(...values)
  }
}

/** Returns the id of the files as they are now. */
function register() {
  const installed = installedFolder()
  const files = new Map(Object.entries(installed?.files ?? {}))
  if (installed !== undefined && [...files].every(([name, state]) => hasState(name, state))) {
    folders.set(installed.id, files)
    return installed.id
  }
  const states = filesBelow('out').map((name) => [name, stateOf(name)])
  const id = createHash('sha256')
    .update(JSON.stringify([root, states]))
    .digest('hex')
    .slice(0, 24)
  folders.set(id, new Map(states))
  return id
}

function installedFolder() {
  try {
    const build = join(root, '../../../..')
    const index = JSON.parse(readFileSync(join(build, 'static-files/index.json'), 'utf8'))
    return index.find(({ path }) => join(build, path) === root)
  } catch {
    return undefined
  }
}

function filesBelow(folder) {
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) =>
    entry.isDirectory() ? filesBelow(join(folder, entry.name)) : [join(folder, entry.name)],
  )
}

/** Returns a file's size and time as in the index, and then a time that programs cannot set. */
function stateOf(name) {
  const stats = statSync(join(root, name), { throwIfNoEntry: false })
  return stats ? [stats.size, Math.floor(stats.mtimeMs / 1000), stats.ctimeMs] : []
}

function hasState(name, [size, seconds]) {
  const state = stateOf(name)
  return state[0] === size && state[1] === seconds
}
