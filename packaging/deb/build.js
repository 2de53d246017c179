// Builds atelier_VERSION_ARCH.deb from the files of this folder and of ../common. Needs dpkg-deb, but not root. The same sources
// always give the same package. The argument names the target folder; the default is the project's folder.
import { execFileSync } from 'node:child_process'
import {
  chmodSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import {
  architectureIn,
  openToAll,
  put,
  putCommonFiles,
  putCompressed,
  run,
  TIME,
} from '../common/files.js'
import { PROJECT } from '../npm-package.js'

const here = import.meta.dirname
const architecture = architectureIn({ x64: 'amd64', arm64: 'arm64' })
const stage = mkdtempSync(join(tmpdir(), 'atelier-deb-'))
try {
  const root = join(stage, 'root')
  const version = putCommonFiles(root)
  // As a conffile, the configuration would stop an unattended upgrade at dpkg's question. postinst copies it instead.
  renameSync(join(root, 'etc/atelier/atelier.toml'), join(root, 'usr/lib/atelier/atelier.toml'))
  put(join(here, 'pam'), join(root, 'etc/pam.d/atelier'))
  put(join(here, 'needrestart.conf'), join(root, 'etc/needrestart/conf.d/atelier.conf'))
  put(join(here, 'lintian-overrides'), join(root, 'usr/share/lintian/overrides/atelier'))
  putCompressed(changelog(version), join(root, 'usr/share/doc/atelier/changelog.gz'))
  openToAll(root)
  putControl(root, version)
  const file = join(process.argv[2] ?? PROJECT, `atelier_${version}_${architecture}.deb`)
  run('dpkg-deb', ['--root-owner-group', '-Zzstd', '--build', root, file])
  process.stdout.write(`${file}\n`)
} finally {
  rmSync(stage, { recursive: true, force: true })
}

/** Returns the changelog in the format of Debian, which names only the version. */
function changelog(version) {
  const [, maintainer] = /^Maintainer: (.*)$/m.exec(readFileSync(join(here, 'control'), 'utf8'))
  const date = new Date(TIME * 1000).toUTCString().replace('GMT', '+0000')
  return `atelier (${version}) unstable; urgency=medium

  * See CHANGELOG.md in this folder.

 -- ${maintainer}  ${date}
`
}

function putControl(root, version) {
  const control = join(root, 'DEBIAN')
  mkdirSync(control)
  const text = readFileSync(join(here, 'control'), 'utf8')
  writeFileSync(
    join(control, 'control'),
    text.replace('{version}', version).replace('{architecture}', architecture),
  )
  const configuration = ['needrestart/conf.d/atelier.conf', 'pam.d/atelier']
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
