import { spawnSync } from 'node:child_process'
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { Test } from 'tap'

const PROJECT = fileURLToPath(new URL('../..', import.meta.url))

/** Lints a project of these files with one of our rules. Returns the sorted paths of the refused files. */
export function refusedBy(
  t: Test,
  rule: string,
  files: Readonly<Record<string, string>>,
): string[] {
  const folder = mkdtempSync(join(tmpdir(), 'atelier-lint-'))
  t.teardown(() => rmSync(folder, { recursive: true }))
  for (const name of ['lint', 'ARCHITECTURE.md', 'package.json']) {
    cpSync(join(PROJECT, name), join(folder, name), { recursive: true })
  }
  const config = { jsPlugins: ['./lint/plugin.js'], rules: { [`atelier/${rule}`]: 'error' } }
  for (const [path, text] of Object.entries({
    ...files,
    '.oxlintrc.json': JSON.stringify(config),
  })) {
    mkdirSync(dirname(join(folder, path)), { recursive: true })
    writeFileSync(join(folder, path), text)
  }
  const oxlint = join(PROJECT, 'node_modules/.bin/oxlint')
  const { stdout } = spawnSync(oxlint, ['--format=json'], { cwd: folder, encoding: 'utf8' })
  const { diagnostics } = JSON.parse(stdout) as {
    diagnostics: { code: string; filename: string }[]
  }
  const ours = diagnostics.filter(({ code }) => code === `atelier(${rule})`)
  return [...new Set(ours.map(({ filename }) => filename))].toSorted()
}
