import { PLUGIN_ERROR } from '../../service/plugin-error.ts'
import { REQUEST } from '../../service/protocol.ts'
import { jobsResponse, someFieldsResponse } from '../responses.ts'
import type { Check, CheckDeps } from '../check.ts'
import { parseResponse, expectError } from '../message.ts'
import { expect } from '../verdict.ts'

const HOUR = 3_600_000

export const listChecks: readonly Check[] = [
  {
    name: 'get',
    behaviour: 'returns a job by its id',
    says: 'The response to request 3 with an id contains only that job.',
    async run({ jobs }) {
      const { id } = await jobs.submit('exit 0', { name: 'by id' })
      await jobs.submit('exit 0')
      const { jobs: reported } = parseResponse(
        await jobs.request(REQUEST.get, id),
        jobsResponse,
        'one job',
      )
      expect(
        reported.length === 1 && reported[0]?.id === id,
        `For one id, the plugin returned ${reported.length} jobs.`,
      )
      expect(
        reported[0].name === 'by id',
        `The name of the job has changed to ${reported[0].name}.`,
      )
    },
  },
  {
    name: 'get-unknown',
    behaviour: 'reports an unknown job as missing',
    says: 'An unknown job is error 3.',
    async run({ jobs }) {
      const answer = await jobs.request(REQUEST.get, 'no-such-job')
      expectError(answer, [PLUGIN_ERROR.jobNotFound], 'a request for an unknown job')
    },
  },
  {
    name: 'get-other-user',
    behaviour: 'hides the jobs of one user from others',
    says: '`username` only has access to its own jobs. Other jobs count as missing. `*` has access to all.',
    async run({ jobs }) {
      const { id } = await jobs.submit('exit 0')
      const other = { username: 'atelier-check-other', requestUsername: 'atelier-check-other' }
      const answer = await jobs.request(REQUEST.get, id, other)
      expectError(answer, [PLUGIN_ERROR.jobNotFound], 'a request for a job of another user')
      expect(!(await list(jobs, other)).includes(id), 'The list of another user contains the job.')
      const all = await list(jobs, { username: '*', requestUsername: '*' })
      expect(all.includes(id), 'The list for all users does not contain the job.')
    },
  },
  {
    name: 'list-tags',
    behaviour: 'lists the jobs that have all requested tags',
    says: 'Jobs must have all `tags`.',
    async run({ bench, jobs }) {
      const tags = ['a', 'b'].map((letter) => `${bench.mark}-tags-${letter}`)
      const both = await jobs.submit('exit 0', { tags })
      const one = await jobs.submit('exit 0', { tags: tags.slice(0, 1) })
      expectIds(await list(jobs, { tags }), [both.id], 'with both of two tags')
      expectIds(await list(jobs, { tags: tags.slice(0, 1) }), [both.id, one.id], 'with one tag')
      expectIds(await list(jobs, { tags: [`${bench.mark}-none`] }), [], 'with an unused tag')
    },
  },
  {
    name: 'list-statuses',
    behaviour: 'lists the jobs that have one of the requested statuses',
    says: 'Jobs must have one of the `statuses` and match all other filters.',
    async run({ bench, jobs }) {
      const tags = [`${bench.mark}-statuses`]
      const running = await jobs.running(undefined, { tags })
      const finished = await jobs.ended('exit 0', { tags })
      const by = (...statuses: string[]) => list(jobs, { tags, statuses })
      expectIds(await by('Running'), [running.id], 'that are Running')
      expectIds(await by('Finished', 'Failed'), [finished.id], 'that are Finished or Failed')
      expectIds(
        await by('Running', 'Finished'),
        [running.id, finished.id],
        'that are Running or Finished',
      )
      expectIds(await by('Suspended'), [], 'that are Suspended')
    },
  },
  {
    name: 'list-times',
    behaviour: 'lists the jobs that were submitted in a period',
    says: '`startTime` and `endTime` limit the submission time. Each of them may be missing.',
    async run({ bench, jobs }) {
      const tags = [`${bench.mark}-times`]
      const { id } = await jobs.submit('exit 0', { tags })
      const at = (hours: number) => new Date(Date.now() + hours * HOUR).toISOString()
      const by = (filter: object) => list(jobs, { tags, ...filter })
      expectIds(await by({ startTime: at(-1) }), [id], 'submitted after an hour ago')
      expectIds(await by({ startTime: at(1) }), [], 'submitted after an hour from now')
      expectIds(await by({ endTime: at(1) }), [id], 'submitted before an hour from now')
      expectIds(await by({ endTime: at(-1) }), [], 'submitted before an hour ago')
      expectIds(
        await by({ startTime: at(-1), endTime: at(1) }),
        [id],
        'submitted within an hour of now',
      )
    },
  },
  {
    name: 'list-fields',
    behaviour: 'returns only the requested fields',
    says: 'The response contains only `fields` and always the id.',
    async run({ bench, jobs }) {
      const tags = [`${bench.mark}-fields`]
      const { id } = await jobs.submit('exit 0', { tags })
      const filter = { tags, fields: ['name', 'user'] }
      const answers = [
        await jobs.request(REQUEST.get, '*', filter),
        await jobs.request(REQUEST.get, id, filter),
      ]
      for (const answer of answers) {
        const { jobs: reported } = parseResponse(
          answer,
          someFieldsResponse,
          'jobs with selected fields',
        )
        const keys = reported.map((job) => Object.keys(job).sort().join(' ')).join(', ')
        expect(
          reported[0]?.id === id && keys === 'id name user',
          `Requested name and user, but got ${keys}.`,
        )
        expect(reported[0]['user'] === bench.user, 'The values do not belong to the job.')
      }
    },
  },
]

async function list(jobs: CheckDeps['jobs'], filter: object): Promise<string[]> {
  const answer = parseResponse(
    await jobs.request(REQUEST.get, '*', filter),
    jobsResponse,
    'a list of jobs',
  )
  return answer.jobs.map(({ id }) => id)
}

function expectIds(reported: readonly string[], wanted: readonly string[], which: string): void {
  const isSame = [...reported].sort().join() === [...wanted].sort().join()
  expect(
    isSame,
    `The list of jobs ${which} has ${reported.length} entries and should have these ${wanted.length}: ${wanted.join(', ') || 'none'}.`,
  )
}
