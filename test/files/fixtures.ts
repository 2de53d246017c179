import {
  constants,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  realpathSync,
  rmSync,
  type Stats,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import promises from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join, relative, resolve } from 'node:path'
import type { Test } from 'tap'
import { disk } from '../../src/files/disk.ts'
import type { Moved } from '../../src/files/protocol.ts'
import { replaceBuiltin } from '../fixtures/replace-builtin.ts'

/** Entries by their path in the home: a file with its text, a link with `-> target`, an empty folder with a last slash. */
export type Tree = Readonly<Record<string, string>>

/** The functions of node:fs/promises and of `disk` that tests can disturb, with the places of the arguments whose paths they change. */
const CHANGED = {
  access: [],
  chmod: [0],
  chown: [0],
  copyFile: [1],
  create: [0],
  find: [],
  link: [0, 1],
  lstat: [],
  lutimes: [0],
  mkdir: [0],
  open: [0],
  openToRead: [],
  readdir: [],
  rename: [0, 1],
  rmdir: [0],
  stat: [],
  symlink: [1],
  unlink: [0],
} as const satisfies Record<string, readonly number[]>

type Operation = keyof typeof CHANGED
type Call = (...args: unknown[]) => Promise<unknown>
type Hook = (call: () => Promise<unknown>) => Promise<unknown>

const isIn = (folder: string, path: string) => `${path}/`.startsWith(`${folder}/`)

/** Returns an error as the system reports it. */
export const systemError = (code: string) => Object.assign(new Error(code), { code })

/**
 * A temporary home with imitated mounts and faults, which need no root. Until the test ends, these functions refuse all
 * changes outside of it. So a defect in the code that deletes files, or a mutant of that code, cannot harm the machine.
 */
export class TestHome {
  readonly path: string
  readonly #root = realpathSync(mkdtempSync(join(tmpdir(), 'atelier-home-')))
  /** The devices by their mount points, the last mount first. */
  readonly #mounts: (readonly [folder: string, device: number])[] = [[this.#root, -1]]
  readonly #hooks: (readonly [Operation, RegExp, Hook])[] = []

  constructor(t: Test, tree: Tree = {}) {
    this.path = join(this.#root, 'home')
    mkdirSync(this.path)
    this.write(tree)
    const operations = Object.keys(CHANGED) as Operation[]
    for (const calls of [promises, disk]) {
      const wrapped = operations
        .filter((name) => name in calls)
        .map((name) => [name, this.#wrap(name, Reflect.get(calls, name))])
      replaceBuiltin(t, calls, Object.fromEntries(wrapped))
    }
    t.teardown(() => rmSync(this.#root, { recursive: true, force: true }))
  }

  readonly at = (name: string): string => resolve(this.path, name)

  write(tree: Tree): void {
    for (const [name, text] of Object.entries(tree)) {
      mkdirSync(name.endsWith('/') ? this.at(name) : dirname(this.at(name)), { recursive: true })
      if (text.startsWith('-> ')) symlinkSync(text.slice(3), this.at(name))
      else if (!name.endsWith('/')) writeFileSync(this.at(name), text)
    }
  }

  /** Returns what is in a folder, without the folder `.local`, which has the bin of the home. */
  tree(folder = '.', above = ''): Tree {
    const entries = readdirSync(this.at(folder), { withFileTypes: true })
    if (entries.length === 0 && above !== '') return { [above]: '' }
    const trees = entries.map((entry): Tree => {
      const [path, name] = [this.at(join(folder, entry.name)), above + entry.name]
      if (entry.isDirectory()) return name === '.local' ? {} : this.tree(path, `${name}/`)
      if (entry.isSymbolicLink()) return { [name]: `-> ${readlinkSync(path)}` }
      return { [name]: entry.isFile() ? readFileSync(path, 'utf8') : 'special' }
    })
    return Object.fromEntries(trees.flatMap((tree) => Object.entries(tree)))
  }

  /** Makes a folder the top of another file system. With `isBind`, it is another mount of the home's device. */
  mount(name: string, { isBind = false } = {}): void {
    mkdirSync(this.at(name), { recursive: true })
    this.#mounts.unshift([this.at(name), isBind ? -1 : -1 - this.#mounts.length])
  }

  /** Lets `hook` make the calls of an operation whose first path, relative to the home, matches. */
  around(operation: Operation, name: RegExp, hook: Hook): void {
    this.#hooks.push([operation, name, hook])
  }

  /** Makes such calls fail with the code of a system error. */
  fail(operation: Operation, name: RegExp, code: string): void {
    this.around(operation, name, () => Promise.reject(systemError(code)))
  }

  /** Returns for each result its new path, or its code and problem. All paths are relative to the home. */
  outcomes(results: readonly Moved[]): readonly (string | null)[] {
    return results.map(({ newPath, code, problem }) =>
      code === null
        ? newPath && relative(this.path, newPath)
        : `${code}: ${problem?.replaceAll(`${this.path}/`, '').replaceAll(this.path, '~')}`,
    )
  }

  #wrap(operation: Operation, real: Call): Call {
    return async (...args) => {
      // Other numbers are modes or sizes.
      const isEntry = (index: number) => index <= (operation === 'copyFile' ? 1 : 0)
      const paths = args.map((each, index) =>
        resolve(
          (typeof each === 'number' && isEntry(index)
            ? `/proc/self/fd/${each}`
            : String(each)
          ).replace(/^\/proc\/self\/fd\/\d+/, (fd) => readlinkSync(fd)),
        ),
      )
      if (CHANGED[operation].some((place) => !isIn(this.#root, paths[place] ?? '/')))
        throw systemError('OUTSIDE_OF_THE_TEST')
      const call = () => this.#imitate(operation, paths, args, () => real(...args))
      const name = relative(this.path, paths[0] ?? '')
      const hook = this.#hooks.find(([each, names]) => each === operation && names.test(name))
      return hook === undefined ? call() : hook[2](call)
    }
  }

  async #imitate(
    operation: Operation,
    [path = '', other = '']: readonly string[],
    [given, mode]: readonly unknown[],
    call: () => Promise<unknown>,
  ): Promise<unknown> {
    const mountOf = (each: string) => this.#mounts.find(([folder]) => isIn(folder, each))
    const isMove = operation === 'rename' || operation === 'link'
    if (isMove && mountOf(dirname(path)) !== mountOf(dirname(other))) throw systemError('EXDEV')
    // Root would have every permission.
    const needed =
      operation === 'access' ? Number(mode) : operation === 'openToRead' ? constants.R_OK : 0
    if (needed !== 0 && (~(statSync(given as Buffer).mode >> 6) & needed) !== 0)
      throw systemError('EACCES')
    const result = await call()
    if (operation !== 'stat' && operation !== 'lstat') return result
    return Object.assign(result as Stats, { dev: mountOf(path)?.[1] ?? 0 })
  }
}
