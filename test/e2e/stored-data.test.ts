import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import { signIn } from '../fixtures/api.ts'
import { dataDirectory, startTestAtelier } from '../fixtures/atelier.ts'
import { TestCli } from '../fixtures/cli.ts'
import { RELEASES } from '../fixtures/releases/releases.ts'
import { checkStored, type StoredData } from '../fixtures/releases/stored-data.ts'

for (const { version, dump } of RELEASES) {
  t.test(`what release ${version} has stored opens whole`, async (t) => {
    const directory = join(await dataDirectory(t), 'restored')
    const cli = new TestCli({ directory })
    await cli.json('restore', join(dump, 'backup.gz'))
    const atelier = await startTestAtelier(t, [], { directory })
    const output = join(directory, 'job-output')
    await execa('tar', ['-xzf', join(dump, 'job-output.tar.gz'), '-C', output])
    await execa('chown', ['-R', '--reference', join(directory, 'audit'), output])
    const stored = JSON.parse(readFileSync(join(dump, 'stored.json'), 'utf8')) as StoredData
    await checkStored(t, await signIn(atelier.signInLink), stored)
    t.match(await cli.run('audit', 'verify'), { code: 0 }, 'the audit log continues')
  })
}
