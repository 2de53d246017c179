import { join } from 'node:path'
import { runInNewContext } from 'node:vm'
import { execa } from 'execa'
import t from 'tap'
import { KEPT_OUTPUT_ENVIRONMENT } from '../../../src/ides/jupyter/kept-output/kept-output.ts'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { passesPythonTests } from './python-tests.ts'

const PYTHON = join(TEST_CACHE, 'ides/jupyter/venv/bin/python3')

t.test('the extension of the server passes its unit tests', (t) => passesPythonTests(t, PYTHON))

t.test("the extensions leave room below Linux's limit of 128 KiB for a variable", async (t) => {
  const size = Buffer.byteLength(KEPT_OUTPUT_ENVIRONMENT.ATELIER_OUTPUT_FILES)
  t.ok(size < 96 * 1024, `they have ${size} bytes`)
})

t.test('the script of the pages still loads without its comments', async (t) => {
  const script = 'eval "set -- $ATELIER_OUTPUT_FILES"; shift $(($# - 1)); printf %s "$1"'
  const { stdout } = await execa('sh', ['-c', script], { env: KEPT_OUTPUT_ENVIRONMENT })
  const window = { _JUPYTERLAB: {} }
  runInNewContext(stdout, { window })
  t.strictSame(Object.keys(window._JUPYTERLAB), ['atelier-output'])
})
