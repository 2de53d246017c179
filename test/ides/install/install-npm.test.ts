import { join } from 'node:path'
import t from 'tap'
import { npmPath } from '../../../src/ides/vscode/install-npm.ts'

const folders = t.testdir({ beside: { npm: '' }, path: { npm: '' }, empty: {} })
const [beside, path, empty] = [
  join(folders, 'beside'),
  join(folders, 'path'),
  join(folders, 'empty'),
]

t.test('prefers the npm next to the Node.js of Atelier', async (t) => {
  t.equal(await npmPath({ environment: { PATH: path } }, beside), `${beside}:${path}`)
})

t.test('uses the npm in PATH if there is none next to the Node.js of Atelier', async (t) => {
  t.equal(await npmPath({ environment: { PATH: path } }, empty), path)
})

t.test('if npm is missing, the error says how to install it', async (t) => {
  await t.rejects(npmPath({ environment: { PATH: empty } }, empty), {
    name: 'InstallError',
    mend: /^sudo apt-get install -y npm && .*ide install vscode$/,
  })
})
