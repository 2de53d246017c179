import type { JobKind, WorkbenchJob } from '../workbench-job.ts'

/** The endings of reports, with the usual ones first. Other files with the job's id are intermediate ones. */
const REPORTS = ['html', 'pdf', 'docx', 'pptx', 'odt', 'rtf', 'epub', 'md']

type DocumentJob = Pick<WorkbenchJob, 'id' | 'kind' | 'script' | 'results'>

export function hasDocument(kind: JobKind | null): boolean {
  return kind === 'notebook' || kind === 'report'
}

/** Returns the folder in which a job stores its report or executed notebook, if it can write there. */
export function resultFolder({ script, results }: Pick<DocumentJob, 'script' | 'results'>): string {
  return results?.folder ?? script?.slice(0, Math.max(1, script.lastIndexOf('/'))) ?? '/'
}

/**
 * Finds the report of a job, or its executed notebook, or the HTML of that notebook if the job has asked for it. The name
 * has the job's id, so it is never that of another run. `list` returns the matching entries of a folder, and without a path
 * those of the home.
 */
export async function findDocument<Entry extends { readonly name: string }>(
  { id, kind, script, results }: DocumentJob,
  list: (query: { readonly path?: string; readonly filter: string }) => Promise<readonly Entry[]>,
): Promise<Entry | undefined> {
  const folder = resultFolder({ script, results })
  const endings = kind === 'report' ? REPORTS : [results?.html ? 'html' : 'ipynb']
  // It is in the home directory if the user cannot write to the folder of the notebook.
  for (const place of [{ path: folder }, {}]) {
    const entries = await list({ ...place, filter: `.${id}.` })
    const [entry] = endings.flatMap(
      (ending) => entries.find(({ name }) => name.endsWith(`.${id}.${ending}`)) ?? [],
    )
    if (entry !== undefined) return entry
  }
  return undefined
}
