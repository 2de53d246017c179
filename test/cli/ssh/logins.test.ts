import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { clientFolder, removeLogin, saveLogin } from '../../../src/cli/client/login.ts'
import { chosenLogin, serverOfHost, storeLogin } from '../../../src/cli/client/logins.ts'
import { temporaryFolder } from '../../ides/ssh/fixtures.ts'

const A = { address: 'https://a.example', token: 'a', user: 'ada' }
const B = { ...A, address: 'https://b.example', token: 'b' }

t.test('servers keep their host names, and commands use the latest login', async (t) => {
  const home = temporaryFolder(t)
  saveLogin(clientFolder(home), A)
  t.has(storeLogin(home, B), { suffix: '.b-example.atelier', replaced: undefined })
  t.strictSame(
    [chosenLogin(home)?.login.token, chosenLogin(home, A.address)?.login.token],
    ['b', 'a'],
  )
  t.strictSame(
    ['x.atelier', 'x.b-example.atelier', 'x'].map((host) => serverOfHost(home, host)),
    [A.address, B.address, undefined],
  )
  t.has(storeLogin(home, { ...A, token: 'new' }), { suffix: '.atelier', replaced: A })
  t.equal(chosenLogin(home)?.login.token, 'new')
  removeLogin(clientFolder(home))
  t.equal(storeLogin(home, B).suffix, '.b-example.atelier')
  t.throws(() => serverOfHost(home, 'x.atelier'), /not signed in to the server of x.atelier/)
  t.throws(() => chosenLogin(home, A.address), /login https:\/\/a.example/)
})

t.test('a new login replaces a damaged one', async (t) => {
  const home = temporaryFolder(t)
  for (const login of [A, B]) {
    writeFileSync(join(storeLogin(home, login).folder, 'login.json'), '{')
    t.throws(() => chosenLogin(home), /is damaged/)
    storeLogin(home, login)
    t.has(chosenLogin(home)?.login, login)
  }
})
