import t from 'tap'
import { toShortcut } from '../../../src/web/keyboard/use-shortcuts.ts'

const press = {
  key: 'n',
  ctrlKey: false,
  altKey: false,
  metaKey: false,
  repeat: false,
  isComposing: false,
  defaultPrevented: false,
}
const free = { typing: false, covered: false }

t.test('a single key is a shortcut, in upper or lower case', async (t) => {
  t.equal(toShortcut(press, free), 'n')
  t.equal(toShortcut({ ...press, key: 'N' }, free), 'n')
  t.equal(toShortcut({ ...press, key: '?' }, free), '?')
})

t.test(
  'ignores keys while typing, in dialogs, with modifiers or held down, and special keys',
  async (t) => {
    t.equal(toShortcut(press, { ...free, typing: true }), null)
    t.equal(toShortcut(press, { ...free, covered: true }), null)
    for (const change of ['ctrlKey', 'altKey', 'metaKey', 'repeat', 'isComposing'] as const) {
      t.equal(toShortcut({ ...press, [change]: true }, free), null, change)
    }
    t.equal(toShortcut({ ...press, defaultPrevented: true }, free), null)
    t.equal(toShortcut({ ...press, key: 'Enter' }, free), null)
  },
)
