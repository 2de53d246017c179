import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Command } from 'commander'
import t, { type Test } from 'tap'
import { chooseSessionAccount } from '../../src/system/accounts/accounts.ts'
import {
  loginFlags,
  type LoginFlags,
  toLogin,
  withLoginFlags,
} from '../../src/cli/plugins/login-flags.ts'
import { endpointsOf } from '../../src/auth/oauth/oauth-client.ts'
import { runSetup } from '../../src/credentials/run-setup.ts'
import { loadConfig } from '../../src/config/load.ts'
import { type Config, dataPaths } from '../../src/config.ts'
import { chooseApp } from '../../src/ides/apps/chosen-app.ts'
import { withNeedsOf } from '../../src/placement/app-needs.ts'
import { configuredIdes } from '../../src/ides/ides.ts'
import { versionPaths } from '../../src/ides/version-paths.ts'
import { versionsScript } from '../../src/environments/versions-script.ts'
import { allowedWords, commandChoices } from '../../src/jobs/requests/allowed-commands.ts'
import { seedsOf } from '../../src/nodes/known-nodes.ts'
import { resolveRouting } from '../../src/gateway/request-guard.ts'
import { ExternalClusters } from '../../src/launcher/external-clusters.ts'
import { launcherClusters, type PluginHost } from '../../src/config/launcher-clusters.ts'
import { memberOf } from '../cluster/cluster-of.ts'
import { nodeAccount } from '../../src/system/accounts/node-account.ts'
import { keptDays } from '../../src/jobs/job-retention.ts'
import { nodeName } from '../../src/nodes/node-name.ts'
import { unstartedNode } from '../fixtures/unstarted-node.ts'
import { configuredPlacement } from '../../src/placement/placement-program.ts'
import { rstudioPlan } from '../../src/ides/rstudio/install-rstudio.ts'
import { apiAddresses } from '../../src/wiring/subjects/work/external.ts'
import { readPeerTls, readPeerTrust } from '../../src/nodes/peers/peer-tls.ts'
import { logFile } from '../../src/supervisor/supervised-process.ts'
import { installMissing } from '../../src/supervisor/install-missing.ts'
import { dataDirectory } from '../fixtures/atelier.ts'
import { pipCall } from '../ides/fixtures/stand-in-pip.ts'
import { installCall } from '../ides/fixtures/stand-in-vscode.ts'
import { run } from '../cli/fixtures/run.ts'
import { AppSharing } from '../../src/sessions/web-apps/app-sharing.ts'
import { Profiles } from '../../src/placement/grants.ts'
import { userLimits } from '../../src/placement/limits.ts'
import { silent } from '../fixtures/silent-log.ts'
import { strictly } from '../fixtures/strictly.ts'

const configOf = (...settings: string[]): Config =>
  loadConfig({ settings, dataDirectory: '/nowhere' })

/** Grants one processor and no GPU to an app with this setting. */
const grantOfOne = (setting: string) => {
  const { apps } = configOf(`apps.a={ command = "a", ${setting} }`)
  const app = chooseApp(new Map(Object.entries(apps)), 'a', {}, '')
  const limits = { cpus: 1, memoryBytes: null, processes: null, openFiles: null, nice: null }
  return app && withNeedsOf(app, { limits, cluster: null, options: null }, 'Local', limits)
}

const scanOf = (...settings: string[]): string =>
  versionsScript(versionPaths(configOf(...settings)))

const customPlacement = (t: Test, script: string, ...settings: string[]) => {
  const file = join(t.testdir(), 'choose')
  writeFileSync(file, `#!/bin/sh\n${script}\n`, { mode: 0o755 })
  const custom = ['placement.strategy=custom', `placement.program=${file}`]
  return configuredPlacement(configOf(...custom, ...settings))
}

const routing = (...settings: string[]) =>
  resolveRouting(configOf(...settings), {
    membership: { local: memberOf('node-1') },
    nodes: { all: () => [] },
  })

/** Returns the login settings of the local plugin for the flags that the Launcher passes to it. */
const loginConfigured = (setting: string) => {
  const command = withLoginFlags(new Command()).parse(loginFlags(configOf(setting)), {
    from: 'user',
  })
  return toLogin(command.opts<LoginFlags>(), '/usr/bin/node')
}

const subjectsOf = (...settings: string[]) => unstartedNode(...settings).subjects

const hostOf = (...settings: string[]): PluginHost => ({
  config: configOf(...settings),
  root: true,
  serverUser: 'atelier',
  local: { command: '/node', before: [], after: [] },
  accountFlags: [],
  environment: {},
  checkUser: async () => {},
})

/** A configured job command with these keys: the words that it runs, and its entry in the list of commands. */
const nightly = (...keys: string[]) => {
  const { commands } = configOf(`jobs.commands.nightly={ ${keys.join(', ')} }`).jobs
  return {
    words: (...args: string[]) => allowedWords({ command: 'nightly', args }, commands),
    choices: commandChoices(commands),
  }
}

/** A Launcher cluster with a third-party plugin and these keys. */
const pluginWith = (...keys: string[]) =>
  launcherClusters(hostOf(...['exe=/p', ...keys].map((key) => `launcher.clusters.S.${key}`)))[0]

/** Checks that the plugin of a Launcher cluster gets this flag only if the key is set. */
function clusterFlag(t: Test, key: string, flag: string): void {
  t.ok(pluginWith(key)?.args.includes(flag), flag)
  t.notOk(pluginWith()?.args.includes(flag), `no ${flag}`)
}

/** Keys of a profile that choose something in a Launcher cluster: a value, and the profile with it. */
const PROFILE_CHOICES: Readonly<Record<string, readonly [string, object]>> = {
  cluster: ['Slurm', { cluster: 'Slurm' }],
  queue: ['gpu', { options: { queue: 'gpu' } }],
  account: ['lab', { options: { account: 'lab' } }],
  qos: ['fast', { options: { qos: 'fast' } }],
  constraint: ['avx512', { options: { constraint: 'avx512' } }],
  gpus: ['2', { options: { gpus: 2 } }],
  gpu_type: ['a100', { options: { gpuType: 'a100' } }],
  time_limit_seconds: ['600', { options: { timeLimitSeconds: 600 } }],
  image: ['lab/r:4', { options: { image: 'lab/r:4' } }],
}

/** The limits of choices in a Launcher cluster. chosen-resources.test.ts shows their effect. */
const LIMIT_CHOICES: Readonly<Record<string, readonly [string, object]>> = {
  custom_resources: ['true', { customResources: true }],
  gpus: ['2', { gpus: 2 }],
  time_limit_seconds: ['600', { timeLimitSeconds: 600 }],
  clusters: ['["Slurm"]', { clusters: ['Slurm'] }],
  queues: ['["gpu"]', { queues: ['gpu'] }],
  images: ['["lab/*"]', { images: ['lab/*'] }],
  sbatch_options: ['["reservation"]', { sbatchOptions: ['reservation'] }],
}

/** Keys whose effect shows without a running Atelier. The tests of their subjects cover others. */
const EFFECTS: Readonly<Record<string, (t: Test) => void | Promise<void>>> = {
  'server.trusted_proxies': (t) => {
    const { isTrusted } = subjectsOf('server.trusted_proxies=["192.0.2.0/24"]').peerSubject.clients
    t.same(['192.0.2.7', '127.0.0.1'].map(isTrusted), [true, false])
  },
  'data.directory': (t) => {
    const paths = Object.values(dataPaths(configOf('data.directory=/srv/a')))
    for (const path of paths) t.match(path, /^\/srv\/a\//)
  },
  'node.name': (t) => {
    t.equal(nodeName(configOf('node.name=other')), 'other')
  },
  'node.user': async (t) => {
    t.match(await nodeAccount(configOf('node.user=nobody')), { name: 'nobody' })
    await t.rejects(nodeAccount(configOf('node.user=no-such')), /useradd .* no-such$/)
  },
  'auth.idle_seconds': (t) => {
    t.equal(subjectsOf('auth.idle_seconds=60').signIn.lifetimes().idle, 60_000)
  },
  'auth.lifetime_seconds': (t) => {
    t.equal(subjectsOf('auth.lifetime_seconds=60').signIn.lifetimes().absolute, 60_000)
  },
  'placement.strategy': (t) => {
    for (const strategy of ['sessions', 'system-load', 'user-hash', 'random']) {
      const configured = configuredPlacement(configOf(`placement.strategy=${strategy}`))
      t.match(configured, { strategy, program: undefined })
    }
  },
  'placement.program': async (t) => {
    const { strategy, program } = customPlacement(t, 'echo two')
    t.equal(strategy, 'sessions', 'the fallback if the program fails')
    t.equal(await program?.choose('ada', [memberOf('one'), memberOf('two')]), 'two')
  },
  'placement.timeout_seconds': async (t) => {
    const { program } = customPlacement(t, 'exec sleep 1000', 'placement.timeout_seconds=0.3')
    await t.rejects(
      async () => void (await program?.choose('ada', [memberOf('one')])),
      /than 0\.3 s/,
    )
  },
  'cluster.key_file': (t) => {
    t.equal(dataPaths(configOf('cluster.key_file=/etc/k')).clusterKey, '/etc/k')
  },
  'cluster.seeds': (t) => {
    t.strictSame(seedsOf(configOf('cluster.seeds=["a:1"]'), [], 'node-1'), ['a:1'])
  },
  'routing.mode': (t) => {
    t.match(routing('routing.mode=single-node'), { mode: 'single-node' })
  },
  'routing.public_url': (t) => {
    t.match(routing('routing.public_url=https://w.example'), { publicUrl: 'https://w.example' })
  },
  'routing.internal_url': (t) => {
    const config = configOf(
      'routing.public_url=https://w.example',
      'routing.internal_url=http://w.svc',
    )
    t.strictSame(apiAddresses(config, []), ['http://w.svc'])
  },
  'routing.node': (t) => {
    const single = 'routing.mode=single-node'
    t.match(routing(single, 'routing.node=node-1'), { isPublicNode: true })
    t.match(routing(single, 'routing.node=node-2'), { isPublicNode: false })
  },
  'routing.direct': (t) => {
    t.match(routing('routing.direct=false'), { direct: false })
  },
  'peer.port': (t) => peerKey(t, 'port', 'peer.port=8788'),
  'peer.certificate_file': (t) => peerKey(t, 'certificate_file', 'peer.certificate_file=/c'),
  'peer.key_file': (t) => peerKey(t, 'key_file', 'peer.key_file=/k'),
  'peer.ca_file': (t) => {
    t.throws(() => readPeerTrust(configOf('peer.ca_file=/a')), /ENOENT.*'\/a'/)
  },
  'launcher.user': async (t) => {
    const { user: configured } = configOf('launcher.user=nobody').launcher
    const asked = { configured, sudoUser: undefined, self: 'root', root: true }
    t.match(await chooseSessionAccount(asked), {
      account: { name: 'nobody' },
      why: 'launcher.user',
    })
  },
  'launcher.key_file': (t) => {
    t.equal(dataPaths(configOf('launcher.key_file=/etc/k')).launcherKey, '/etc/k')
  },
  'launcher.pam_service': (t) => {
    t.match(loginConfigured('launcher.pam_service=workbench'), { pam: { service: 'workbench' } })
  },
  'launcher.pam_sessions': (t) => {
    t.equal(loginConfigured('launcher.pam_sessions=false').pam, undefined)
  },
  'launcher.home_marker': (t) => {
    t.match(loginConfigured('launcher.home_marker=/home/.here'), { homeMarker: '/home/.here' })
  },
  'launcher.assign_gpus': (t) => {
    const clusters = ['A', 'B'].map((name) => `launcher.clusters.${name}.type=local`)
    const flagsWith = (...settings: string[]) =>
      launcherClusters(hostOf(...clusters, ...settings)).flatMap(({ args }) =>
        args.filter((flag) => flag.startsWith('--gpus')),
      )
    t.strictSame(flagsWith(), [])
    t.strictSame(flagsWith('launcher.assign_gpus=true'), ['--gpus=assign', '--gpus=deny'])
  },
  'launcher.umask': (t) => {
    t.match(loginConfigured('launcher.umask=0077'), { umask: '0077' })
  },
  'launcher.default_cluster': (t) => {
    const settings = ['launcher.clusters.S.type=slurm', 'launcher.default_cluster=S'] as const
    t.strictSame(
      launcherClusters(hostOf(...settings)).map(({ name }) => name),
      ['S', 'Local'],
    )
  },
  'launcher.clusters.<name>.type': (t) => {
    const [local] = launcherClusters(hostOf('launcher.clusters.S.type=local'))
    t.match(local, { name: 'S', command: '/node', isRequired: true })
  },
  'launcher.clusters.<name>.exe': (t) => {
    t.match(pluginWith(), { name: 'S', command: '/p', isRequired: false })
  },
  'launcher.clusters.<name>.args': (t) => {
    t.equal(pluginWith('args=["--x=1"]')?.args.at(-1), '--x=1')
  },
  'launcher.clusters.<name>.config_file': (t) =>
    clusterFlag(t, 'config_file=/c', '--config-file=/c'),
  'launcher.clusters.<name>.scratch_path': (t) => {
    clusterFlag(t, 'scratch_path=/s', '--scratch-path=/s')
  },
  'launcher.clusters.<name>.shared_jobs': (t) => {
    const { launcher } = configOf('launcher.clusters.S={ exe = "/p", shared_jobs = true }')
    t.ok(new ExternalClusters({ configured: launcher, launcher: {} as never }).isShared('S'))
  },
  'launcher.clusters.<name>.node_path': (t) => {
    t.equal(pluginWith('node_path=/n')?.places?.node, '/n')
  },
  'launcher.clusters.<name>.installation_path': (t) => {
    t.equal(pluginWith('installation_path=/a')?.places?.installation, '/a')
  },
  'launcher.clusters.<name>.heartbeat_interval_seconds': (t) => {
    clusterFlag(t, 'heartbeat_interval_seconds=7', '--heartbeat-interval-seconds=7')
    t.equal(pluginWith('heartbeat_interval_seconds=7')?.heartbeatInterval, 7000)
  },
  'launcher.clusters.<name>.request_timeout_seconds': (t) => {
    t.equal(pluginWith('request_timeout_seconds=7')?.requestTimeout, 7000)
  },
  'launcher.clusters.<name>.bootstrap_timeout_seconds': (t) => {
    t.equal(pluginWith('bootstrap_timeout_seconds=7')?.bootstrapTimeout, 7000)
  },
  'launcher.clusters.<name>.job_expiry_hours': (t) => {
    clusterFlag(t, 'job_expiry_hours=7', '--job-expiry-hours=7')
  },
  'launcher.clusters.<name>.max_message_size': (t) => {
    clusterFlag(t, 'max_message_size=70000', '--max-message-size=70000')
    t.equal(pluginWith('max_message_size=70000')?.maxMessageBytes, 70_000)
  },
  'launcher.clusters.<name>.metrics_interval_seconds': (t) => {
    clusterFlag(t, 'metrics_interval_seconds=7', '--plugin-metrics-interval-seconds=7')
  },
  'launcher.clusters.<name>.log_level': (t) => {
    clusterFlag(t, 'log_level=warn', '--log-level=WARNING')
  },
  'launcher.clusters.<name>.debug': (t) => {
    clusterFlag(t, 'debug=true', '--enable-debug-logging=1')
  },
  'launcher.clusters.<name>.unprivileged': (t) => {
    clusterFlag(t, 'unprivileged=true', '--unprivileged=1')
  },
  'ides.directory': (t) => {
    t.equal(dataPaths(configOf('ides.directory=/opt/i')).ides, '/opt/i')
  },
  'ides.install': async (t) => {
    const directory = join(t.testdir(), 'ides')
    const said: string[] = []
    await installMissing({
      config: configOf('ides.install=false', `ides.directory=${directory}`),
      log: silent,
      root: false,
      environment: {},
      signal: AbortSignal.abort(),
      terminal: { write: (text) => said.push(text) },
    })
    t.strictSame(said, [])
    t.notOk(existsSync(directory))
  },
  'ides.jupyter_packages': async (t) => {
    const choice = { packages: ['jupytext>=1.16'], versions: 'tested' } as const
    const call = await pipCall(t, 'ides.jupyter_packages=["jupytext>=1.16"]', choice)
    t.match(call, /--constraint \S+\/tested-versions\.txt .* jupytext>=1\.16$/m)
  },
  'ides.jupyter_versions': async (t) => {
    const choice = { packages: [], versions: 'newest' } as const
    t.match(await pipCall(t, 'ides.jupyter_versions=newest', choice), /=eager jupyterlab/)
  },
  'ides.newest_r': (t) => {
    const { newest_r: newestR } = configOf('ides.newest_r=false').ides
    t.not(rstudioPlan({ newestR }).recipe, rstudioPlan({}).recipe)
  },
  'ides.vscode_extensions': async (t) => {
    t.match(
      await installCall(t, 'ides.vscode_extensions=["a.b@1.0"]'),
      /--install-extension a\.b@1\.0$/m,
    )
  },
  'ides.vscode_gallery': async (t) => {
    const call = await installCall(t, 'ides.vscode_gallery=http://127.0.0.1:1/api/')
    t.match(call, '{"serviceUrl":"http://127.0.0.1:1/api"}')
  },
  'ides.vscode_vsix_directory': async (t) => {
    const folder = await dataDirectory(t)
    writeFileSync(join(folder, 'own.vsix'), '')
    const call = await installCall(t, `ides.vscode_vsix_directory=${folder}`)
    t.match(call, new RegExp(`^\\{\\} .* --install-extension ${folder}/own\\.vsix$`, 'm'))
  },
  'ides.in_images': async (t) => {
    const { stdout } = await run('ide', 'list', '--json', '--set', 'ides.in_images=["rstudio"]')
    const { items } = JSON.parse(stdout) as { items: { name: string; state: string }[] }
    t.equal(items.find(({ name }) => name === 'rstudio')?.state, 'installed')
  },
  'ides.history_mib': async (t) => {
    const config = configOf('ides.in_images=["jupyterlab"]', 'ides.history_mib=7')
    const context = { sessionId: 'i', prefix: '/s/i', home: '/home/ada', secret: '' }
    const { script } = await configuredIdes(config, silent).get('jupyterlab').command(context)
    t.match(script, 'GIVEN_HISTORY_MIB="7"')
  },
  'ides.keep_notebook_output': async (t) => {
    const scriptOf = async (...settings: string[]) => {
      const ides = configuredIdes(configOf('ides.in_images=["jupyterlab"]', ...settings), silent)
      const context = { sessionId: 'i', prefix: '/s/i', home: '/home/ada', secret: '' }
      return (await ides.get('jupyterlab').command(context)).script
    }
    t.match(await scriptOf(), 'GIVEN_KEEPS_OUTPUT="yes"')
    t.match(await scriptOf('ides.keep_notebook_output=false'), 'GIVEN_KEEPS_OUTPUT=""')
  },
  'ides.rserver': async (t) => {
    const { stdout } = await run('ide', 'list', '--json', '--set', 'ides.rserver=/nowhere/rserver')
    t.match(stdout, /ides\.rserver is \/nowhere\/rserver/)
  },
  'python.paths': (t) => {
    t.match(scanOf('python.paths=["/my/pythons/*"]'), /\/my\/pythons/)
  },
  'python.modules': (t) => {
    t.match(scanOf('python.modules=["py/3.99"]'), /py\/3\.99/)
  },
  'r.paths': (t) => {
    t.match(scanOf('r.paths=["/my/rs/*"]'), /\/my\/rs/)
  },
  'r.modules': (t) => {
    t.match(scanOf('r.modules=["r/4.99"]'), /r\/4\.99/)
  },
  'sessions.share_apps': (t) => {
    const allowed = () => configOf('sessions.share_apps=users').sessions.share_apps
    const sharing = new AppSharing({ allowed })
    t.throws(() => sharing.requireAllowed(null), { code: 'SHARING_NOT_ALLOWED' })
    t.doesNotThrow(() => sharing.requireAllowed(['ann']))
  },
  'profiles.<name>.memory_mib': async (t) => {
    const { profiles } = configOf('profiles.small.memory_mib=700')
    const limits = { of: async () => userLimits({}, 'ada', []) }
    const [small] = await new Profiles({ configured: () => profiles, limits }).list('ada')
    t.equal(small?.memoryBytes, 700 * 2 ** 20)
  },
  ...Object.fromEntries(
    Object.entries(PROFILE_CHOICES).map(([key, [value, expected]]) => [
      `profiles.<name>.${key}`,
      async (t: Test) => {
        const { profiles } = configOf(`profiles.large.${key}=${value}`)
        const limits = { of: async () => userLimits({}, 'ada', []) }
        t.match(
          await new Profiles({ configured: () => profiles, limits }).list('ada'),
          strictly([expected]),
        )
      },
    ]),
  ),
  ...Object.fromEntries(
    Object.entries(LIMIT_CHOICES).map(([key, [value, expected]]) => [
      `limits.<name>.${key}`,
      (t: Test) => {
        t.match(
          userLimits(configOf(`limits.ada.${key}=${value}`).limits, 'ada', []),
          strictly(expected),
        )
      },
    ]),
  ),
  'jobs.directory': (t) => {
    t.equal(dataPaths(configOf('jobs.directory=/srv/o')).jobOutput, '/srv/o')
  },
  'jobs.output_days': (t) => {
    t.equal(keptDays(configOf('jobs.output_days=7')).output, 7)
  },
  'jobs.history_days': (t) => {
    t.equal(keptDays(configOf('jobs.history_days=7')).history, 7)
  },
  'jobs.commands.<name>.exe': (t) => {
    t.equal(nightly('exe = "/opt/nightly"').words().exe, '/opt/nightly')
  },
  'jobs.commands.<name>.args': (t) => {
    t.strictSame(nightly('exe = "/n"', 'args = ["-q"]').words().args, ['-q'])
  },
  'jobs.commands.<name>.title': (t) => {
    t.match(
      nightly('exe = "/n"', 'title = "Nightly report"').choices,
      strictly([{ title: /report/ }]),
    )
  },
  'jobs.commands.<name>.arguments': (t) => {
    t.throws(() => nightly('exe = "/n"').words('more'), { code: 'BAD_REQUEST' })
    t.strictSame(nightly('exe = "/n"', 'arguments = true').words('more').args, ['more'])
  },
  'apps.<name>.least_cpus': (t) => {
    t.throws(() => grantOfOne('least_cpus = 2'), /at least 2 processors/)
  },
  'apps.<name>.least_gpus': (t) => {
    t.throws(() => grantOfOne('least_gpus = 2'), /at least 2 GPUs/)
  },
  'credentials.<name>.tenant_id': (t) => {
    const facts = { user: 'a', key: 'k', addresses: [], renewSeconds: 1 }
    t.match(
      runSetup([['a', { kind: 'azure', tenant_id: 'ours' }]], facts),
      /AZURE_TENANT_ID=\W*ours/,
    )
  },
  'credentials.<name>.revoke_url': (t) => {
    t.equal(endpointsOf({ kind: 'gitlab', revoke_url: 'a' }).revoke, 'a')
  },
  'credentials.<name>.authorize_url': (t) => {
    t.equal(endpointsOf({ kind: 'github', authorize_url: 'a' }).authorize, 'a')
  },
  'credentials.<name>.token_url': (t) => {
    t.equal(endpointsOf({ kind: 'github', token_url: 'a' }).token, 'a')
  },
  'log.output': (t) => {
    t.equal(logFile(configOf('log.output=terminal'), 'node.log'), undefined)
    t.match(logFile(configOf(), 'node.log'), /log\/node\.log$/)
  },
}

/** Checks that the key is rejected alone, because all four peer keys must be set together. */
function peerKey(t: Test, key: keyof Config['peer'], setting: string): void {
  const { peer } = configOf(setting)
  t.not(peer[key], undefined)
  t.throws(() => readPeerTls({ peer }), /Set all of peer.port, .* or none/)
}

for (const [key, check] of Object.entries(EFFECTS)) {
  t.test(`${key} takes effect`, async (t) => check(t))
}
