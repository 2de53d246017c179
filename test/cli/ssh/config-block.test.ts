import t from 'tap'
import { configBlock, withBlock } from '../../../src/cli/ssh/config-block.ts'
import { sshSettings } from '../../../src/cli/ssh/ssh-settings.ts'

const blockOf = (user: string) =>
  configBlock([{ suffix: '.atelier', labels: [], settings: [`User ${user}`] }])
const [FIRST, SECOND] = [blockOf('$& ada'), blockOf('zoë')]

t.test('a block comes, changes and goes, and all other bytes stay', async (t) => {
  const files = ['', 'User me', 'Host a\r\n  User b\r\n', '# caf\xe9\n', '\xef\xbb\xbfHost a\n']
  for (const own of files.map((text) => Buffer.from(text, 'latin1'))) {
    const changed = withBlock(withBlock(own, FIRST, 'config'), SECOND, 'config')
    t.strictSame(changed, withBlock(own, SECOND, 'config'))
    t.match(changed.toString(), /^\ufeff?# Begin[^]*User zoë\r?\nHost \*\r?\n# End/)
    t.strictSame(withBlock(changed, '', 'config'), own)
  }
})

t.test('a block that the user has moved stays there', async (t) => {
  const around = (block: string) => Buffer.from(`Host a\n${block}Host b\n`)
  t.strictSame(withBlock(around(SECOND), FIRST, 'config'), around(FIRST))
})

t.test('refuses a file that it could damage', async (t) => {
  const refuses = (content: Buffer, why: RegExp) =>
    t.throws(() => withBlock(content, FIRST, 'config'), why)
  refuses(Buffer.from('Host a\n', 'utf16le'), /config is saved as UTF-16/)
  refuses(Buffer.from(`${FIRST.replace('# End', '#')}Host a\n`), /must have one line/)
  refuses(Buffer.from(FIRST + FIRST), /must have one line/)
})

t.test('names each session, and puts the pattern that matches all servers last', async (t) => {
  const servers = ['.atelier', '.b.atelier'].map((suffix) => ({
    suffix,
    labels: ['x'],
    settings: [],
  }))
  t.strictSame(configBlock(servers).match(/(?<=^Host ).*/gm), [
    'x.b.atelier',
    '*.b.atelier',
    'x.atelier',
    '*.atelier',
    '*',
  ])
})

t.test('the ProxyCommand has only slashes and double quotes', async (t) => {
  const commandOf = (system: NodeJS.Platform, node: string, folder: string) =>
    sshSettings({ node, folder, user: 'ada' }, system)[1]
  t.equal(
    commandOf('win32', 'C:\\Program Files\\node.exe', 'C:\\Users\\ada'),
    'ProxyCommand "C:/Program Files/node.exe" C:/Users/ada/ssh-proxy.cjs %h',
  )
  t.equal(
    commandOf('darwin', '/$x/node', "/Users/Ada's Mac"),
    `ProxyCommand "/\\$x/node" "/Users/Ada's Mac/ssh-proxy.cjs" %h`,
  )
})
