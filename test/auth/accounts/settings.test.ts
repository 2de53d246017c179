import t from 'tap'
import { loadConfig } from '../../../src/config/load.ts'
import { findRisks } from '../../../src/monitoring/doctor/users/assigned-accounts.ts'

const GOOD = [
  'accounts.uids="70000-99999"',
  'auth.method=openid',
  'auth.openid_issuer=https://sso.example.com',
  'auth.openid_client_id=a',
]
const configOf = (...more: string[]) =>
  loadConfig({ settings: [...GOOD, ...more], dataDirectory: '/nowhere' })

t.test('settings that cannot work together are refused', async (t) => {
  const mistakes = {
    'accounts.uids="1000-2000"': /a range between 65536/,
    'accounts.uids="90000-80000"': /a range between/,
    'auth.method=link': /cannot be set with auth.method/,
    'launcher.account_program=/new': /both create accounts/,
    'auth.openid_accounts=["claims"]': /needs auth.openid_accounts/,
  }
  for (const [setting, message] of Object.entries(mistakes))
    t.throws(() => configOf(setting), message)
})

t.test(
  'the doctor warns of Slurm, subordinate ids, open admission and unmarked homes',
  async (t) => {
    const said = (subordinate: string, ...more: string[]) =>
      findRisks(configOf(...more), subordinate)
        .map(({ says }) => says)
        .join()
    t.equal(said('debian:100000:65536\n', 'auth.required_group=lab'), '')
    t.match(said('debian:99999:65536'), 'ids of debian overlap')
    t.match(said(''), 'Every user')
    t.match(said('', 'launcher.clusters.Big.type=slurm'), 'cluster Big does not know the accounts')
    t.match(said('', 'cluster.enabled=true', 'database.url=postgres://db/a'), 'on its own disk')
  },
)
