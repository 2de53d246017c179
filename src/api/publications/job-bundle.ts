import { basename } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { type JobProgramsDeps, readJobPrograms } from '../../jobs/command/job-programs.ts'
import { jobOutcome } from '../../jobs/job-outcome.ts'
import type { OutputFiles } from '../../jobs/output/output-files.ts'
import { OutputReader } from '../../jobs/output/output-reader.ts'
import { JobRecords } from '../../jobs/record/job-record.ts'
import type { JobTexts } from '../../jobs/requests/submitted-text.ts'
import type { WorkbenchJob } from '../../jobs/workbench-job.ts'
import { type JobFacts, jobPage } from '../../publications/documents/job-page.ts'
import type { Bundle } from '../../publications/publisher.ts'
import { formatElapsed } from '../../system/formats/format-duration.ts'
import { formatBytes } from '../../system/formats/format-usage.ts'

/** How much of the output the page itself shows. */
const SHOWN_BYTES = 64 * 1024
const OUTPUT = 'output.txt'
const SCRIPT = 'script.txt'

export interface JobBundleDeps extends JobProgramsDeps {
  readonly jobFiles: (id: string) => OutputFiles
  readonly jobTexts: Pick<JobTexts, 'get'>
}

/** Makes the pages that show what a job has run, with its `result`, for as long as `use` runs. Call it on the node with its output. */
export async function withJobBundle<T>(
  deps: JobBundleDeps,
  job: WorkbenchJob,
  result: Bundle | undefined,
  use: (bundle: Bundle) => Promise<T>,
): Promise<T> {
  const reader = await OutputReader.open(deps.jobFiles(job.id))
  try {
    const size = (await reader?.size()) ?? 0
    const from = Math.max(0, size - SHOWN_BYTES)
    const end = (await reader?.bytes(from, size - from))?.toString() ?? ''
    // The text of a notebook is in its result.
    const text =
      job.kind === 'notebook' && result ? undefined : await deps.jobTexts.get(job.textDigest)
    const links = {
      ...(text && { [`${basename(job.script ?? '')}, as it was submitted`]: SCRIPT }),
      'The whole output': OUTPUT,
      ...(result && { [result.content.entry]: addressOf(result) }),
    }
    const output = { text: stripVTControlCharacters(end), isCut: from > 0 }
    const page = Buffer.from(jobPage({ ...(await describeJob(deps, job)), links, output }))
    const files = [
      { path: 'index.html', size: page.length },
      ...(text ? [{ path: SCRIPT, size: text.length }] : []),
      { path: OUTPUT, size },
      ...(result?.files.map((file) => ({ ...file, path: `result/${file.path}` })) ?? []),
    ]
    async function* bytes(): AsyncGenerator<Buffer> {
      yield page
      if (text?.length) yield text
      if (reader) yield* reader.chunks(0, size)
      if (result) yield* result.bytes
    }
    const about = { id: job.id, endedAt: (job.endedAt ?? job.stateAt).toISOString() }
    const content = { form: 'pages', entry: 'index.html', source: null, job: about } as const
    return await use({ content, files, bytes: bytes() })
  } finally {
    await reader?.close()
  }
}

function addressOf({ content: { entry, form } }: Bundle): string {
  return `result/${encodeURIComponent(entry)}${form === 'notebook' ? '?show' : ''}`
}

async function describeJob(
  deps: JobBundleDeps,
  job: WorkbenchJob,
): Promise<Omit<JobFacts, 'links' | 'output'>> {
  const { name, args, warnings = [], startedAt, endedAt, exitCode, peakMemoryBytes } = job
  const ran = await new JobRecords(job.user, deps).whatRan(job)
  const programs = await readJobPrograms(job, deps)
  const git = ran.code?.git
  const facts = {
    Job: job.id,
    'Run by': job.user,
    File: job.script,
    Command: job.command,
    'Working directory': job.workingDirectory,
    Result: `${jobOutcome(job)}${exitCode === null ? '' : `, exit code ${exitCode}`}`,
    Started: startedAt,
    Duration: startedAt && endedAt && formatElapsed(endedAt.getTime() - startedAt.getTime()),
    'Peak memory': peakMemoryBytes === null ? null : formatBytes(peakMemoryBytes),
    Programs: programs
      .map(({ language, version }) => `${language === 'r' ? 'R' : 'Python'} ${version}`)
      .join(', '),
    Image: [job.options?.image, job.imageDigest].filter(Boolean).join(' '),
    'Git commit': git && `${git.commit}${git.hasChanges ? ', with uncommitted changes' : ''}`,
  }
  const packages = [...(ran.python ?? []), ...(ran.r ?? [])].map((each) => each.join(' '))
  return { name, facts, args, warnings, packages }
}
