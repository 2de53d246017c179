import t from 'tap'
import * as protocol from '../../../src/ides/ssh/protocol.ts'

t.test('keeps the values on which running clients and sessions rely', async (t) => {
  t.has(
    { ...protocol },
    {
      SSH_PATH: '/.atelier/ssh',
      SEED_HEADER: 'x-atelier-ssh-seed',
      FORWARDING_HEADER: 'x-atelier-ssh-forwarding',
      HOST_KEY_HEADER: 'ssh-host-key',
      RESUME_MS: 600_000,
    },
  )
})

t.test('only the path of SSH counts, with or without a query', async (t) => {
  const own = ['/.atelier/ssh', '/.atelier/ssh?stream=a']
  const others = ['/', '/.atelier/sshd', '/.atelier/ssh/a', '/a/.atelier/ssh?']
  t.strictSame([...own, ...others].filter(protocol.isSshPath), own)
})

t.test('keep-alives and the messages of the stream are no use of a session', async (t) => {
  const isUse = (text: string) =>
    protocol.isSshUse({
      path: '',
      compressed: false,
      length: text.length,
      start: Buffer.from(text),
    })
  const frames = ['k'.repeat(36), 'k'.repeat(52), '{"written":3}', '{k']
  t.strictSame(frames.map(isUse), [true, false, false, true])
})
