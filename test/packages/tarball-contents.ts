import { fileURLToPath } from 'node:url'
import type { Test } from 'tap'

export const PROJECT = fileURLToPath(new URL('../..', import.meta.url))

const NEEDED = [
  'dist/src/main.js',
  'dist/src/plugin-kit.js',
  'dist/src/plugin-kit/index.d.ts',
  'dist/src/atelier.cdx.json',
  'dist/web/index.html',
  'LICENSE',
]
const PLACES = [
  'CHANGELOG.md',
  'LICENSE',
  'README.md',
  'docs',
  'atelier.example.toml',
  'package.json',
  'nginx',
  'prometheus',
  'systemd',
  'dist/.pages-built',
  'dist/.server-built',
  'dist/docs',
  'dist/runtime',
  'dist/src',
  'dist/web',
]

/**
 * Reads the output of `npm pack --json` and returns the name of the tarball. Fails unless the tarball contains exactly
 * the program and the files that run it as a service.
 */
export function tarballName(t: Test, output: string): string {
  const [{ filename, files }] = JSON.parse(output.slice(output.indexOf('[\n'))) as [
    { filename: string; files: readonly { path: string }[] },
  ]
  const paths = files.map(({ path }) => path)
  for (const path of NEEDED) t.ok(paths.includes(path), path)
  const places = new Set(paths.map((path) => /^(?:dist\/)?[^/]+/.exec(path)?.[0] ?? path))
  t.same(
    [...places].filter((name) => !PLACES.includes(name)),
    [],
  )
  return filename
}
