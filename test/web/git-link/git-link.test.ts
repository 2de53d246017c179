import t from 'tap'
import { pullPath, readGitLink } from '../../../src/web/git-link/git-link.ts'

const repo = 'https://git.example/teacher/course'
const read = (query: Record<string, string>) =>
  readGitLink(String(new URLSearchParams({ repo, ...query })))

t.test('a link opens the file that it names, and never another page', async (t) => {
  for (const [query, opens] of [
    [{}, 'course'],
    [{ repo: `${repo}/` }, 'course'],
    [{ urlpath: 'lab/tree/course/week 1/a.ipynb?autodecode' }, 'course/week 1/a.ipynb'],
    [{ urlPath: 'tree/course/a%20b.ipynb' }, 'course/a b.ipynb'],
    [{ urlpath: 'notebooks/course/100%.ipynb' }, 'course/100%.ipynb'],
    [{ subPath: 'a.ipynb', targetPath: 'my/copy/' }, 'my/copy/a.ipynb'],
    [{ urlpath: 'git-pull?repo=https://other.example/x' }, 'course'],
    [{ urlpath: 'tree/%2e%2e/%2e%2e/git-pull' }, 'course'],
  ] as const) {
    t.has(read(query), { opens }, JSON.stringify(query))
  }
})

t.test('a link is refused if it could reach hidden files or options of git', async (t) => {
  for (const [name, value, blamed = name] of [
    ['repo', ''],
    ['repo', '--upload-pack=id'],
    ['repo', '/home/other/private'],
    ['repo', 'https://git.example\\@other.example/course'],
    ['repo', 'https://git.example/teacher/.jupyter', 'targetpath'],
    ['repo', 'https://a%22autofocus/course'],
    ['targetpath', '.'],
    ['targetpath', ' .ssh'],
    ['targetpath', 'a/../../b'],
    ['branch', '--orphan'],
  ] as const) {
    t.match(read({ [name]: value }), { problem: `"${blamed}"` }, value)
  }
})

t.test('the page shows the real host, and nbgitpuller gets only what the page shows', async (t) => {
  const link = read({
    repo: 'https://git.example@other.example/course',
    branch: 'main',
    subpath: 'a#1.ipynb',
    backup: 'true',
  })
  if ('problem' in link) throw new Error(link.problem)
  t.equal(link.shownRepository, 'https://other.example/course')
  t.strictSame(Object.fromEntries(new URL(pullPath(link, 'id'), repo).searchParams), {
    repo: 'https://git.example@other.example/course',
    targetpath: 'course',
    urlpath: 'lab/workspaces/id/tree/course/a%231.ipynb',
    branch: 'main',
  })
})

t.test(
  'a link to RStudio leads there after the clone, and names only a new JupyterLab to stop',
  async (t) => {
    const link = read({ urlpath: 'rstudio/' })
    if ('problem' in link) throw new Error(link.problem)
    const next = (isNew: boolean) => {
      const urlpath = new URLSearchParams(pullPath(link, 'abc', isNew).split('?')[1]).get('urlpath')
      return new URL(`https://site/s/abc/${urlpath}`).href
    }
    t.equal(next(true), 'https://site/user-redirect/rstudio?folder=course&stop=abc')
    t.equal(next(false), 'https://site/user-redirect/rstudio?folder=course')
  },
)
