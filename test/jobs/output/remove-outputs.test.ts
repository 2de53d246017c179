import { existsSync } from 'node:fs'
import { mkdir, utimes, writeFile } from 'node:fs/promises'
import t, { type Test } from 'tap'
import { OutputDirectories } from '../../../src/jobs/output/output-directories.ts'
import { outputFiles } from '../../../src/jobs/output/output-files.ts'
import { PostgresJobRetention } from '../../../src/database/stores/jobs/job-retention.ts'
import { PostgresJobStore } from '../../../src/database/stores/jobs/job-store.ts'
import { PostgresJobTexts } from '../../../src/database/stores/jobs/job-texts.ts'
import { RemoveOutputs } from '../../../src/jobs/output/remove-outputs.ts'
import { sharedDatabase } from '../../fixtures/database.ts'
import { newJob } from '../../fixtures/jobs/job.ts'
import { silent } from '../../fixtures/silent-log.ts'

const db = await sharedDatabase(t)
const store = new PostgresJobStore({ database: db })
const retention = new PostgresJobRetention({ database: db })
const signal = new AbortController().signal

const daysAgo = (days: number) => new Date(Date.now() - days * 24 * 60 * 60_000)

async function printed(root: string, id: string, at = new Date()): Promise<string> {
  const files = outputFiles(root, id)
  await mkdir(files.directory, { recursive: true })
  await writeFile(files.output, 'it\n')
  for (const path of [files.output, files.directory]) await utimes(path, at, at)
  return files.directory
}

/** Creates a job with output that ended `ended` days ago, or a running job if `ended` is undefined. */
async function job(root: string, id: string, node: string, ended?: number): Promise<string> {
  const { version } = await store.insert(newJob({ id, node }))
  const state = ended === undefined ? 'Running' : 'Finished'
  await store.update(id, version, {
    state,
    endedAt: ended === undefined ? null : daysAgo(ended),
  })
  return printed(root, id)
}

function task(root: string, node: string | null): RemoveOutputs {
  return new RemoveOutputs({
    node,
    retention,
    store,
    directories: new OutputDirectories({ root }),
    days: () => ({ output: 30, history: 365 }),
    log: silent,
  })
}

const inTable = async (t: Test, id: string) => {
  const row = await store.get(id)
  t.comment(`${id}: ${row?.state}`)
  return row
}

t.test('removes output and rows after their retention periods', async (t) => {
  const root = t.testdir()
  const runs = await job(root, 'aa-runs', 'n1')
  const recent = await job(root, 'bb-recent', 'n1', 29)
  const old = await job(root, 'cc-old', 'n1', 31)
  const others = await job(root, 'dd-others', 'n2', 31)
  const ancient = await job(root, 'ee-ancient', 'n1', 366)
  await Promise.all([task(root, 'n1').run(signal), task(root, 'n1').run(signal)])
  for (const kept of [runs, recent, others]) t.ok(existsSync(kept), `${kept} is kept`)
  for (const gone of [old, ancient]) t.notOk(existsSync(gone), `${gone} is removed`)
  t.ok((await inTable(t, 'cc-old'))?.outputRemovedAt, 'the row has the time of the removal')
  t.equal((await inTable(t, 'bb-recent'))?.outputRemovedAt, null)
  t.equal(await inTable(t, 'ee-ancient'), undefined)

  await task(root, null).run(signal)
  t.notOk(existsSync(others), 'with shared storage, removes the output of all nodes')
})

t.test('removes files of unknown jobs after the retention period', async (t) => {
  const root = t.testdir({ '.n1.lock': '', odd: { file: '' } })
  const fresh = await printed(root, 'ff-fresh', daysAgo(29))
  const stale = await printed(root, 'gg-stale', daysAgo(31))
  await task(root, 'n1').run(signal)
  t.ok(existsSync(fresh), 'the row may come back')
  t.notOk(existsSync(stale))
  t.ok(existsSync(`${root}/odd/file`), 'keeps files that do not belong to Atelier')
})

t.test('removes a submitted text unless a job names it, or may soon', async (t) => {
  const texts = new PostgresJobTexts({ database: db })
  const digests = await Promise.all(
    ['named', 'again', 'unused'].map((text) => texts.store(Buffer.from(text))),
  )
  await store.insert(newJob({ id: 'hh-text', textDigest: digests[0] ?? '' }))
  await db.query("update atelier.job_texts set stored_at = now() - interval '1 day'")
  await texts.store(Buffer.from('again'))
  await task(t.testdir(), 'n1').run(signal)
  const kept = await Promise.all(digests.map(async (each) => (await texts.get(each))?.toString()))
  t.strictSame(kept, ['named', 'again', undefined])
})
