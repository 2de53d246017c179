import t from 'tap'
import { notebookPage } from '../../../src/web/projects/notebook-place.ts'

const notebookAt = (path: string) => ({
  path,
  versionPath: `/home/ada/.local/share/atelier/jupyter/unsaved/page${path}`,
})

t.test('a session shows the notebooks below its top folder', async (t) => {
  const cases = [
    ['/home/ada/a #1/n.ipynb', 'jupyterlab', null, 'lab/workspaces/s/tree/a%20%231/n.ipynb'],
    ['/home/ada/n.ipynb', 'jupyter-notebook', '/home/ada/other', 'notebooks/n.ipynb'],
    ['/data/a/n.ipynb', 'jupyter-notebook', '/data', 'notebooks/a/n.ipynb'],
    ['/data/n.ipynb', 'jupyter-notebook', '/', 'notebooks/data/n.ipynb'],
    ['/data/n.ipynb', 'jupyterlab', null, undefined],
    ['/home/adam/n.ipynb', 'jupyterlab', null, undefined],
    ['/home/ada/n.ipynb', 'jupyterlab', '/data', undefined],
    ['/home/ada/n.ipynb', 'vscode', null, undefined],
  ] as const
  for (const [path, ide, folder, page] of cases) {
    t.equal(
      notebookPage(notebookAt(path), { id: 's', ide, folder }),
      page,
      `${path} in ${ide} at ${folder}`,
    )
  }
})
