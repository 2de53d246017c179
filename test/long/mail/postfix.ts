import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { machine, networkInterfaces } from 'node:os'
import { join } from 'node:path'
import { execa } from 'execa'
import type { Test } from 'tap'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { until } from '../../fixtures/until.ts'

const ROOT = join(TEST_CACHE, 'postfix')
const DAEMONS = join(ROOT, 'usr/lib/postfix/sbin')

// There is no queue manager and no delivery agent, so accepted mails stay in the folder `incoming`.
const SERVICES = `127.0.0.1:25 inet n - n - - smtpd
cleanup unix n - n - 0 cleanup
rewrite unix - - n - - trivial-rewrite
anvil unix - - n - 1 anvil
tlsmgr unix - - n - 1 tlsmgr
postlog unix-dgram n - n - 1 postlogd
`

/** Settings of main.cf. */
export type PostfixSettings = Readonly<Record<string, string>>

/** Prepares a real Postfix for port 25. It has the mailboxes `users` at example.com, and relays for this host. */
export async function preparePostfix(t: Test, users: readonly string[]) {
  if (Object.keys(networkInterfaces()).join() !== 'lo')
    throw new Error('Postfix must have no network')
  const folder = await dataDirectory(t)
  const [queue, log] = [join(folder, 'queue'), join(folder, 'log')]
  const own = ['data', 'queue/incoming', 'queue/private', 'queue/public']
  for (const path of [...own, 'queue/pid']) mkdirSync(join(folder, path), { recursive: true })
  await execa('chown', ['daemon', ...own], { cwd: folder })
  writeFileSync(join(folder, 'master.cf'), SERVICES)
  const libraries = `${ROOT}/usr/lib/postfix:${ROOT}/usr/lib/${machine()}-linux-gnu`
  const defaults = {
    compatibility_level: '3.6',
    daemon_directory: DAEMONS,
    meta_directory: folder,
    queue_directory: queue,
    data_directory: join(folder, 'data'),
    maillog_file: log,
    maillog_file_prefixes: folder,
    import_environment: 'MAIL_CONFIG LD_LIBRARY_PATH',
    // Every Debian has these, so the test creates no account.
    mail_owner: 'daemon',
    setgid_group: 'mail',
    inet_protocols: 'ipv4',
    myhostname: 'smtp.example.com',
    mydestination: 'example.com',
    mynetworks: '127.0.0.1',
    alias_maps: '',
    local_recipient_maps: `inline:{${users.map((user) => `${user}=yes`).join()}}`,
    smtpd_peername_lookup: 'no',
    in_flow_delay: '0',
    smtpd_helo_restrictions: 'reject_non_fqdn_helo_hostname',
  }
  let stop = async () => {}
  t.teardown(() => stop())
  return {
    /** Starts Postfix with these settings, in place of the running one. */
    async start(settings: PostfixSettings = {}) {
      await stop()
      const lines = Object.entries({ ...defaults, ...settings }).map((pair) => pair.join(' = '))
      writeFileSync(join(folder, 'main.cf'), `${lines.join('\n')}\n`)
      // Postfix waits while its configuration is new.
      await execa('touch', ['--date=-1 minute', 'main.cf', 'master.cf'], { cwd: folder })
      writeFileSync(log, '')
      // All its processes end with their namespace. A shell leads it, because --kill-child misses a process that changes its account.
      const master = execa(
        'unshare',
        [
          '--pid',
          '--kill-child',
          'sh',
          '-c',
          '"$0" -c "$1"; exit',
          join(DAEMONS, 'master'),
          folder,
        ],
        { env: { LD_LIBRARY_PATH: libraries }, reject: false, killSignal: 'SIGKILL' },
      )
      stop = async () => {
        master.kill()
        await master
        await until(async () => (await execa('ss', ['-Hltn', 'sport = 25'])).stdout === '')
      }
      await until(() => readFileSync(log, 'utf8').includes('daemon started'))
    },
    /** Returns the files of the mails that Postfix has accepted. It marks them as executable. */
    async accepted(): Promise<readonly string[]> {
      const { stdout } = await execa('find', [queue, '-type', 'f', '-perm', '-u=x'], {
        lines: true,
      })
      return stdout.map((file) => readFileSync(file, 'latin1'))
    },
  }
}
