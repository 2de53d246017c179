// Builds atelier_VERSION_ARCH.deb from the npm tarball, the files of this folder, and its own copies of Node and npm. Needs dpkg-deb, but
// not root. The same sources always give the same package. The argument names the target folder; the default is the project's folder.
import { execFileSync } from 'node:child_process'
import {
  chmodSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { PROJECT as project, putPackage } from '../npm-package.js'
import { putNode } from '../shipped-node.js'

/** Files of koffi that no program loads: its sources, its manual, and the library for musl. */
const SUPERFLUOUS =
  /\/(doc|lib|vendor|abi|musl_\w+|cnoke\.cjs|trampolines\.cjs|CMakeLists\.txt|[^/]+\.(md|cc|hh|inc|def|d\.ts))$/
const ARCHITECTURES = { x64: 'amd64', arm64: 'arm64' }
const here = import.meta.dirname

const architecture = ARCHITECTURES[process.arch]
if (architecture === undefined)
  throw new Error(`The package supports x64 and arm64, but this machine has ${process.arch}.`)

/** The time of the package's files, in seconds. */
const time = Number(process.env.SOURCE_DATE_EPOCH ?? committedAt())
const stage = mkdtempSync(join(tmpdir(), 'atelier-deb-'))
try {
  const root = join(stage, 'root')
  const program = join(root, 'usr/lib/atelier')
  // Debian sorts a version with ~ before the same version without it, as SemVer does with a hyphen.
  const version = putPackage(program).replace('-', '~')
  adaptProgram(program)
  putNode(join(program, 'node'))
  putSystemFiles(root, program, version)
  putControl(root, version)
  const file = join(process.argv[2] ?? project, `atelier_${version}_${architecture}.deb`)
  run('dpkg-deb', ['--root-owner-group', '-Zzstd', '--build', root, file], {
    SOURCE_DATE_EPOCH: String(time),
  })
  process.stdout.write(`${file}\n`)
} finally {
  rmSync(stage, { recursive: true, force: true })
}

/** Adds koffi to the files of the npm package. The Debian package needs a Postgres server, so it has no built-in one. */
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

function putSystemFiles(root, program, version) {
  const put = (from, to, mode = 0o644) => {
    mkdirSync(dirname(join(root, to)), { recursive: true })
    cpSync(from, join(root, to), { recursive: true })
    chmodSync(join(root, to), mode)
  }
  put(join(here, 'atelier'), 'usr/bin/atelier', 0o755)
  put(join(here, 'atelier.toml'), 'etc/atelier/atelier.toml')
  put(join(here, 'pam'), 'etc/pam.d/atelier')
  put(join(here, 'needrestart.conf'), 'etc/needrestart/conf.d/atelier.conf')
  put(join(here, 'lintian-overrides'), 'usr/share/lintian/overrides/atelier')
  put(join(project, 'LICENSE'), 'usr/share/doc/atelier/copyright')
  // The files themselves stay with the program, because small systems leave out /usr/share/doc.
  for (const path of ['CHANGELOG.md', 'atelier.example.toml', 'docs']) {
    symlinkSync(`../../../lib/atelier/${path}`, join(root, 'usr/share/doc/atelier', path))
  }
  // A copy, because dpkg does not replace the folder of an earlier release with a link.
  put(
    join(project, 'docs/examples/create-account.sh'),
    'usr/share/doc/atelier/examples/create-account.sh',
    0o755,
  )
  const compressed = (text, to) => {
    mkdirSync(dirname(join(root, to)), { recursive: true })
    writeFileSync(join(root, to), gzipSync(text, { level: 9 }))
  }
  compressed(readFileSync(join(here, 'atelier.1')), 'usr/share/man/man1/atelier.1.gz')
  compressed(changelog(version), 'usr/share/doc/atelier/changelog.gz')
  for (const entry of readdirSync(join(project, 'systemd'), { withFileTypes: true })) {
    const folder = entry.isDirectory() ? 'usr/lib' : 'usr/lib/systemd/system'
    put(join(project, 'systemd', entry.name), join(folder, entry.name))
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

/** Returns the changelog in the format of Debian, which names only the version. */
function changelog(version) {
  const [, maintainer] = /^Maintainer: (.*)$/m.exec(readFileSync(join(here, 'control'), 'utf8'))
  const date = new Date(time * 1000).toUTCString().replace('GMT', '+0000')
  return `atelier (${version}) unstable; urgency=medium

  * See CHANGELOG.md in this folder.

 -- ${maintainer}  ${date}
`
}

function putControl(root, version) {
  // The result must not depend on the umask of the user who builds the package.
  run('chmod', ['-R', 'u=rwX,go=rX', root])
  const control = join(root, 'DEBIAN')
  mkdirSync(control)
  const text = readFileSync(join(here, 'control'), 'utf8')
  writeFileSync(
    join(control, 'control'),
    text.replace('{version}', version).replace('{architecture}', architecture),
  )
  const configuration = ['atelier/atelier.toml', 'needrestart/conf.d/atelier.conf', 'pam.d/atelier']
  const lines = configuration.map((name) => `/etc/${name}\n`)
  writeFileSync(join(control, 'conffiles'), lines.join(''))
  const sums = execFileSync('sh', ['-c', 'find usr -type f -print0 | sort -z | xargs -0 md5sum'], {
    cwd: root,
  })
  writeFileSync(join(control, 'md5sums'), sums)
  for (const name of ['postinst', 'prerm', 'postrm']) {
    cpSync(join(here, name), join(control, name))
    chmodSync(join(control, name), 0o755)
  }
  run('chmod', ['go=rX', control])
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

function run(file, args, more = {}) {
  execFileSync(file, args, {
    cwd: project,
    env: { ...process.env, ...more },
    stdio: ['ignore', 'ignore', 'inherit'],
  })
}
