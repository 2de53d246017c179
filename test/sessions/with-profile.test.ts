import t from 'tap'
import { type Profile, withProfile } from '../../src/placement/chosen-resources.ts'

const profile = (name: string, options: Profile['options']): Profile => ({
  name,
  title: name,
  cpus: null,
  memoryBytes: null,
  cluster: null,
  options,
})
const OFFERED = [profile('small', { queue: 'short' }), profile('large', { qos: 'high' })]

t.test("another profile keeps only the user's options that no profile decides", async (t) => {
  const options = { queue: 'short', qos: 'low', account: 'lab' }
  t.strictSame(withProfile({ profile: 'small', options }, 'large', OFFERED), {
    profile: 'large',
    options: { account: 'lab' },
  })
})

t.test('a profile replaces freely chosen processors and memory', async (t) => {
  const request = { profile: null, options: { cpus: 2, memoryMib: 512 } }
  t.equal(withProfile(request, 'large', OFFERED).options, null)
})
