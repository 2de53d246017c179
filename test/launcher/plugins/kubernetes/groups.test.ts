import t from 'tap'
import { accountLines } from '../../../../src/auth/openid/published-accounts.ts'
import {
  parseKubernetesConfig,
  settingsFor,
} from '../../../../src/launcher/plugins/kubernetes/plugin-config.ts'

const config = parseKubernetesConfig(`[pods]
"*".mounts = [{ path = "/all", claim = "all" }]
"@urn:lab:students".mounts = [{ path = "/home/{user}", claim = "homes" }, { path = "/course", claim = "course" }]
"@/staff".mounts = [{ path = "/home", claim = "staff-homes" }, { path = "/staff", claim = "staff" }]
`)

/** Returns the claims of a user whose groups reach the Launcher as they do in the chart. */
function claimsOf(...groups: string[]) {
  const account = { name: 'ada', uid: 1000, gid: 1000, home: '/home/ada', shell: '/bin/sh' }
  const names = accountLines([{ account, groups }]).group.map((line) => line.split(':')[0] ?? '')
  return settingsFor(config, 'ada', names).mounts?.map(({ claim }) => claim)
}

t.test('the names of groups may have colons and slashes', async (t) => {
  t.strictSame(claimsOf('urn:lab:students'), ['homes', 'course'])
  t.strictSame(claimsOf('urn%3Alab%3Astudents'), ['all'], 'another group cannot pass for it')
})

t.test('a member of two groups gets the mounts of both, and one home', async (t) => {
  t.strictSame(claimsOf('urn:lab:students', '/staff'), ['course', 'staff-homes', 'staff'])
})
