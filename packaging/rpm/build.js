// Builds atelier-VERSION-1.el9.ARCH.rpm for Red Hat 9 and its rebuilds, from the files of this folder and of ../common. Needs
// rpmbuild, but not root. The argument names the target folder; the default is the project's folder.
import { spawnSync } from 'node:child_process'
import { copyFileSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { architectureIn, openToAll, put, putCommonFiles, run } from '../common/files.js'
import { PROJECT } from '../npm-package.js'

if (spawnSync('rpmbuild', ['--version']).status !== 0) {
  process.stderr.write(
    'The RPM needs rpmbuild. Install it: apt-get install rpm, or dnf install rpm-build\n',
  )
  process.exit(1)
}

const here = import.meta.dirname
const architecture = architectureIn({ x64: 'x86_64', arm64: 'aarch64' })
const stage = mkdtempSync(join(tmpdir(), 'atelier-rpm-'))
try {
  const root = join(stage, 'root')
  const version = putCommonFiles(root)
  put(join(here, 'pam'), join(root, 'etc/pam.d/atelier'))
  openToAll(root)
  const macros = [`given_version ${version}`, `_topdir ${stage}`, `_dbpath ${stage}/database`]
  const options = ['--quiet', '--buildroot', root, ...macros.flatMap((each) => ['--define', each])]
  run('rpmbuild', [...options, '-bb', join(here, 'atelier.spec')])
  const name = `atelier-${version}-1.el9.${architecture}.rpm`
  const file = join(process.argv[2] ?? PROJECT, name)
  copyFileSync(join(stage, 'RPMS', architecture, name), file)
  process.stdout.write(`${file}\n`)
} finally {
  rmSync(stage, { recursive: true, force: true })
}
