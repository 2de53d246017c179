import assert from 'node:assert/strict'
import * as fs from 'node:fs'
import { basename, join } from 'node:path'
import { Readable } from 'node:stream'
import { createFolder } from '../../src/files/changes.ts'
import type { Moved } from '../../src/files/protocol.ts'
import { fc, runs } from '../fixtures/properties.ts'
import { as, can, filesOf, type Person, type TeamDisk } from './team-disk.ts'

type Role = 'editor' | 'reader' | null

const WAYS = ['shell', 'mkdir', 'new folder', 'upload', 'copy', 'move', 'mv', 'ln', 'bin'] as const

const steps = fc.array(
  fc.oneof(
    // The fifth member is the group.
    fc.record({ member: fc.nat(4), role: fc.constantFrom<Role>('editor', 'reader', null) }),
    fc.record({
      way: fc.constantFrom(...WAYS),
      actor: fc.nat(),
      place: fc.nat(),
      umask: fc.constantFrom(0o022, 0o077, 0o002),
    }),
  ),
  { minLength: 8, maxLength: 14 },
)

/** Plays changes of members and file operations. After each of them, the kernel must give each account exactly its role. */
export async function checkMemberProperty(disk: TeamDisk, examples: number): Promise<void> {
  const people = [disk.ann, disk.bob, disk.cat, disk.dan]
  let count = 0
  const play = fc.property(steps, async (all) => {
    const roles: Role[] = ['editor', 'editor', null, null, null]
    const roleOf = (person: Person) =>
      roles[people.indexOf(person)] ?? (person.groups.includes(disk.lab) ? roles[4] : null) ?? null
    const grants = () =>
      roles.flatMap((role, n) => {
        const id = people[n]?.uid ?? disk.lab
        return role === null ? [] : [{ isGroup: n === 4, id, canWrite: role === 'editor' }]
      })
    const team = disk.team(grants())
    const entries = () => as(disk.keeper, () => entriesBelow(team.at()))
    for (const step of all) {
      const editors = people.filter((person) => roleOf(person) === 'editor')
      if ('member' in step) {
        roles[step.member] = step.role
        const first = team.apply(grants())
        // NFS changes no owners.
        assert.deepEqual(
          first.unchanged.filter(({ reason }) => reason !== 'reader'),
          [],
        )
        const { examples, problem } = first.left > 0 ? team.copy(grants()) : first
        assert.deepEqual([examples, problem], [[], null])
      } else if (editors.length > 0) {
        const actor = editors[step.actor % editors.length] as Person
        const known = (await entries()).filter(({ path }) => !path.includes('.Trash-team'))
        const places = step.way === 'bin' ? known.slice(1) : known.filter((each) => each.isFolder)
        const place = places[step.place % places.length]?.path
        if (place === undefined) continue
        await as(actor, () => act(actor, step.way, place, `n${++count}`), step.umask)
        if (step.way === 'mv' || step.way === 'ln')
          assert.equal(team[step.way === 'ln' ? 'copy' : 'apply'](grants(), actor).left, 0)
      }
      for (const entry of await entries()) {
        for (const person of people) {
          const about = `${entry.path} for ${people.indexOf(person)}`
          assert.equal(await kernelsRole(person, entry), roleOf(person), about)
        }
      }
    }
  })
  await fc.assert(play, { numRuns: runs(examples), endOnFailure: true })
}

async function act(actor: Person, way: (typeof WAYS)[number], place: string, name: string) {
  const { bin, uploads, relocations } = filesOf(actor)
  const [own, target] = [join(actor.home, name), join(place, name)]
  const succeeds = (moved: readonly Moved[]) => assert.equal(moved[0]?.problem, null)
  if (way === 'shell') return fs.writeFileSync(target, 'x')
  if (way === 'mkdir') return fs.mkdirSync(target)
  if (way === 'new folder') return void (await createFolder({ folder: place, name: `${name}/a` }))
  if (way === 'bin') return succeeds(await bin.remove({ paths: [place], forGood: false }))
  if (way === 'upload') {
    const part = { id: name, folder: place, name: `${name}/a`, offset: 0, size: 1, replace: false }
    return void (await uploads.receive(part, Readable.from([Buffer.from('x')])))
  }
  fs.mkdirSync(own)
  fs.writeFileSync(join(own, 'a'), 'x')
  if (way === 'mv') return fs.renameSync(own, target)
  if (way === 'ln') return fs.linkSync(join(own, 'a'), target)
  succeeds(await relocations[way]({ paths: [own], folder: place, ifExists: 'refuse' }))
  assert.equal(basename(fs.realpathSync(target)), name)
}

function entriesBelow(path: string): readonly { path: string; isFolder: boolean }[] {
  const isFolder = fs.statSync(path).isDirectory()
  const names = isFolder ? fs.readdirSync(path).toSorted() : []
  return [{ path, isFolder }, ...names.flatMap((name) => entriesBelow(join(path, name)))]
}

/** An account that can change the mode counts as an editor, because it can give itself the permission. */
async function kernelsRole(person: Person, entry: { path: string; isFolder: boolean }) {
  const { path, isFolder } = entry
  const write = () =>
    isFolder ? fs.rmdirSync(fs.mkdtempSync(`${path}/try`)) : fs.closeSync(fs.openSync(path, 'r+'))
  const reads = await can(person, () => (isFolder ? fs.readdirSync(path) : fs.readFileSync(path)))
  if (await can(person, write)) return reads ? 'editor' : 'only writes'
  if (await can(person, () => fs.chmodSync(path, fs.statSync(path).mode))) return 'owns it'
  return reads ? 'reader' : null
}
