import { Command } from 'commander'
import t from 'tap'
import { withOwnUmask } from '../../src/cli/own-umask.ts'
import { run } from './fixtures/run.ts'

/** Returns the umask under which a subcommand runs. */
function umaskInside(inherited: number, root: boolean): number {
  const before = process.umask(inherited)
  const command = new Command().addCommand(new Command('sub').action(() => undefined))
  withOwnUmask(command, { account: { name: 'a', home: '/', root } }).parse(['sub'], {
    from: 'user',
  })
  return process.umask(before)
}

t.test("root's files do not depend on the caller's umask", async (t) => {
  for (const inherited of [0, 0o027, 0o077]) t.equal(umaskInside(inherited, true), 0o022)
})

t.test('other accounts keep a stricter umask, but not a looser one', async (t) => {
  t.equal(umaskInside(0o077, false), 0o077)
  t.equal(umaskInside(0o002, false), 0o022)
})

t.test(
  "ide pack writes the caller's file with the caller's umask, unlike ide unpack",
  async (t) => {
    const folder = t.testdir()
    const umaskOf = async (action: string) => {
      const before = process.umask(0o002)
      await run('ide', action, `${folder}/ides.tar`, '--set', `data.directory=${folder}`)
      return process.umask(before)
    }
    t.strictSame([await umaskOf('pack'), await umaskOf('unpack')], [0o002, 0o022])
  },
)
