// The record of the tests that have run on exactly this code, so that a long run can continue and a release can ask for all.
import { execFileSync } from 'node:child_process'
import { appendFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { importSource, PROJECT } from './compile.js'

const { TEST_CACHE } = await importSource('test/fixtures/cache.ts')

/** The names under which the record has the two other suites. */
export const SUITE_COMMANDS = { quick: 'npm test', e2e: 'npm run test:e2e' }

/** Opens the record of the present files, committed or not. Any change of a file, or of Node's version, begins a new one. */
export function openRecord() {
  const path = join(TEST_CACHE, 'records', `${treeId()}-${process.version}.jsonl`)
  const lines = existsSync(path) ? readFileSync(path, 'utf8').split('\n').filter(Boolean) : []
  const results = new Map(lines.map((line) => JSON.parse(line)))
  return {
    path,
    /** Returns the last result of a test file or a suite. */
    get: (name) => results.get(name) ?? undefined,
    /** Stores a result. Without one, the test must run again. */
    set(name, result) {
      results.set(name, result)
      mkdirSync(dirname(path), { recursive: true })
      appendFileSync(path, `${JSON.stringify([name, result])}\n`)
    },
  }
}

/** Returns what git prints, without the last line end. */
export function git(args, variables = {}) {
  const env = { ...process.env, ...variables }
  return execFileSync('git', args, { cwd: PROJECT, encoding: 'utf8', env }).trim()
}

/** Returns git's hash of all files that it does not ignore. */
function treeId() {
  const folder = mkdtempSync(join(tmpdir(), 'atelier-index-'))
  try {
    const index = { GIT_INDEX_FILE: join(folder, 'index') }
    git(['add', '--all'], index)
    return git(['write-tree'], index)
  } finally {
    rmSync(folder, { recursive: true })
  }
}
