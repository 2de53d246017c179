import { dirname } from 'node:path'
import { changeFiles, moveFolder } from '../folders.ts'
import type { Action } from '../lab.ts'

/** Moves a folder into or out of a team on the page Files. */
export const moveOnPage: Action = {
  weight: 6,
  run: (turn) =>
    moveFolder(turn, (from, to) => changeFiles(turn.person, 'move', from, { folder: dirname(to) })),
}
