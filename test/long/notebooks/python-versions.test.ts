import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { passesPythonTests } from '../../ides/kept-output/python-tests.ts'

for (const version of ['3.9', '3.15']) {
  t.test(
    `the extension that keeps output passes its unit tests on Python ${version}`,
    async (t) => {
      const python = join(TEST_CACHE, `python-${version}/bin/python3`)
      t.match((await execa(python, ['--version'])).stdout, `Python ${version}.`)
      await passesPythonTests(t, python)
    },
  )
}
