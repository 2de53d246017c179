import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { execa } from 'execa'
import t from 'tap'
import type { ApiUser } from '../../fixtures/api.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { until } from '../../fixtures/until.ts'
import { bootAsGuest, loadModule } from './guest.ts'
import { debian13, runScript, startScript } from './server.ts'

const MAIN = fileURLToPath(new URL('../../../dist/src/main.js', import.meta.url))
const PACK = join(import.meta.dirname, '../../fixtures/images/pack-programs.sh')
const MIB = 2 ** 20
/** The limits of each user, who is named after them. */
const LIMITS = {
  cpus: 'cpus = 0.8',
  processes: 'processes = 40',
  memory: 'memory_mib = 160',
  nice: 'nice = 19',
  all: 'cpus = 0.5\nprocesses = 30\nmemory_mib = 64\nnice = 1',
}
const SHOW_LIMITS =
  'cd /sys/fs/cgroup$(cut -d: -f3 /proc/self/cgroup); cat cpu.max memory.max pids.max cpu.weight.nice'
const ALL_LIMITS = `50000 100000\n${64 * MIB}\n30\n1\n`

const archive = join(await dataDirectory(t), 'image.tar')
await execa(PACK, [archive, 'the image', '/bin/bash'])
const server = await debian13(t, {
  shown: { '/srv/image.tar': archive },
  users: [...Object.keys(LIMITS), 'unlimited'],
  settings: `ides.install = false
auth.admin_group = "unlimited"
images.binds = ["/srv"]
sessions.start_timeout_seconds = 300
[limits.unlimited]
memory_mib = 100000
[apps.web]
command = 'exec python3 -m http.server --bind 127.0.0.1 $ATELIER_PORT'
${Object.entries(LIMITS)
  .map(([name, limits]) => `[limits.${name}]\n${limits}`)
  .join('\n')}`,
})
const users = {} as Record<keyof typeof LIMITS, ApiUser>
for (const name of Object.keys(LIMITS) as (keyof typeof LIMITS)[]) {
  users[name] = await server.signIn(name)
}
const unlimited = await server.signIn('unlimited')
await unlimited.request('POST', '/api/v1/images', {
  name: 'shell',
  source: 'oci-archive:/srv/image.tar',
})
await until(async () =>
  JSON.stringify(await unlimited.request('GET', '/api/v1/images')).includes('"ready"'),
)
const run = await bootAsGuest(t, server)

/** Gives the unit a new cgroup, as after a boot. */
async function renewUnit(): Promise<void> {
  await run('systemctl restart atelier-sessions')
  await until(async () => (await run('systemctl is-active atelier-sessions || :')) === 'active')
}

await t.test('all limits hold, whichever limit the first job had', async (t) => {
  for (const first of ['cpus', 'processes', 'memory', 'nice'] as const) {
    await renewUnit()
    t.match((await runScript(run, users[first], 'cat /proc/self/cgroup')).output, /atelier-jobs-/)
    t.equal((await runScript(run, users.all, SHOW_LIMITS)).output, ALL_LIMITS, first)
  }
  t.match(await run('atelier doctor --only limits'), /has cgroups for all configured limits/)
})

await t.test('a job ends at its limits of memory and processes', async (t) => {
  t.match(await runScript(run, users.all, 'exec dd if=/dev/zero of=/dev/null bs=100M count=1'), {
    exitCode: 137,
    reason: /memory limit of 64 MiB, and the system killed a process\.$/,
  })
  const forks = `sh -c 'for each in $(seq 50); do sleep 1000 & done'`
  t.match((await runScript(run, users.processes, forks)).reason, /limit of 40 processes/)
})

await t.test('a job in an image has the same limits', async (t) => {
  await loadModule(run, 'overlay')
  const inImage = (text: string) => runScript(run, users.all, text, { options: { image: 'shell' } })
  t.equal((await inImage(`cat /version; ${SHOW_LIMITS}`)).output, `the image\n${ALL_LIMITS}`)
  t.match(await inImage('exec dd if=/dev/zero of=/dev/null bs=100M count=1'), {
    exitCode: 137,
    reason: /memory limit of 64 MiB/,
  })
})

await t.test('a job with a nice value yields to one with a limit of processors', async (t) => {
  const busy = (name: string) =>
    `cut -d: -f3 /proc/self/cgroup > /tmp/${name}; until [ -s /tmp/cpus -a -s /tmp/nice ]; do sleep 1; done; while :; do :; done`
  const names = ['cpus', 'nice'] as const
  const jobs = await Promise.all(names.map((name) => startScript(run, users[name], busy(name))))
  await until(async () => (await run('cat /tmp/cpus /tmp/nice | wc -l')) === '2')
  const used = async () =>
    (
      await run(
        'for name in cpus nice; do head -n 1 /sys/fs/cgroup$(cat /tmp/$name)/cpu.stat; done',
      )
    )
      .split('\n')
      .map((line) => Number(line.split(' ')[1]) / 1e6)
  const before = await used()
  const [cpus = 0, nice = 0] = await until(async () => {
    const since = (await used()).map((seconds, index) => seconds - (before[index] ?? 0))
    return Math.max(...since) > 5 && since
  })
  t.ok(nice < cpus / 2, `${nice} s against ${cpus} s`)
  for (const [index, job] of jobs.entries()) {
    await users[names[index] ?? 'cpus'].request('POST', `/api/v1/jobs/${job.id}/stop`)
    t.ok(Number((await job.ended()).cpuSeconds) >= (before[index] ?? 0), 'usage counts it')
  }
})

await t.test('a session keeps its limit and its IDE', async (t) => {
  const user = users.memory
  const { id } = await user.start('web', 'Active', { name: 'web' })
  const wanted = { name: 'laptop', scopes: ['read', 'sessions', 'ssh'], expiresInDays: 1 }
  const { token } = (await user.request<{ token: string }>('POST', '/api/v1/tokens', wanted)).body
  const env = { ATELIER_ADDRESS: user.address, ATELIER_TOKEN: token, HOME: await dataDirectory(t) }
  const ssh = async (input: string) =>
    (await execa(process.execPath, [MAIN, 'ssh', 'web', '--', 'bash', '-s'], { env, input })).stdout
  const memory = async () => Number((await user.session(id)).memoryBytes) / MIB

  await t.test('through restarts of the node and the Launcher', async (t) => {
    await run('systemctl kill -s KILL atelier-launcher; systemctl restart atelier-launcher atelier')
    const limit = 'cat /sys/fs/cgroup$(cut -d: -f3 /proc/self/cgroup)/memory.max'
    t.equal(await until(() => ssh(limit).catch(() => undefined)), String(160 * MIB))
  })

  await t.test('with a pane of tmux that takes too much', async (t) => {
    // systemd moves a pane a moment after its start.
    const pane = `until journalctl --user -q | grep -q "Started tmux" && grep -q atelier-jobs /proc/self/cgroup; do sleep 1; done
      dd if=/dev/zero of=/dev/null bs=200M count=1; echo $? > ended`
    const script = `tmux new-session -d '${pane}'; until [ -s ended ]; do sleep 1; done; cat ended`
    t.equal(await ssh(script), '137')
  })

  await t.test('with a large file in TMPDIR', async (t) => {
    t.equal(await ssh('dd if=/dev/zero of="$(mktemp)" bs=1M count=200 2>/dev/null; echo $?'), '0')
  })

  await t.test('with a large file in memory', async (t) => {
    const before = await until(async () => (await memory()) || undefined)
    await ssh('dd if=/dev/zero of=/tmp/big bs=8M count=30').catch(() => '')
    await until(async () => /Files in \/dev\/shm/.test((await user.session(id)).reason ?? ''))
    await until(async () => (await memory()) > before)
    t.notMatch(await run('dmesg | grep "Killed process"'), /python|node|MainThread/)
    await run('rm /tmp/big')
    t.equal((await user.fetch(`/s/${id}/`)).status, 200)
  })
})

await t.test('if small workers fill the server, the kernel kills only workers', async (t) => {
  const { url } = await unlimited.start('web', 'Active', { name: 'web' })
  const scores = (pids: string) =>
    run(`for pid in $(${pids}); do cat /proc/$pid/oom_score_adj || :; done | sort -u`)
  const mainPids = 'systemctl show -P MainPID atelier atelier-launcher'
  t.equal(await scores(mainPids), '-500')
  t.equal(await scores('pgrep -f "[p]lugin local"'), '0')
  t.equal(await scores('pgrep -u unlimited -f "[h]ttp.server"'), '200')

  // As the manual says. Otherwise Linux first drops the code of all programs from memory, and the watchdog restarts the node.
  await run('systemctl set-property system.slice MemoryMin=1G')
  const before = await run(`dmesg --clear; ${mainPids}`)
  // Each dd holds its block until the pipe is read, and is smaller than node, Launcher and front.
  const workers = `echo 0 2>/dev/null > /proc/self/oom_score_adj && echo "has lowered its score"
    for each in $(seq 60); do
      exec {pipe}< <(exec dd if=/dev/zero bs=40M count=1)
      head -c 1 <&$pipe > /dev/null
    done
    pkill -x dd`
  t.match(await runScript(run, unlimited, workers), {
    reason: /server ran out of memory/,
    output: /^$/,
  })
  const killed = await run(`dmesg | grep -oP 'Killed process \\d+ \\(\\K[^)]+' | sort -u`)
  t.equal(killed, 'dd')
  t.equal(await run(mainPids), before)
  t.equal((await unlimited.fetch(url)).status, 200)
})
