import { z } from 'zod'
import { AtelierError } from '../../errors.ts'
import { hasSucceeded } from '../../jobs/job-outcome.ts'
import type { Jobs } from '../../jobs/jobs.ts'
import { hasDocument } from '../../jobs/requests/job-result.ts'
import type { Schedules } from '../../jobs/schedules/schedules.ts'
import { isFinalJob, type WorkbenchJob } from '../../jobs/workbench-job.ts'
import { nameOfPath, toName } from '../../publications/names.ts'
import type { PublicationStore } from '../../publications/publication-store.ts'
import type { Bundle } from '../../publications/publisher.ts'
import type { Api } from '../api.ts'
import type { FileServers } from '../files/file-servers.ts'
import { OUTPUT_ERRORS } from '../jobs/job-access.ts'
import { findResult, resultReader } from './bundles.ts'
import { checkReaders } from './check-readers.ts'
import { chooseTarget } from './choose-target.ts'
import { type JobBundleDeps, withJobBundle } from './job-bundle.ts'
import { readerWords } from './publication-words.ts'
import { showsCode, targetFields } from './publish-bodies.ts'
import { PUBLISH_ERRORS, published, publishedResponse, type PublishingDeps } from './published.ts'

export interface PublishJobDeps extends PublishingDeps, JobBundleDeps {
  readonly fileServers: Pick<FileServers, 'open' | 'request'>
  readonly store: Pick<PublicationStore, 'change'>
  readonly workbenchJobs: Pick<Jobs, 'getJob'>
  readonly schedules: Pick<Schedules, 'getSchedule'>
  readonly isJobComplete: (id: string) => Promise<boolean>
}

const shared = {
  method: 'post',
  fromSessions: true,
  needsTerms: true,
  params: { id: z.string() },
} as const

const publishJob = {
  ...shared,
  id: 'publishJob',
  path: '/jobs/{id}/publish',
  summary: 'Publish a job that has ended',
  description: 'Readers get its arguments, text, output, record and result, but not its variables.',
  atHolder: 'job',
  body: z
    .strictObject({
      ...targetFields,
      onlyResult: z.boolean().default(false).describe('Publishes only its report or notebook.'),
      showsCode: showsCode.describe(
        'With `onlyResult`: whether readers of a notebook get its code.',
      ),
    })
    .meta({ id: 'PublishJob' }),
  errors: [...PUBLISH_ERRORS, ...OUTPUT_ERRORS, 'JOB_STATE'],
  responses: { 201: publishedResponse },
} as const

const publishSchedule = {
  ...shared,
  id: 'publishSchedule',
  path: '/schedules/{id}/publish',
  summary: 'Publish the last good result of a schedule from now on',
  body: z.strictObject({ ...targetFields, showsCode }).meta({ id: 'PublishSchedule' }),
  errors: [...PUBLISH_ERRORS, 'SCHEDULE_NOT_FOUND'],
  responses: { 201: publishedResponse },
} as const

/** Routes that publish jobs, and the results of schedules. */
export function publishJobRoutes(api: Api, deps: PublishJobDeps): void {
  const { publisher, store, views, ownPublications } = deps
  const withResult = resultReader(deps.fileServers)

  api.add('files', publishJob, async (request) => {
    const { user, params, body } = request
    await publisher.requireRight(user, 'pages')
    const job = await deps.workbenchJobs.getJob(user, params.id)
    if (!isFinalJob(job.state) || (job.submittedAt !== null && !(await deps.isJobComplete(job.id))))
      throw new AtelierError('JOB_STATE', 'The job has not ended. Publish it afterwards.')
    if (body.onlyResult && !hasSucceeded(job))
      throw new AtelierError(
        'JOB_STATE',
        'The job has not succeeded, so it has no result. Publish the whole job.',
      )
    const target = chooseTarget(
      await ownPublications(user),
      body.name,
      sourceOf(job, body.onlyResult),
    )
    const publish = (bundle: Bundle) =>
      published(deps, request, { ...target, readers: body.readers }, bundle)
    if (body.onlyResult) return withResult(job, { showsCode: body.showsCode ?? false }, publish)
    const hasResult = hasSucceeded(job) && (await findResult(deps.fileServers, job)) !== undefined
    if (!hasResult) return withJobBundle(deps, job, undefined, publish)
    return withResult(job, { showsCode: true }, (result) =>
      withJobBundle(deps, job, result, publish),
    )
  })

  api.add('files', publishSchedule, async (request) => {
    const { user, origin, params, body } = request
    await publisher.requireRight(user, 'pages')
    const schedule = await deps.schedules.getSchedule(user, params.id)
    if (!hasDocument(schedule.request.kind)) {
      const message = 'Only a schedule of a notebook or a report has a result to publish.'
      throw new AtelierError('BAD_REQUEST', message)
    }
    const { name, existing } = chooseTarget(await ownPublications(user), body.name, {
      defaultName: nameOfPath(schedule.name),
      isSourceOf: (publication) => publication.schedule === schedule.id,
    })
    const earlier = existing?.readers ?? []
    const { readers, warnings } = await checkReaders(deps, body.readers ?? earlier, {
      earlier,
      isApp: false,
    })
    const id = await publisher.ensure({ user, name, origin })
    const isSame = existing?.schedule === schedule.id
    const scheduleShowsCode = body.showsCode ?? (isSame && existing.scheduleShowsCode)
    await store.change({ id, user, origin }, { readers, schedule: schedule.id, scheduleShowsCode })
    const details = { publication: id, schedule: schedule.id, with: readers }
    request.record?.({ action: 'publication.changed', user, details })
    const replaced =
      existing?.current && !isSame
        ? [
            `Its results replace what your publication ${name} shows now. Readers: ${readerWords(readers)}.`,
          ]
        : []
    return {
      status: 201,
      body: {
        publication: await views.read(request, id),
        version: null,
        warnings: [...warnings, ...replaced],
      },
    }
  })
}

function sourceOf(
  { id, name, script }: WorkbenchJob,
  onlyResult: boolean,
): Parameters<typeof chooseTarget>[2] {
  return {
    defaultName: onlyResult
      ? nameOfPath(name)
      : `${toName(nameOfPath(name).slice(0, 30))}-${toName(id)}`,
    isSourceOf: ({ current }) =>
      onlyResult ? current?.source === script : current?.source === null && current.job?.id === id,
  }
}
