// Builds atelier-VERSION.tgz, the npm package with the version of this build. `npm pack` alone would name the last release.
// The argument names the target folder; the default is the project's folder.
import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { PROJECT, putPackage } from './npm-package.js'

const stage = mkdtempSync(join(tmpdir(), 'atelier-tarball-'))
try {
  const version = putPackage(join(stage, 'package'))
  const file = resolve(process.argv[2] ?? PROJECT, `atelier-${version}.tgz`)
  execFileSync('tar', ['-czf', file, '--sort=name', '--owner=0', '--group=0', 'package'], {
    cwd: stage,
  })
  process.stdout.write(`${file}\n`)
} finally {
  rmSync(stage, { recursive: true, force: true })
}
