import { existsSync } from 'node:fs'
import { join, relative } from 'node:path'
import { errorOf } from '../../users/client.ts'
import { moveFolder } from '../folders.ts'
import { type Action, writableFolders } from '../lab.ts'
import { PATIENCE_MS } from '../person.ts'
import { sessionOf } from '../sessions.ts'

/** Cuts and pastes a folder in JupyterLab, which reaches teams through the links in ~/teams. */
export const moveInJupyter: Action = {
  weight: 4,
  async run(turn) {
    const { lab, person } = turn
    const { url } = await sessionOf(turn, 'jupyterlab')
    const shown = (path: string) =>
      relative(path.startsWith(person.home) ? person.home : lab.run.root, path)
    // Only a new session gets the link to a new team.
    if (!writableFolders(lab, person).every((place) => existsSync(join(person.home, shown(place)))))
      return
    await moveFolder(turn, async (from, to) => {
      const request = { body: { path: shown(to) }, patience: PATIENCE_MS }
      const answer = await person.client.request(
        'PATCH',
        `${url}api/contents/${shown(from)}`,
        request,
      )
      if (answer.status !== 200) throw new Error(`${from} to ${to}: ${errorOf(answer)}`)
    })
  },
}
