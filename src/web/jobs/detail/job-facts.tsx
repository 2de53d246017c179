import type { ReactNode } from 'react'
import { Link } from 'wouter'
import { formatCount } from '../../../system/formats/format-count.ts'
import { useJobPrograms, useJobRecord } from '../../api/job-queries.ts'
import type { JobView } from '../../api/job-view.ts'
import { useMe } from '../../api/queries.ts'
import { formatExactly, formatMoment } from '../../format/format-moment.ts'
import { formatProfile } from '../../format/format-profile.ts'
import { OwnGpus } from '../../gpus/own-gpus.tsx'
import { DirectiveList } from '../directive-list.tsx'
import { KIND_LOOKS } from '../job-kinds.ts'
import { RanFor } from '../ran-for.tsx'
import { useNow } from '../../live/use-now.ts'
import { exitWords } from './exit-words.ts'
import { formatCommandLine, usedWords } from './job-facts-words.ts'
import { WebhookState } from './webhook-state.tsx'
import styles from './job.module.css'
import { UserName } from '../../users/user-name.tsx'

/** The few facts that stand above the output. */
export function JobSummary({ job }: { job: JobView }): ReactNode {
  const me = useMe().data?.user
  return (
    <dl className={styles['facts']}>
      <Fact term="Exit code">{exitWords(job)}</Fact>
      <Fact term={job.endedAt === null ? 'Running for' : 'Ran for'}>
        {job.startedAt === null ? null : <RanFor job={job} />}
      </Fact>
      <Fact term="Usage">{usedWords(job)}</Fact>
      <Fact term="Where">{whereOf(job)}</Fact>
      <Fact term="Owner">
        {me === undefined || job.user === me ? null : <UserName name={job.user} />}
      </Fact>
    </dl>
  )
}

/** What a job runs, when, and with which settings. */
export function JobFacts({ job }: { job: JobView }): ReactNode {
  return (
    <dl className={styles['facts']}>
      <Fact term={KIND_LOOKS[job.kind].title} wide>
        <code>{formatCommandLine(job)}</code>
      </Fact>
      <Fact term="Limits">
        <Limits job={job} />
        {job.options?.gpus != null && job.state === 'Running' && <OwnGpus id={job.id} />}
      </Fact>
      <Fact term="Submitted">
        <Moment time={job.createdAt} />
        {job.session !== null && ', from a session'}
        {job.schedule !== null && (
          <>
            , by a <Link href="/schedules">schedule</Link>
          </>
        )}
      </Fact>
      <Fact term="Started">{job.startedAt === null ? null : <Moment time={job.startedAt} />}</Fact>
      <Fact term="Ended">{job.endedAt === null ? null : <Moment time={job.endedAt} />}</Fact>
      <Fact term={`Job id in ${job.cluster}`}>{job.clusterJobId ?? null}</Fact>
      <Fact term="Folder">{job.workingDirectory}</Fact>
      <Fact term="Variables">
        {job.environmentNames.length === 0 ? null : job.environmentNames.join(', ')}
      </Fact>
      <Fact term="Webhook" wide>
        {job.webhook === null ? null : (
          <>
            {job.webhook}
            <WebhookState job={job} />
          </>
        )}
      </Fact>
      <Fact term="Readers">{job.notify?.documentTo?.join(', ') ?? null}</Fact>
      <Fact term="Files for the readers">{job.notify?.files?.join(', ') ?? null}</Fact>
      <Fact term="Folder for results">{job.results?.folder ?? null}</Fact>
      <Fact term="Image" wide>
        {job.imageDigest === undefined ? (
          (job.options?.image ?? null)
        ) : (
          <>
            {job.options?.image} <code>{job.imageDigest}</code>
          </>
        )}
      </Fact>
      <Programs job={job} />
      <Record job={job} />
      <Fact term="#SBATCH lines" wide>
        {job.directives === undefined ? null : <DirectiveList directives={job.directives} />}
      </Fact>
    </dl>
  )
}

// Unknown facts are left out.
function Fact({
  term,
  wide = false,
  children,
}: {
  term: string
  wide?: boolean
  children: ReactNode
}): ReactNode {
  if (children === null) return null
  return (
    <div data-wide={wide || undefined}>
      <dt>{term}</dt>
      <dd>{children}</dd>
    </div>
  )
}

function Moment({ time }: { time: string }): ReactNode {
  const now = useNow(60_000)
  return (
    <time dateTime={time} title={formatExactly(time)}>
      {formatMoment(Date.parse(time), now)}
    </time>
  )
}

function Limits({ job }: { job: JobView }): ReactNode {
  const { profile, limits, cluster, options } = job
  const { cpus, memoryBytes } = limits
  if (profile === null && cpus === null && memoryBytes === null && options?.gpus == null) {
    return cluster === null ? 'none' : 'defaults of the cluster'
  }
  return formatProfile({ title: profile ?? 'Custom', cpus, memoryBytes, options })
}

// The chosen versions stand in until the job has noted what it runs.
function Programs({ job }: { job: JobView }): ReactNode {
  const { data: programs = [] } = useJobPrograms(job)
  return (['r', 'python'] as const).map((language) => {
    const used = programs.find((program) => program.language === language)
    return (
      <Fact key={language} term={language === 'r' ? 'R' : 'Python'} wide={language === 'python'}>
        {used === undefined ? (
          job[language]
        ) : (
          <>
            {used.version} at <code>{used.path}</code>
          </>
        )}
      </Fact>
    )
  })
}

function Record({ job }: { job: JobView }): ReactNode {
  const { git, packages = [] } = useJobRecord(job).data ?? {}
  return (
    <>
      <Fact term="Git commit" wide>
        {git === undefined ? null : (
          <>
            <code>{git.commit}</code>
            {git.hasChanges && ', with uncommitted changes'}
          </>
        )}
      </Fact>
      <Fact term="Packages" wide>
        {packages.length === 0 ? null : (
          <details className={styles['text']}>
            <summary>{formatCount(packages.length, 'installed package')}</summary>
            {packages.map(({ name, version }) => `${name} ${version}`).join(', ')}
          </details>
        )}
      </Fact>
    </>
  )
}

function whereOf({ cluster, host, node }: JobView): string {
  const place = host === null || host === node ? node : `${host}, through ${node}`
  return cluster === null ? place : `${place}, in ${cluster}`
}
