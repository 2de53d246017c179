// The files that the Debian package and the RPM share: the npm tarball, their own copies of Node and npm, and this folder.
import { execFileSync } from 'node:child_process'
import {
  chmodSync,
  cpSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { PROJECT as project, putPackage } from '../npm-package.js'
import { putNode } from '../shipped-node.js'

/** Files of koffi that no program loads: its sources, its manual, and the library for musl. */
const SUPERFLUOUS =
  /\/(doc|lib|vendor|abi|musl_\w+|cnoke\.cjs|trampolines\.cjs|CMakeLists\.txt|[^/]+\.(md|cc|hh|inc|def|d\.ts))$/
const here = import.meta.dirname

/** The time of a package's files, in seconds. */
export const TIME = Number(process.env.SOURCE_DATE_EPOCH ?? committedAt())

/** Returns the name of this machine's processor among the `names` of a package format. */
export function architectureIn(names) {
  const name = names[process.arch]
  if (name !== undefined) return name
  throw new Error(`The package supports x64 and arm64, but this machine has ${process.arch}.`)
}

/** Builds Atelier, and puts the shared files below the folder `root`. Returns the version of the package. */
export function putCommonFiles(root) {
  const program = join(root, 'usr/lib/atelier')
  // dpkg and rpm sort a version with ~ before the same version without it, as SemVer does with a hyphen.
  const version = putPackage(program).replace('-', '~')
  adaptProgram(program)
  putNode(join(program, 'node'))
  putSystemFiles(root, program)
  return version
}

/** Copies a file or folder. */
export function put(from, to, mode = 0o644) {
  mkdirSync(dirname(to), { recursive: true })
  cpSync(from, to, { recursive: true })
  chmodSync(to, mode)
}

export function putCompressed(text, to) {
  mkdirSync(dirname(to), { recursive: true })
  writeFileSync(to, gzipSync(text, { level: 9 }))
}

/** Makes the permissions below a folder independent of the umask of the user who builds the package. */
export function openToAll(folder) {
  run('chmod', ['-R', 'u=rwX,go=rX', folder])
}

/** Runs a program, which gives its files the time of the package. */
export function run(file, args) {
  execFileSync(file, args, {
    cwd: project,
    env: { ...process.env, SOURCE_DATE_EPOCH: String(TIME) },
    stdio: ['ignore', 'ignore', 'inherit'],
  })
}

/** Adds koffi to the files of the npm package. The packages need a Postgres server, so they have no built-in one. */
function adaptProgram(program) {
  for (const name of ['koffi', `@koromix/koffi-linux-${process.arch}`]) {
    cpSync(join(project, 'node_modules', name), join(program, 'node_modules', name), {
      recursive: true,
      filter: (path) => !SUPERFLUOUS.test(path),
    })
  }
  rmSync(join(program, 'LICENSE'))
  // The command runs this file with the package's own Node, not with one in PATH.
  const main = join(program, 'dist/src/main.js')
  writeFileSync(main, readFileSync(main, 'utf8').replace(/^#!.*\n/, ''))
  chmodSync(main, 0o644)
}

function putSystemFiles(root, program) {
  put(join(here, 'atelier'), join(root, 'usr/bin/atelier'), 0o755)
  put(join(here, 'atelier.toml'), join(root, 'etc/atelier/atelier.toml'))
  const documents = join(root, 'usr/share/doc/atelier')
  put(join(project, 'LICENSE'), join(documents, 'copyright'))
  // The files themselves stay with the program, because small systems leave out /usr/share/doc.
  for (const path of ['CHANGELOG.md', 'atelier.example.toml', 'docs']) {
    symlinkSync(`../../../lib/atelier/${path}`, join(documents, path))
  }
  // A copy, because dpkg does not replace the folder of an earlier release with a link.
  const example = 'examples/create-account.sh'
  put(join(project, 'docs', example), join(documents, example), 0o755)
  putCompressed(
    readFileSync(join(here, 'atelier.1')),
    join(root, 'usr/share/man/man1/atelier.1.gz'),
  )
  for (const entry of readdirSync(join(project, 'systemd'), { withFileTypes: true })) {
    const folder = entry.isDirectory() ? 'usr/lib' : 'usr/lib/systemd/system'
    put(join(project, 'systemd', entry.name), join(root, folder, entry.name))
  }
  const completion = execFileSync(process.execPath, [
    join(program, 'dist/src/main.js'),
    'completion',
    'bash',
  ])
  const completions = join(root, 'usr/share/bash-completion/completions')
  mkdirSync(completions, { recursive: true })
  writeFileSync(join(completions, 'atelier'), completion)
}

/** Returns the time of the last commit in seconds, or the current time in a folder without Git history. */
function committedAt() {
  try {
    return execFileSync('git', ['log', '-1', '--format=%ct'], {
      cwd: project,
      encoding: 'utf8',
    }).trim()
  } catch {
    return String(Math.floor(Date.now() / 1000))
  }
}
