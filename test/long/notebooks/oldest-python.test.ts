import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { passesPythonTests } from '../../ides/kept-output/python-tests.ts'

const PYTHON = join(TEST_CACHE, 'oldest-python/bin/python3')

t.test('the extension that keeps output passes its unit tests on Python 3.9', async (t) => {
  t.match((await execa(PYTHON, ['--version'])).stdout, 'Python 3.9.')
  await passesPythonTests(t, PYTHON)
})
