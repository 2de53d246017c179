// Enforces the order of the rooms of src/, which the source tree in ARCHITECTURE.md defines.
import { readFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { fileURLToPath } from 'node:url'

const SOURCES = fileURLToPath(new URL('../src', import.meta.url))
/** The plugin that proves that the exported kit is enough, and the file that the package exports. */
const EXAMPLE = 'launcher/plugins/grid-engine/'
const EXPORTED_KIT = 'launcher/plugins/kit/index.ts'
const LEVELS = levelsIn(readFileSync(new URL('../ARCHITECTURE.md', import.meta.url), 'utf8'))

/** Reports files in rooms that the tree lacks, and imports that do not point down. */
export const roomOrder = {
  create(context) {
    const file = relative(SOURCES, context.filename)
    if (file.startsWith('../')) return {}
    if (!LEVELS.has(roomOf(file))) {
      const message = `Add ${roomOf(file)} to the source tree in ARCHITECTURE.md, below the rooms that import it.`
      return { Program: (node) => context.report({ node, message }) }
    }
    const check = ({ source }) => {
      if (typeof source?.value !== 'string') return
      const isFile = source.value.startsWith('.')
      const imported = isFile ? join(dirname(file), source.value) : source.value
      const message =
        exampleProblem(file, imported) ??
        (isFile ? (roomProblem(file, imported) ?? pluginProblem(file, imported)) : undefined)
      if (message !== undefined) context.report({ node: source, message })
    }
    return {
      ImportDeclaration: check,
      ImportExpression: check,
      TSImportType: check,
      ExportNamedDeclaration: check,
      ExportAllDeclaration: check,
    }
  },
}

/** Returns the level of each room, with 0 at the top. */
function levelsIn(architecture) {
  const tree = /^src\/\n((?: .*\n)+)/m.exec(architecture)?.[1]
  if (tree === undefined)
    throw new Error('ARCHITECTURE.md has no source tree that begins with src/.')
  const lines = tree.match(/^ {2}(\S+, )*\S+/gm)
  return new Map(
    lines.flatMap((line, level) => line.split(',').map((name) => [roomOf(name.trim()), level])),
  )
}

function roomOf(path) {
  return path.split('/')[0].replace(/\.ts$/, '')
}

function roomProblem(file, imported) {
  const [own, other] = [roomOf(file), roomOf(imported)]
  if (own === other || !LEVELS.has(other) || LEVELS.get(other) > LEVELS.get(own)) return undefined
  return `${own} must not import ${other}, which is not below it in the source tree of ARCHITECTURE.md. Move the code down, or declare an interface in ${own}.`
}

function pluginProblem(file, imported) {
  const [own, other] = [file, imported].map(
    (path) => /^launcher\/plugins\/([^/]+)\//.exec(path)?.[1],
  )
  if (own === undefined || [undefined, own, 'kit'].includes(other)) return undefined
  return `plugins/${own} must not import the plugin ${other}. Move what plugins share to plugins/kit.`
}

function exampleProblem(file, imported) {
  const isAllowed =
    imported === EXPORTED_KIT || imported.startsWith(EXAMPLE) || imported.startsWith('node:')
  if (!file.startsWith(EXAMPLE) || isAllowed) return undefined
  return `${EXAMPLE} may only import ${EXPORTED_KIT}, like the plugins of others. Export what it needs there.`
}
