import { execFileSync, spawnSync } from 'node:child_process'
import { readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { unpack } from './npm-package.js'

/** The Node of the Debian package, the RPM and the images. Debian 12 has only Node 18. */
const NODE = '26.15.1'
/** The npm of this Node, for the installation of VS Code. New servers have none, and Debian's depends on hundreds of packages. */
const NPM = '11.21.3'

const LIBATOMIC_NOTICE = `bin/libatomic.so.1 is a part of GCC, under the GPL 3 with the GCC Runtime Library Exception.
License: https://www.gnu.org/licenses/gcc-exception-3.1.html
Sources: https://gcc.gnu.org/releases.html
`

/** Puts Node and npm into `folder`, where every installation of Node has them. */
export function putNode(folder) {
  const npm = join(folder, 'lib/node_modules/npm')
  unpack(`node-linux-${process.arch}@${NODE}`, folder, ['bin/node', 'LICENSE'])
  addLibatomic(join(folder, 'bin/node'))
  writeFileSync(join(folder, 'LICENSE.libatomic'), LIBATOMIC_NOTICE)
  unpack(`npm@${NPM}`, npm)
  for (const name of ['docs', 'man']) rmSync(join(npm, name), { recursive: true })
  symlinkSync('../lib/node_modules/npm/bin/npm-cli.js', join(folder, 'bin/npm'))
  // The server's settings for npm, such as its registry. By default, npm would look for this file below our folder.
  writeFileSync(join(npm, 'npmrc'), 'globalconfig = /etc/npmrc\n')
}

/** Puts this machine's libatomic beside Node. Sessions run this Node in images and on compute nodes, which often lack it. */
function addLibatomic(node) {
  const libraries = execFileSync('ldd', [node], { encoding: 'utf8' })
  const [, library] = /libatomic\.so\.1 => (\/\S+)/.exec(libraries) ?? []
  if (library === undefined || spawnSync('patchelf', ['--version']).status !== 0) {
    throw new Error(
      'Building the package needs patchelf and libatomic. On Debian: sudo apt-get install patchelf libatomic1',
    )
  }
  writeFileSync(join(dirname(node), 'libatomic.so.1'), readFileSync(library))
  execFileSync('patchelf', ['--set-rpath', '$ORIGIN', node])
}
