import { join } from 'node:path'
import { type Folder, hasEnded, pathOf, writableFolders, type Program, type Turn } from './lab.ts'
import type { Person } from './person.ts'

/** People return to the folders that they have used last. */
const RECENT = 3

/**
 * Lets an action change one of the person's recent folders, if there is one. After an error the folder may be anywhere, so
 * no later action uses it.
 */
export async function withFolder(
  turn: Turn,
  change: (folder: Folder) => Promise<void>,
): Promise<void> {
  const { lab, random, about } = turn
  // A job that waits would not find the folder at its old path.
  const isAwaited = (folder: Folder) =>
    lab.programs.some(
      (each) => each.folder === folder && !lab.journal.hasReported(each.id, 'wrote', 'failed'),
    )
  const free = foldersOf(turn).filter((folder) => !isAwaited(folder))
  if (free.length === 0) return
  const folder = random.pick(free.slice(-RECENT))
  about(folder.name)
  lab.folders.delete(folder)
  await change(folder)
  lab.folders.add(folder)
}

/** Moves a recent folder to another place of the person. */
export function moveFolder(
  turn: Turn,
  move: (from: string, to: string) => Promise<unknown>,
): Promise<void> {
  const { lab, person, random } = turn
  return withFolder(turn, async (folder) => {
    const others = writableFolders(lab, person).filter((each) => each !== folder.place)
    if (others.length === 0) return
    const place = random.pick(others)
    const wasWrittenTo = isWrittenTo(turn, folder)
    try {
      await move(pathOf(folder), join(place, folder.name))
      folder.place = place
    } catch (error) {
      // A move out of a team may need a copy, which the manual refuses while a program writes.
      const isRefusal = folder.place !== person.home && String(error).includes('Try again when')
      if (!isRefusal || !wasWrittenTo) throw error
    }
  })
}

/** Asks the page Files for an operation on one path, and returns the new path. */
export async function changeFiles(
  person: Person,
  operation: string,
  path: string,
  more: object = {},
): Promise<string> {
  type Moved = { items: [{ newPath: string | null; problem: string | null }] }
  const { items } = await person.api<Moved>('POST', `/files/${operation}`, {
    paths: [path],
    ...more,
  })
  if (items[0].problem !== null) throw new Error(`${operation} ${path}: ${items[0].problem}`)
  return items[0].newPath ?? ''
}

/** Lets `start` run a program that writes records into a recent or new folder. It gets the script and its arguments. */
export async function startWriter(
  turn: Turn,
  owner: Pick<Program, 'session' | 'title'>,
  start: (words: readonly string[]) => Promise<unknown>,
): Promise<void> {
  const { lab, person, random, about } = turn
  const id = lab.newName('program-')
  about(id)
  const recent = foldersOf(turn).slice(-RECENT)
  const folder =
    recent.length > 0 && random.chance(40) ? random.pick(recent) : await createFolder(turn)
  const program: Program = { id, person, folder, ...owner }
  const began = lab.recorder.now()
  lab.programs.push(program)
  lab.folders.add(folder)
  try {
    await start([
      join(lab.tools, 'write-records.sh'),
      id,
      pathOf(folder),
      String(random.between(10, 30)),
    ])
    lab.recorder.add('program', { program: id, person: person.id, began })
  } catch (error) {
    // The action reports this failure, and the program may never run.
    program.isExcused = true
    throw error
  }
}

/** Returns a command line that leaves a script running in the background. */
export function inBackground(words: readonly string[]): string {
  return `setsid -f bash ${words.join(' ')} </dev/null >/dev/null 2>&1`
}

export function isWrittenTo({ lab }: Turn, folder: Folder): boolean {
  return lab.programs.some((each) => each.folder === folder && !hasEnded(lab, each))
}

function foldersOf({ lab, person }: Turn): readonly Folder[] {
  return [...lab.folders].filter(
    ({ place, removed }) => !removed && writableFolders(lab, person).includes(place),
  )
}

async function createFolder({ lab, person, random }: Turn): Promise<Folder> {
  const folder = { name: lab.newName('folder-'), place: random.pick(writableFolders(lab, person)) }
  await person.shell(`mkdir ${pathOf(folder)}`)
  return folder
}
