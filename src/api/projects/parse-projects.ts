import { posix } from 'node:path'
import { z } from 'zod'
import { tryJson } from '../../system/fallbacks.ts'
import {
  PROJECT_KINDS,
  type FoundProjects,
  type Project,
  type ProjectKind,
  UNSAVED_FOLDER,
  type UnsavedNotebook,
} from './project.ts'
import { END_MARK, JUPYTER_MARK, PROJECT_MARK, TIME_MARK, UNSAVED_MARK } from './projects-script.ts'

const MAX_PROJECTS = 100

const recents = z.object({
  data: z.object({
    'docmanager:recents': z.object({
      opened: z.array(
        z.object({ root: z.string(), path: z.string(), contentType: z.string().optional() }),
      ),
    }),
  }),
})

/**
 * Parses the output of `projectsScript`, which may be incomplete, for a user with this home
 * directory.
 */
export function parseProjects(printed: string, home: string): FoundProjects {
  const lines = printed.split('\n')
  const rows = lines.map((line) => line.split('\t'))
  const times = new Map(
    rows.filter(([mark]) => mark === TIME_MARK).map(([, time, file]) => [file, Number(time)]),
  )
  const found = rows.flatMap(([mark, ...fields]) => {
    if (mark === PROJECT_MARK) return projectOf(fields, times)
    if (mark === JUPYTER_MARK) return jupyterProjects(fields, home)
    return []
  })
  const byPath = new Map<string, Project>()
  for (const project of found) {
    byPath.set(project.path, merged(byPath.get(project.path), project))
  }
  byPath.delete(home)
  const projects = [...byPath.values()].toSorted(
    (a, b) => timeOf(b) - timeOf(a) || (a.path < b.path ? -1 : 1),
  )
  const unsavedNotebooks = lines
    .flatMap((line) => unsavedNotebookOf(line, home))
    .toSorted((a, b) => b.keptAt.getTime() - a.keptAt.getTime())
  return {
    projects: projects.slice(0, MAX_PROJECTS),
    unsavedNotebooks,
    complete: lines.includes(END_MARK),
  }
}

function unsavedNotebookOf(line: string, home: string): readonly UnsavedNotebook[] {
  const [, mark, seconds, status, page, path] =
    /^(\S+)\t(\d{1,11})\t(\d+)\t([a-z0-9]+)(\/.+)$/.exec(line) ?? []
  if (mark !== UNSAVED_MARK || path === undefined || path !== posix.normalize(path)) return []
  const versionPath = `${home}${UNSAVED_FOLDER}${page}${path}`
  return [{ path, versionPath, keptAt: new Date(Number(seconds) * 1000), missing: status === '1' }]
}

/** `times` has the modification times of files, in seconds. */
function projectOf(
  [kind, path, branch, ...files]: readonly string[],
  times: ReadonlyMap<string | undefined, number>,
): readonly Project[] {
  const known = PROJECT_KINDS.find((each) => each === kind)
  if (known === undefined || path === undefined || branch === undefined) return []
  const newest = files.reduce((time, file) => Math.max(time, times.get(file) ?? time), -1)
  return projectAt(path, known, String(newest), branch === '' ? null : branch)
}

// JupyterLab lists the opened files; their folders are the projects.
function jupyterProjects(
  [time = '', ...json]: readonly string[],
  home: string,
): readonly Project[] {
  const read = recents.safeParse(tryJson(json.join('\t')))
  if (!read.success) return []
  return read.data.data['docmanager:recents'].opened.flatMap(({ root, path, contentType }) => {
    const base = root === '~' || root.startsWith('~/') ? home + root.slice(1) : root
    const opened = posix.join(base, path)
    return projectAt(contentType === 'directory' ? opened : posix.dirname(opened), 'jupyter', time)
  })
}

function projectAt(
  path: string,
  kind: ProjectKind,
  seconds: string,
  branch: string | null = null,
): readonly Project[] {
  const isPlain = path.startsWith('/') && !/[\p{Cc}\p{Cs}\uFFFD]/u.test(path)
  if (!isPlain) return []
  const plain = posix.normalize(path).replace(/(.)\/$/, '$1')
  const lastUsedAt = /^\d{1,11}$/.test(seconds) ? new Date(Number(seconds) * 1000) : null
  return [{ path: plain, name: posix.basename(plain), kind, lastUsedAt, branch }]
}

function merged(known: Project | undefined, project: Project): Project {
  if (known === undefined) return project
  const [first, second] = [known, project].toSorted(
    (a, b) => PROJECT_KINDS.indexOf(a.kind) - PROJECT_KINDS.indexOf(b.kind),
  )
  const latest = timeOf(known) > timeOf(project) ? known : project
  return {
    ...known,
    kind: (first ?? known).kind,
    lastUsedAt: latest.lastUsedAt,
    branch: first?.branch ?? second?.branch ?? null,
  }
}

function timeOf({ lastUsedAt }: Project): number {
  return lastUsedAt?.getTime() ?? 0
}
