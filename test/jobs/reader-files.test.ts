import t from 'tap'
import { findReaderFiles } from '../../src/jobs/mail/reader-files.ts'
import { workbenchJob } from '../fixtures/jobs/job.ts'

t.test('a list of files for readers that was cut off does not count as complete', async (t) => {
  const job = { ...workbenchJob(), notify: { files: ['/a/*.csv'] } as never }
  const find = (output: string) => findReaderFiles(async () => output, job, '/home/ada')
  const listed = 'pattern\n5 7 /a/b.csv\n'
  t.strictSame((await find(`${listed}end\n`)).written, [
    { path: '/a/b.csv', size: 7, modifiedAt: 5000 },
  ])
  for (const cut of ['', listed]) await t.rejects(find(cut), { code: 'LAUNCHER_UNAVAILABLE' })
})
