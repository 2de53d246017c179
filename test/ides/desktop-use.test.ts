import t from 'tap'
import { isDesktopUse } from '../../src/ides/desktop/desktop-use.ts'

t.test('only keys and mouse are use of a desktop', async (t) => {
  const isUse = (type: number) =>
    isDesktopUse({ path: '', compressed: false, length: 1, start: Buffer.of(type) })
  t.strictSame([0, 2, 3, 4, 5, 6, 150, 248, 251, 255].filter(isUse), [4, 5, 255])
})
