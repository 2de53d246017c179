// Compiles the tests and the sources that they import to JavaScript below .tap/js, one file for each. A loader in each process would
// take longer than most tests. Each module keeps the URL of its source, so it finds the files beside it.
import { createHash } from 'node:crypto'
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'

const SOURCES = ['cluster', 'src', 'test', 'bench', 'docs']

export const PROJECT = resolve(fileURLToPath(new URL('../..', import.meta.url)))
let compiling

/** Compiles the project and imports one of its TypeScript files, for scripts that run without a loader. */
export async function importSource(file) {
  await (compiling ??= compile(PROJECT))
  return import(pathToFileURL(compiled(PROJECT, file)).href)
}

/** Compiles all files that have changed since the last run. */
async function compile(project) {
  const target = join(project, '.tap', 'js')
  // The compiled files name their sources, so those of a copied or moved project would test the old folder.
  const mark = join(
    target,
    `for-${createHash('sha256').update(project).digest('hex').slice(0, 16)}`,
  )
  if (!existsSync(mark)) {
    rmSync(target, { recursive: true, force: true })
    mkdirSync(mark, { recursive: true })
  }
  const stale = SOURCES.flatMap((folder) =>
    readdirSync(join(project, folder), { recursive: true }).map((file) => join(folder, file)),
  ).filter((file) => /\.tsx?$/.test(file) && isStale(join(project, file), compiled(project, file)))
  if (stale.length === 0) return
  const { transform } = await import('esbuild')
  await Promise.all(
    stale.map(async (file) => {
      const source = join(project, file)
      // Read the time before the text, so that the next run compiles a change between the two.
      const { mtime } = statSync(source)
      const text = readFileSync(source, 'utf8')
        .replaceAll('import.meta.url', JSON.stringify(pathToFileURL(source).href))
        .replaceAll('import.meta.dirname', JSON.stringify(dirname(source)))
        .replace(/((?:from|import|import\() ?'\.[^']*\.)tsx?'/g, "$1js'")
      const { code } = await transform(text, {
        loader: file.endsWith('x') ? 'tsx' : 'ts',
        format: 'esm',
        target: 'node26',
        jsx: 'automatic',
        sourcefile: source,
        sourcemap: 'inline',
        sourcesContent: false,
      })
      const made = compiled(project, file)
      mkdirSync(dirname(made), { recursive: true })
      // Another run may be reading the old file.
      const fresh = `${made}.${process.pid}`
      writeFileSync(fresh, code)
      utimesSync(fresh, mtime, mtime)
      renameSync(fresh, made)
    }),
  )
}

/** Returns the path of the compiled file for a source. */
export function compiled(project, file) {
  return join(project, '.tap', 'js', file.replace(/tsx?$/, 'js'))
}

function isStale(source, made) {
  const at = (file) => Math.floor(statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0)
  return at(made) !== at(source)
}
