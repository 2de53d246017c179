import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import t, { type Test } from 'tap'
import { privatePortsOptions } from '../../src/cli/services/private-ports-options.ts'
import { positConfFile } from '../../src/config/launcher-clusters.ts'
import { configSchema } from '../../src/config/schema.ts'
import { silent } from '../fixtures/silent-log.ts'

const SHARED = { auth: { method: 'pam' } }

/** Returns a server, whose `start` starts a Launcher of root there. */
function serverWith(t: Test, tables: object) {
  const directory = t.testdir({
    'slurm.conf': '#SlurmUser=bin\nClusterName=a SlurmUser=daemon # The controller\n',
  })
  const config = configSchema.parse({ ...tables, data: { directory } })
  const markAsUsed = () => {
    mkdirSync(dirname(positConfFile(config)), { recursive: true })
    writeFileSync(positConfFile(config), '')
  }
  const start = async ({ hasNft }: { hasNft: boolean }) => {
    const check = async () => (hasNft ? undefined : Promise.reject(new Error('No nft.')))
    const environment = { SLURM_CONF: join(directory, 'slurm.conf') }
    const options = await privatePortsOptions(
      { account: { name: 'root', home: '/root', root: true }, environment },
      { live: { config }, log: silent, table: { check, set: check }, nodeUid: 999 },
    )
    markAsUsed()
    return options
  }
  const refuses = async (hasNft: boolean) => (await start({ hasNft })).isRequired('Local')
  return { markAsUsed, start, refuses }
}

t.test('a site with several users closes all ports, unless it chooses otherwise', async (t) => {
  const scopeOf = async (tables: object) =>
    (await serverWith(t, tables).start({ hasNft: true })).scope()
  t.equal(await scopeOf(SHARED), 'all')
  t.equal(await scopeOf({}), 'apps')
  t.equal(await scopeOf({ ...SHARED, launcher: { private_ports: 'apps' } }), 'apps')
})

t.test('a new server starts nothing with open ports, also after a restart', async (t) => {
  const { refuses } = serverWith(t, SHARED)
  t.strictSame([await refuses(false), await refuses(false)], [true, true])
})

t.test('an upgraded server starts work until it has been able to close ports', async (t) => {
  const { markAsUsed, refuses } = serverWith(t, SHARED)
  markAsUsed()
  t.strictSame([await refuses(false), await refuses(false)], [false, false])
  t.strictSame([await refuses(true), await refuses(false)], [true, true])
})

t.test("Slurm's daemons and the listed services may connect", async (t) => {
  const launcher = { trusted_accounts: ['nobody', 'no-such-account'] }
  const { trusted } = await serverWith(t, { ...SHARED, launcher }).start({ hasNft: true })
  t.strictSame((await trusted()).slice(0, 4), [0, 999, 65_534, 1])
})
