import t from 'tap'
import { parse } from 'smol-toml'
import { request } from '../../../src/launcher/service/plugin-requests.ts'
import {
  errorResponse,
  metricsResponse,
  RESPONSE,
  responseBase,
  RESPONSES,
} from '../../../src/launcher/service/protocol.ts'
import { blocks } from './fixtures/document.ts'

t.test('every JSON example in docs/reference/plugins.md is a valid message', async (t) => {
  const schemas = [...Object.values(RESPONSES), metricsResponse]
  let requests = 0
  let answers = 0
  for (const block of blocks('json')) {
    const message: unknown = JSON.parse(block)
    const { responseId, messageType } = responseBase.parse(message)
    if (responseId === undefined) {
      t.ok(request.safeParse(message).success, block)
      requests++
      continue
    }
    const isError = messageType === RESPONSE.error && errorResponse.safeParse(message).success
    t.ok(isError || schemas.some((schema) => schema.safeParse(message).success), block)
    answers++
  }
  t.ok(requests >= 10 && answers >= 10)
})

t.test('the configuration example in docs/reference/plugins.md is valid', async (t) => {
  const [block = ''] = blocks('toml')
  t.match(parse(block), { launcher: { clusters: { Mine: { type: 'plugin' } } } })
})
