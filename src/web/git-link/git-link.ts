import { tryOr } from '../../system/fallbacks.ts'

/** What a link of nbgitpuller asks for. */
export interface GitLink {
  /** The address of the repository. It may contain a password. */
  readonly repository: string
  /** The address without a user name, which could look like another host. */
  readonly shownRepository: string
  readonly branch: string | null
  readonly depth: string | null
  /** The folder of the clone, below the home directory. */
  readonly folder: string
  /** The file or folder to open, below the home directory. */
  readonly opens: string
  readonly isForRStudio: boolean
}

/** The beginning of the addresses at which JupyterLab and Jupyter Notebook show files. */
export const FILE_PAGE =
  /^\/?(?:(?:lab|doc|retro)\/(?:workspaces\/[^/]+\/)?)?(?:tree|notebooks|edit)\//

/** Returns the link with this query, or what is wrong with it. Anyone can write such a link. */
export function readGitLink(search: string): GitLink | { readonly problem: string } {
  const query = new URLSearchParams(search)
  const get = (name: string) => query.get(name) || query.get(name.toLowerCase()) || null
  const repository = get('repo') ?? ''
  // nbgitpuller writes the address into its page without escaping.
  if (!/^https?:\/\/[^\s\\]+$/.test(repository) || !isPlainHost(repository)) {
    return { problem: 'Its "repo" must be an address that begins with https:// or http://.' }
  }
  const url = new URL(repository)
  const folder = below(get('targetPath') ?? repository.replace(/\/+$/, '').replace(/.*\//, ''))
  // Hidden folders have settings and programs that run without a question.
  if (folder === '' || folder.split('/').some((name) => name.startsWith('.'))) {
    return {
      problem:
        'Its "targetpath" must name a folder below your home directory, and no name in it may begin with a dot.',
    }
  }
  const branch = get('branch')
  if (branch?.startsWith('-')) return { problem: 'Its "branch" must not begin with a hyphen.' }
  const page = get('urlPath') ?? ''
  const file = below(
    FILE_PAGE.test(page)
      ? decoded(page.replace(FILE_PAGE, '').replace(/\?.*/, ''))
      : `${folder}/${get('subPath') ?? ''}`,
  )
  return {
    repository: url.href,
    shownRepository: url.origin + url.pathname,
    branch,
    depth: get('depth'),
    folder,
    opens: file.split('/').includes('..') ? folder : file,
    isForRStudio: /^\/?rstudio(?:[/?]|$)/.test(page),
  }
}

/**
 * Returns the address below a session of JupyterLab at which nbgitpuller follows the link. `isNew` says that the session was
 * started for this link.
 */
export function pullPath(link: GitLink, sessionId: string, isNew = false): string {
  const { repository, branch, depth, folder, opens } = link
  const file = opens.split('/').map(encodeURIComponent).join('/')
  const next = new URLSearchParams({ folder, ...(isNew && { stop: sessionId }) })
  const query = new URLSearchParams({
    repo: repository,
    targetpath: folder,
    // nbgitpuller appends this to /s/<id>/.
    urlpath: link.isForRStudio
      ? `../../user-redirect/rstudio?${next}`
      : `lab/workspaces/${sessionId}/tree/${file}`,
    ...(branch !== null && { branch }),
    ...(depth !== null && { depth }),
  })
  return `git-pull?${query}`
}

function isPlainHost(address: string): boolean {
  return URL.canParse(address) && /^[\w.:[\]-]+$/.test(new URL(address).host)
}

function below(path: string): string {
  return path
    .split('/')
    .map((name) => name.trim())
    .filter((name) => name !== '' && name !== '.')
    .join('/')
}

/** Some authors of links encode the path twice. */
function decoded(path: string): string {
  return tryOr(() => decodeURIComponent(path), path)
}
