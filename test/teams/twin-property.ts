import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import * as fs from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { fillDisk } from '../api/files/fixtures.ts'
import { fc, runs } from '../fixtures/properties.ts'
import { as, filesOf, grant, type TeamDisk } from './team-disk.ts'
import { whileWriting } from './writer.ts'

/** Larger than the disks, so a copy that fills the holes fails. */
const SPARSE_BYTES = 5 * 1024 * 1024

const files = fc.array(
  fc.record({
    kind: fc.constantFrom('plain', 'sparse', 'linked'),
    mode: fc.constantFrom(0o644, 0o600, 0o755),
    isDeep: fc.boolean(),
  }),
  { minLength: 2, maxLength: 4 },
)
const steps = fc.array(
  fc.record({
    action: fc.constantFrom('team', 'team', 'home', 'other disk', 'members'),
    bobsRole: fc.constantFrom('editor', 'reader', null),
    writer: fc.constantFrom('files', 'log', null),
    isFull: fc.constantFrom(false, false, true),
  }),
  { minLength: 5, maxLength: 7 },
)

type Value<T> = T extends fc.Arbitrary<infer V> ? V : never

/**
 * Moves a project and changes members while a program writes there, also on full disks. A twin of the project gets `mv`
 * and `setfacl`, and both must end up alike. Atelier may refuse a move to another disk, but never lose a saved result.
 */
export async function checkTwinProperty(disk: TeamDisk, otherDisk: string, examples: number) {
  const { ann, bob, keeper } = disk
  const run = (program: string, ...words: string[]) =>
    execFileSync(program, words, { uid: ann.uid, gid: ann.gid, cwd: '/' })
  const twinsTeam = join(ann.home, 'team-of-twin')
  run('mkdir', twinsTeam)
  const fillers = [disk.base, otherDisk].map((folder) => join(folder, 'filler'))

  const play = fc.property(files, steps, async (tree, all) => {
    let grants = [grant(ann, 'editor'), grant(bob, 'editor')]
    const team = disk.team(grants)
    const folders = { team: team.at(), home: ann.home, 'other disk': otherDisk }
    let [project, twin] = [join(ann.home, 'project'), join(ann.home, 'twin')]
    await as(ann, () => [project, twin].forEach((path) => writeProject(path, tree)))

    for (const { action, bobsRole, writer, isFull } of all) {
      const from = project
      const folder = action === 'members' ? dirname(from) : folders[action]
      const isRename = fs.statSync(from).dev === fs.statSync(folder).dev
      const inodes = inodesOf(from)
      const act = async () => {
        if (isFull) fillers.forEach(fillDisk)
        if (action === 'members') {
          grants = [grant(ann, 'editor'), ...(bobsRole ? [grant(bob, bobsRole)] : [])]
          const { problem, examples: left } = team.apply(grants)
          return assert.deepEqual([problem, left], [null, []])
        }
        const ask = { paths: [from], folder, ifExists: 'refuse' } as const
        const [moved] = await as(ann, () => filesOf(ann).relocations.move(ask))
        if (isRename || !(isFull || writer)) assert.equal(moved?.problem, null)
        project = moved?.newPath ?? from
      }
      const written = await (writer
        ? whileWriting({ person: ann, folder: from, kind: writer }, act)
        : act())
      const rests = isRename || project === from ? [] : [from, team.at('.Trash-team/files/project')]
      if (written) assert.deepEqual(await written.lostIn(ann, project, ...rests), [])
      if (isRename) assert.deepEqual(inodesOf(project), inodes)
      assert.deepEqual(
        fs.readdirSync(folder).filter((name) => name.startsWith('.atelier')),
        [],
      )
      remove(...fillers, ...rests, team.at('.Trash-team'))

      const isInTeam = dirname(project) === team.at()
      if (project !== from) {
        const target = join(isInTeam ? twinsTeam : folder, 'twin')
        run('mv', twin, target)
        twin = target
        if (dirname(from) === team.at()) run('setfacl', '-Rb', twin)
      }
      if (isInTeam) run('setfacl', '-Rb', '-m', aclText([...grants, grant(keeper, 'editor')]), twin)
      assert.deepEqual(described(project), described(twin))
      const results = fs.readdirSync(project).filter((name) => name.startsWith('writer-'))
      const paths = results.map((name) => join(project, name))
      if (paths.length > 0) {
        const bobs = new Set(aclsOf(paths).map((acl) => acl.includes(`user:${bob.uid}:`)))
        assert.deepEqual(bobs, new Set([isInTeam && grants.length > 1]), 'access to new results')
      }
      remove(...paths)
    }
    remove(project, twin)
  })
  await fc.assert(play, { numRuns: runs(examples), endOnFailure: true })
}

function writeProject(top: string, tree: Value<typeof files>): void {
  fs.mkdirSync(join(top, 'deep'), { recursive: true })
  for (const [n, { kind, mode, isDeep }] of tree.entries()) {
    const path = join(top, isDeep ? 'deep' : '', `file-${n}`)
    fs.writeFileSync(path, `content ${n}`, { mode })
    if (kind === 'linked') fs.linkSync(path, join(top, `snapshot-${n}`))
    if (kind === 'sparse') {
      fs.truncateSync(path, SPARSE_BYTES / 2 - 3)
      fs.appendFileSync(path, 'between two holes')
      fs.truncateSync(path, SPARSE_BYTES)
    }
    fs.utimesSync(path, 1000, 1000 + n + 1 / 64)
  }
  fs.utimesSync(join(top, 'deep'), 1000, 1000)
}

function aclText(grants: readonly ReturnType<typeof grant>[]): string {
  const members = grants.map(({ id, canWrite }) => `u:${id}:${canWrite ? 'rwX' : 'rX'}`)
  return ['u::rwX', 'g::-', 'o::-', ...members].flatMap((each) => [each, `d:${each}`]).join()
}

function pathsIn(top: string): readonly string[] {
  const names = fs.readdirSync(top, { recursive: true, encoding: 'utf8' }).toSorted()
  return names.filter((name) => !name.startsWith('writer-')).map((name) => join(top, name))
}

const inodesOf = (top: string) => [top, ...pathsIn(top)].map((path) => fs.statSync(path).ino)

/** Returns the ACL of each path, with the permissions that remain under its mask. */
function aclsOf(paths: readonly string[]): readonly string[] {
  const text = execFileSync('getfacl', ['-cnp', ...paths], { encoding: 'utf8' })
  return text
    .replaceAll(/...\s+#effective:/g, '')
    .trim()
    .split('\n\n')
}

function described(top: string) {
  const paths = pathsIn(top)
  const entries = paths.map((path) => {
    const found = fs.statSync(path)
    const { uid, mode, nlink, blocks, mtimeMs } = found
    const content = found.isFile() && createHash('sha1').update(fs.readFileSync(path)).digest('hex')
    return { name: basename(path), uid, mode, nlink, blocks, mtimeMs, content }
  })
  return { entries, acls: aclsOf([top, ...paths]) }
}

function remove(...paths: string[]): void {
  for (const path of paths) fs.rmSync(path, { recursive: true, force: true })
}
