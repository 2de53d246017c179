import t from 'tap'
import { askToCloseHomes } from '../../src/cli/setup/collect-answers.ts'
import type { SetupFlags } from '../../src/cli/setup/flags.ts'
import { Questions } from '../../src/cli/setup/questions.ts'
import { ANSWERS, commandsOf, Machine } from './fixtures/planning.ts'

/** Returns a server on which only the homes of bob and dan are open. dan shares his group with bob. */
function sharedServer(): Machine {
  const machine = new Machine()
  const homes = [
    ['bob', 1001, 1001, 0o755],
    ['cay', 1002, 1002, 0o750],
    ['dan', 1003, 1001, 0o750],
    ['ftp', 101, 101, 0o755],
  ] as const
  for (const [name, uid, gid, mode] of homes) {
    machine.server.addAccount(name, uid)
    machine.server.files.set(`/home/${name}`, { uid, gid, mode, isFile: false })
  }
  machine.server.addFolder('/home/shared', 1001)
  return machine
}

/** Returns the decision and the questions. With `typed`, there is a terminal. */
async function decide({ server, record }: Machine, flags: SetupFlags, typed?: string) {
  const asked: string[] = []
  const ask = async (question: string) => (asked.push(question), typed ?? '')
  const terminal = typed === undefined ? undefined : { ask, askSecret: ask, say: () => undefined }
  const known = { server, record, origin: { kind: 'new' } } as const
  return [await askToCloseHomes(new Questions(flags, terminal), ANSWERS, known), ...asked]
}

t.test('setup offers once to close open homes, and changes none without consent', async (t) => {
  const machine = sharedServer()
  t.strictSame(await decide(machine, {}, ''), [
    true,
    'Other users can read the homes of bob, dan. Close them? (yes or no) [yes]',
  ])
  t.strictSame(await decide(machine, {}), [undefined])
  t.strictSame(await decide(new Machine(), {}, ''), [undefined])
  t.notMatch(commandsOf(machine.setUp({ closesHomes: false })).join(), 'chmod')
  t.strictSame(await decide(machine, {}, ''), [undefined])
  t.strictSame(await decide(machine, { closeHomes: 'yes' }), [true])
})

t.test('it closes only the open homes of people, as their owners', async (t) => {
  const commands = commandsOf(sharedServer().plan({ closesHomes: true }))
  t.strictSame(
    commands.filter((command) => command.includes('chmod')),
    ['runuser -u bob -- chmod o= /home/bob', 'runuser -u dan -- chmod go= /home/dan'],
  )
})
