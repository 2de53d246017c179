import { request } from 'undici'
import t from 'tap'
import { judgeResponse } from '../../../src/monitoring/doctor/sessions/app-domain.ts'
import { sharedAtelier } from '../../fixtures/shared-atelier.ts'

const domain = 'apps.example.org'
const address = `https://1--doctor.${domain}`

t.test('the doctor recognizes whether the domain of web apps leads to Atelier', async (t) => {
  const { atelier } = await sharedAtelier()
  /** Returns the answer of Atelier to a request that arrives with this Host header. */
  const answerFor = async (host: string) => {
    const { statusCode: status, body } = await request(`${atelier.address}/health`, {
      headers: { host },
    })
    return { status, body: await body.text() }
  }
  const { port } = new URL(atelier.address)
  const finding = async (response: Parameters<typeof judgeResponse>[0]) =>
    judgeResponse(response, { address, domain })
  t.match(await finding(await answerFor(`1--doctor.localhost:${port}`)), { result: 'ok' })
  t.match(await finding(await answerFor(`127.0.0.1:${port}`)), {
    result: 'failed',
    says: /changes the Host header/,
  })
  t.match(await finding({ status: 404, body: 'nginx' }), { result: 'failed', mend: /atelier-apps/ })
  const errors: [code: string, mend: RegExp][] = [
    ['ENOTFOUND', /\*\.apps\.example\.org to DNS/],
    ['ERR_TLS_CERT_ALTNAME_INVALID', /certificate for \*\.apps\.example\.org/],
    ['ECONNREFUSED', /load balancer/],
  ]
  for (const [code, mend] of errors) {
    const error = Object.assign(new Error(code), { code })
    t.match(await finding(error), { result: 'failed', mend })
  }
})
