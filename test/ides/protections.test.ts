import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { tryVsCode } from '../../src/ides/vscode/try-vscode.ts'
import { missingProtections } from '../../src/monitoring/doctor/sessions/protections.ts'
import { CACHE, PREFIX, startIde } from './fixtures/running-ide.ts'
import { lacks, likeRealBuild } from './fixtures/trial-build.ts'

for (const [name, text, replacement, protection] of [
  ['jupyterlab', '"token": ""', '"token": "secret"', 'pages without the token'],
  ['vscode', 'enableWorkspaceTrust', 'other', 'workspace trust'],
  ['rstudio', 'save_document_diff', 'other', 'checked saves and uploads'],
] as const) {
  t.test(`the doctor accepts the installed ${name}, and names a missing protection`, async (t) => {
    const running = await startIde(t, name)
    const examine = (edit: (body: string) => string) => {
      const ask = async (_method: string, path: string) => {
        const { status, body } = await running.ask('GET', path)
        return { status, body: edit(body), headers: {} }
      }
      return missingProtections(name, { send: ask }, running.ide.keepsPrefix ? `${PREFIX}/` : '/')
    }
    t.equal(await examine((body) => body), undefined)
    t.equal(await examine((body) => body.replaceAll(text, replacement)), lacks(protection))
    if (name !== 'vscode') return
    const opened = join(running.home, '.local/share/atelier/vscode/opened')
    const [record = ''] = readdirSync(opened)
    t.notMatch(readFileSync(join(opened, record), 'utf8'), 'folder', 'it adds no recent project')
  })
}

t.test('the trial refuses a VS Code whose page names workspace trust differently', async (t) => {
  const script = join(
    t.testdir({
      'rename.cjs': `const { stringify } = JSON
JSON.stringify = (...all) => stringify(...all)?.replace('"enableWorkspaceTrust"', '"other"')`,
    }),
    'rename.cjs',
  )
  const node = `#!/bin/sh
NODE_OPTIONS="$NODE_OPTIONS --require ${script}" exec ${CACHE}/vscode/node/bin/node "$@"`
  const build = await likeRealBuild(t, 'vscode', { 'node/bin/node': node })
  await t.rejects(tryVsCode(build), { message: lacks('workspace trust') })
})
