import t from 'tap'
import { leftHomes, type LeftHomesDeps } from '../../../src/api/users/left-homes.ts'
import { strictly } from '../../fixtures/strictly.ts'

const local = { Local: { type: 'local' } }
const pods = { Pods: { type: 'kubernetes' } }
const site: LeftHomesDeps = {
  clusters: { ...local, ...pods },
  homeOf: async (user) => `/home/${user}`,
  offersOf: async (user) => ({ storage: [`the volume claim home-${user}`] }),
}
const away = () => Promise.reject(new Error('away'))

t.test('a release warns of each home and volume that stays', async (t) => {
  const [home, volume] = [
    /^The home directory \/home\/ada stays/,
    /Pods, the volume claim home-ada stays/,
  ]
  const cases: [Partial<LeftHomesDeps>, ...RegExp[]][] = [
    [{}, home, volume],
    [{ clusters: local }, home],
    [{ clusters: pods }, volume],
    [{ clusters: pods, offersOf: async () => ({ storage: [] }) }],
    [{ homeOf: away, offersOf: away }, /cannot find the account ada/, /Pods did not respond/],
  ]
  for (const [changes, ...warnings] of cases) {
    t.match(await leftHomes('ada', { ...site, ...changes }), strictly(warnings))
  }
  t.strictSame(await leftHomes('ada:former-1', site), [], 'a former user has no home')
})
