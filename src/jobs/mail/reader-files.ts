import { basename, dirname, resolve } from 'node:path'
import { AtelierError } from '../../errors.ts'
import type { RunAs } from '../../environments/versions.ts'
import { programText, shellWords, withValues } from '../../system/program-text.ts'
import type { WorkbenchJob } from '../workbench-job.ts'

const PRINT = programText(new URL('../scripts/print-reader-files.sh', import.meta.url))

export const MAX_READER_FILES = 20

type NamingJob = Pick<WorkbenchJob, 'id' | 'notify' | 'script' | 'workingDirectory'>

export interface WrittenFile {
  readonly path: string
  readonly size: number
  /** In ms since 1970. */
  readonly modifiedAt: number
}

export interface ReaderFiles {
  /** True if the job is a notebook that has ended before its last cell. */
  readonly hasEndedEarly: boolean
  /** The files that have changed since the start of the job. There may be more than `MAX_READER_FILES`. */
  readonly written: readonly WrittenFile[]
  /** The patterns without such a file, without their folders. */
  readonly unwritten: readonly string[]
}

/** Asks the account of an ended job what it has for its readers. Throws LAUNCHER_UNAVAILABLE. */
export async function findReaderFiles(
  runAs: RunAs,
  job: NamingJob & Pick<WorkbenchJob, 'user'>,
  home: string,
): Promise<ReaderFiles> {
  const patterns = job.notify?.files ?? []
  const folder = job.workingDirectory ?? (job.script === null ? home : dirname(job.script))
  const script = withValues(PRINT, {
    GIVEN_JOB: job.id,
    GIVEN_FOLDER: folder,
    GIVEN_PATTERNS: shellWords(patterns),
    GIVEN_MAX_LINES: String(MAX_READER_FILES + 1),
  })
  const output = await runAs(job.user, script)
  if (!output.endsWith('end\n'))
    throw new AtelierError('LAUNCHER_UNAVAILABLE', 'The files of the job cannot be listed.')
  const [head = '', ...sections] = output.split(/^pattern\n/m)
  const matches = patterns.map((_, index) => parseFiles(sections[index] ?? '', folder))
  return {
    hasEndedEarly: head.startsWith('early\n'),
    written: [...new Map(matches.flat().map((file) => [file.path, file])).values()],
    unwritten: patterns.filter((_, index) => !matches[index]?.length).map((path) => basename(path)),
  }
}

function parseFiles(lines: string, folder: string): readonly WrittenFile[] {
  return lines.split('\n').flatMap((line) => {
    const [, seconds, size, path] = /^(\d+) (\d+) (.+)$/s.exec(line) ?? []
    if (path === undefined) return []
    return { path: resolve(folder, path), size: Number(size), modifiedAt: Number(seconds) * 1000 }
  })
}
