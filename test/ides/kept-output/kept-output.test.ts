import { join } from 'node:path'
import { runInNewContext } from 'node:vm'
import t from 'tap'
import { OWN_RUNTIME } from '../../../src/ides/runtime/own-runtime.ts'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { passesPythonTests } from './python-tests.ts'

const PYTHON = join(TEST_CACHE, 'ides/jupyter/venv/bin/python3')

t.test('the extension of the server passes its unit tests', (t) => passesPythonTests(t, PYTHON))

t.test('the joined script of the pages loads', async (t) => {
  const files = JSON.parse(OWN_RUNTIME.archive.toString())
  const window = { _JUPYTERLAB: {} }
  runInNewContext(files['ides/jupyter/kept-output/extension.js'], { window })
  t.strictSame(Object.keys(window._JUPYTERLAB), ['atelier-output'])
})
