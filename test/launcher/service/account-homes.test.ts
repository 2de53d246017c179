import { chmodSync, chownSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import { accountTools } from '../../../src/launcher/service/accounts/account-tools.ts'
import { Ledger } from '../../../src/launcher/service/accounts/ledger.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { checkNewHomes } from '../../fixtures/identity/new-homes.ts'
import { needs } from '../../fixtures/needs.ts'
import { until } from '../../fixtures/until.ts'

const HOMES = readFileSync(
  new URL('../../../src/launcher/service/accounts/homes.sh', import.meta.url),
  'utf8',
)

for (const [what, gid, mode] of [
  ['root', 0, 0o755],
  ['a group', 69_999, 0o2775],
] as const) {
  t.test(`homes in a directory to which ${what} may write`, needs('accounts'), async (t) => {
    const homes = await dataDirectory(t)
    chownSync(homes, 0, gid)
    chmodSync(homes, mode)
    await checkNewHomes(t, homes)
  })
}

t.test(
  'a home that another node creates meanwhile is no conflict',
  needs('accounts'),
  async (t) => {
    const homes = await dataDirectory(t)
    for (const program of ['stat', 'find', 'mktemp', 'tar']) {
      // The other node finishes just after this program has run.
      const overtaken = `${program}() { command ${program} "$@" || :; mkdir -p "$home"; chown 70001 "$home"; }`
      const args = ['homes', homes, homes, 'create', program, '70001']
      const { exitCode } = await execa('sh', ['-c', `${overtaken}\n${HOMES}`, ...args], {
        reject: false,
      })
      t.equal(exitCode, 0, `after ${program}`)
    }
    t.strictSame(
      readdirSync(homes).toSorted(),
      ['find', 'mktemp', 'stat', 'tar'],
      'no draft remains',
    )
  },
)

t.test('homes are listed while drafts of others get their names', async (t) => {
  const homes = t.testdir({ ann: {}, '.old': {}, '-a b': {} })
  const loop =
    'mkdir ".new-$_" for 1..300; while (1) { rename ".new-$_", ".new-x$_" for 1..300; rename ".new-x$_", ".new-$_" for 1..300 }'
  const renaming = execa('perl', ['-e', loop], { cwd: homes, reject: false })
  try {
    await until(() => readdirSync(homes).length > 100)
    for (let count = 0; count < 10; count++) {
      const owners = await accountTools(homes).homeOwners()
      t.strictSame([...owners.keys()].toSorted(), ['-a b', '.old', 'ann'])
    }
  } finally {
    renaming.kill()
    await renaming
  }
})

t.test('no home is created while the homes are not mounted', async (t) => {
  const homes = await dataDirectory(t)
  await t.rejects(
    accountTools(homes, join(homes, 'marker')).createHome('ann', 70_001),
    /not mounted/,
  )
})

t.test('the next Launcher knows all ids, also beside a damaged file', async (t) => {
  const folder = t.testdir({ '70002.json': '' })
  const entry = { id: 70_001, name: null, isGroup: false, home: null, owner: null }
  new Ledger(folder).put(entry)
  t.strictSame(new Ledger(folder).all(), [entry])
})
