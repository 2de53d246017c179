import t from 'tap'
import { toExactBytes, toExactText } from '../../src/system/formats/mixed-text.ts'
import { fc } from '../fixtures/properties.ts'

t.test('any bytes survive as a text in JSON', async () => {
  const part = fc.oneof(fc.uint8Array(), fc.string({ unit: 'binary' }))
  fc.assert(
    fc.property(fc.array(part), (parts) => {
      const bytes = Buffer.concat(parts.map((each) => Buffer.from(each)))
      const sent = Buffer.from(JSON.stringify(toExactText(bytes)))
      return toExactBytes(JSON.parse(sent.toString())).equals(bytes)
    }),
  )
})
