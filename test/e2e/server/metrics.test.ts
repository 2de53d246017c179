import t from 'tap'
import { sharedAtelier } from '../../fixtures/shared-atelier.ts'

const { atelier } = await sharedAtelier()

t.test('metrics return 404 unless a token or a separate address is configured', async (t) => {
  for (const path of ['/metrics', '/cluster/targets']) {
    for (const token of ['', 'a-token-for-prometheus']) {
      const headers = { authorization: `Bearer ${token}` }
      t.equal((await fetch(atelier.address + path, { headers })).status, 404, path)
    }
  }
})
