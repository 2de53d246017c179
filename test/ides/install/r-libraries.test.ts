import { readdirSync, readFileSync, readlinkSync, realpathSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { installIde } from '../../../src/ides/install/install-ide.ts'
import { rollBack } from '../../../src/ides/install/roll-back.ts'
import { options, plans } from '../fixtures/build.ts'

t.test('the libraries that a compiled R package names outlast updates and rollbacks', async (t) => {
  const ides = t.testdir()
  const named: string[] = []
  for (const version of [0, 1, 2, 3, 4]) {
    const name = `libxml2.so.${version}`
    const script = `mkdir -p r-4.5/lib; cd r-4.5/lib; printf ${version} | tee libz.so.1 >${name}.7; ln -s ${name}.7 ${name}`
    await installIde(options(ides, { ide: 'rstudio' }), plans(script, name))
    named.push(join(realpathSync(join(ides, 'rstudio')), 'r-4.5/lib', name))
    if (version === 2) await rollBack(ides, 'rstudio')
    t.strictSame(
      named.map((file) => Number(readFileSync(file, 'utf8'))),
      [...named.keys()],
    )
  }
  const [first = ''] = named
  t.equal(readlinkSync(join(first, '../../..')), 'rstudio', 'the build itself is removed')
  t.equal(readFileSync(join(first, '../libz.so.1'), 'utf8'), '4', 'the newest of one version wins')
  t.equal(readdirSync(join(first, '..')).length, 7, 'each earlier version is one file')
})
