import { rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { unpack } from './npm-package.js'

/** The Node of the Debian package, the RPM and the images. Debian 12 has only Node 18. */
export const NODE = '24.24.0'
/** The installation of VS Code needs npm. New servers have none, and Debian's npm depends on hundreds of packages. */
const NPM = '11.21.3'

/** Puts Node and npm into `folder`, where every installation of Node has them. */
export function putNode(folder) {
  const npm = join(folder, 'lib/node_modules/npm')
  unpack(`node-linux-${process.arch}@${NODE}`, folder, ['bin/node', 'LICENSE'])
  unpack(`npm@${NPM}`, npm)
  for (const name of ['docs', 'man']) rmSync(join(npm, name), { recursive: true })
  symlinkSync('../lib/node_modules/npm/bin/npm-cli.js', join(folder, 'bin/npm'))
  // The server's settings for npm, such as its registry. By default, npm would look for this file below our folder.
  writeFileSync(join(npm, 'npmrc'), 'globalconfig = /etc/npmrc\n')
}
