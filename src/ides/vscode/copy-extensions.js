// Gives a user the extensions that the administrator has installed for all. vscode.sh runs it with the folder of those
// extensions and the user's own folder. They are copied, because users cannot update or remove a built-in extension,
// and because extensions write into their own folders.

const fs = require('node:fs')
const { join } = require('node:path')
const { argv, exit, stderr } = require('node:process')

/** A copy of the administrator's list, from the last time that all its extensions were given. */
const GIVEN = '.from-atelier.json'
const DRAFT = '.atelier-copy-'
const ABANDONED_MS = 3_600_000

const [shared, own] = argv.slice(-2).map((folder) => fs.realpathSync(folder))

try {
  removeAbandoned()
  const list = fs.readFileSync(join(shared, 'extensions.json'), 'utf8')
  const given = read(GIVEN, [])
  const before = read('extensions.json', [])
  const wanted = JSON.parse(list).filter((extension) => isWanted(extension, before, given))
  for (const extension of wanted) register(copy(extension))
  write(GIVEN, list)
} catch (error) {
  stderr.write(`VS Code starts without the administrator's extensions. ${error.message}\n`)
  exit(1)
}

/** Users keep their own choice: an extension that they have removed, or of which they have installed another version. */
function isWanted(extension, installed, given) {
  const [present, last] = [installed, given].map((list) => list.find(isLike(extension)))
  if (present === undefined) return last === undefined
  return present.version === last?.version && present.version !== extension.version
}

function isLike({ identifier }) {
  return (other) => other.identifier.id.toLowerCase() === identifier.id.toLowerCase()
}

/** Copies an extension, and returns its entry for the user's list. Its folder appears complete or not at all. */
function copy(extension) {
  const path = join(own, extension.relativeLocation)
  if (!fs.existsSync(path)) {
    const draft = fs.mkdtempSync(join(own, DRAFT))
    try {
      const options = { recursive: true, verbatimSymlinks: true }
      fs.cpSync(join(shared, extension.relativeLocation), draft, options)
      fs.renameSync(draft, path)
    } catch (error) {
      fs.rmSync(draft, { recursive: true, force: true })
      // Another session of the user may have been faster.
      if (!fs.existsSync(path)) throw error
    }
  }
  return { ...extension, location: { $mid: 1, scheme: 'file', path } }
}

/** Adds an extension to VS Code's list. VS Code deletes the folders of replaced versions itself. */
function register(extension) {
  const obsolete = read('.obsolete', {})
  delete obsolete[extension.relativeLocation]
  write('.obsolete', JSON.stringify(obsolete))
  const others = read('extensions.json', []).filter((each) => !isLike(extension)(each))
  write('extensions.json', JSON.stringify([...others, extension]))
}

function removeAbandoned() {
  for (const name of fs.readdirSync(own).filter((each) => each.startsWith(DRAFT))) {
    const found = fs.statSync(join(own, name), { throwIfNoEntry: false })
    if (Date.now() - found?.ctimeMs > ABANDONED_MS) {
      fs.rmSync(join(own, name), { recursive: true, force: true })
    }
  }
}

function read(name, otherwise) {
  const file = join(own, name)
  const text = fs.existsSync(file) ? fs.readFileSync(file, 'utf8') : ''
  return text.trim() === '' ? otherwise : JSON.parse(text)
}

function write(name, text) {
  const draft = join(own, DRAFT + require('node:crypto').randomUUID())
  try {
    fs.writeFileSync(draft, text)
    fs.renameSync(draft, join(own, name))
  } finally {
    fs.rmSync(draft, { force: true })
  }
}
