import { z } from 'zod'
import { AGENT_PORTS, isPortRange } from '../../launcher/agent/agent-protocol.ts'
import { LOG_LEVELS } from '../../log.ts'
import { KEY_FACTS, optionalPath } from '../key-facts.ts'

const oneLine = z.string().regex(/^[^\r\n]*$/)
/** The keys that only apply to some types. */
const ONLY_FOR = [
  ['exe', ['plugin']],
  ['shared_jobs', ['plugin']],
  ['node_path', ['plugin', 'grid-engine']],
  ['installation_path', ['plugin', 'grid-engine']],
] as const

const clusterType = z.enum(['local', 'slurm', 'kubernetes', 'grid-engine', 'plugin'])
const timeout = z.number().positive().max(3600)

/** `[launcher.clusters.NAME]`: the plugins that run jobs, one for each Launcher cluster. */
export const launcherClustersTable = z
  .record(
    z.string().regex(/^[A-Za-z0-9][A-Za-z0-9_.-]{0,62}$/),
    z
      .strictObject({
        type: clusterType.default('plugin').register(KEY_FACTS, {
          description:
            "What runs its jobs. local: this machine. slurm: a Slurm cluster. kubernetes: a Kubernetes cluster. grid-engine: a Grid Engine cluster. plugin: any program that implements Posit's Launcher Plugin API 3.",
        }),
        exe: optionalPath({
          description: 'The program of its plugin, for type "plugin".',
          otherwise: "Atelier's own plugin, for all other types",
          example: '/opt/plugins/slurm-plugin',
        }),
        args: z
          .array(oneLine)
          .default([])
          .register(KEY_FACTS, {
            description:
              "More command-line arguments for its plugin, in addition to the flags that every plugin built with Posit's SDKs supports.",
            otherwise: 'none',
            example: ['--verbose=1'],
            right: 'a list of arguments, such as ["--verbose=1"]',
          }),
        config_file: optionalPath({
          description: "Its plugin's own configuration file, passed as --config-file.",
          otherwise: "the plugin's own default; --config-file is not passed",
          example: '/etc/atelier/launcher.slurm.conf',
        }),
        scratch_path: optionalPath({
          description: 'The directory in which its plugin keeps its state.',
          otherwise: 'jobs-NAME in data.directory, or jobs for the cluster Local',
          example: '/var/lib/atelier/slurm',
        }),
        shared_jobs: z.boolean().optional().register(KEY_FACTS, {
          description:
            'Whether its plugin knows the same jobs on every server, for type "plugin". If so, other nodes take over the jobs of a lost node, and users may choose resources as on Slurm.',
          otherwise: 'false: the jobs of a lost node are lost',
          example: true,
        }),
        node_path: optionalPath({
          description:
            'The program Node on the hosts that run its sessions, for the types "plugin" and "grid-engine".',
          otherwise: 'the same path as on this server',
          example: '/shared/node/bin/node',
        }),
        installation_path: optionalPath({
          description:
            'The directory of Atelier, which contains dist, on the hosts that run its sessions, for the types "plugin" and "grid-engine".',
          otherwise: 'the same path as on this server',
          example: '/shared/atelier',
        }),
        agent_ports: z.string().refine(isPortRange).optional().register(KEY_FACTS, {
          description:
            'The TCP ports on which sessions listen on its hosts, for the types "slurm", "grid-engine" and "plugin". Each session takes one port of its host. Use the same range on all nodes.',
          otherwise: AGENT_PORTS,
          example: '42000-42999',
          right: 'a range of ports from 1024 to 65535, such as "42000-42999"',
        }),
        heartbeat_interval_seconds: z.int().min(0).max(3600).default(5).register(KEY_FACTS, {
          description:
            'How often the Launcher sends its plugin a heartbeat. It restarts a plugin that is silent for three times as long. 0 means never.',
          unit: 'seconds',
        }),
        request_timeout_seconds: timeout.default(30).register(KEY_FACTS, {
          description: 'How long its plugin may take to answer a request.',
          least: 2,
          unit: 'seconds',
        }),
        bootstrap_timeout_seconds: timeout.default(120).register(KEY_FACTS, {
          description: 'How long its plugin may take to start.',
          least: 5,
          unit: 'seconds',
        }),
        job_expiry_hours: z.int().min(0).max(87_600).default(24).register(KEY_FACTS, {
          description: 'For how many hours its plugin still lists jobs that have ended.',
        }),
        max_message_size: z.int().min(65_536).max(268_435_456).optional().register(KEY_FACTS, {
          description:
            'The maximum size in bytes of a message to and from its plugin, passed as --max-message-size.',
          otherwise: '5242880, the default of every plugin; --max-message-size is not passed',
          example: 5_242_880,
        }),
        metrics_interval_seconds: z.int().min(0).max(86_400).optional().register(KEY_FACTS, {
          description:
            'How often its plugin reports its metrics, passed as --plugin-metrics-interval-seconds. 0 means never.',
          unit: 'seconds',
          least: 5,
          otherwise: "the plugin's own default",
          example: 60,
        }),
        log_level: z.enum(LOG_LEVELS).optional().register(KEY_FACTS, {
          description: 'The log level of its plugin, passed as --log-level.',
          otherwise:
            'the plugin\'s own default, or log.level for all types but "plugin"; --log-level is not passed',
          example: 'warn',
        }),
        debug: z.boolean().default(false).register(KEY_FACTS, {
          description: 'Whether its plugin logs everything (--enable-debug-logging).',
        }),
        unprivileged: z.boolean().optional().register(KEY_FACTS, {
          description:
            'Whether its plugin runs without root and only runs jobs of its own account (--unprivileged).',
          otherwise: 'true if the Launcher does not run as root',
          example: false,
        }),
      })
      .superRefine((keys, context) => {
        const { type, exe, agent_ports } = keys
        if (agent_ports !== undefined && (type === 'local' || type === 'kubernetes')) {
          context.addIssue({
            code: 'custom',
            path: ['agent_ports'],
            message: `does not apply to type "${type}"; remove it`,
          })
        }
        if (type === 'plugin' && exe === undefined) {
          context.addIssue({
            code: 'custom',
            path: ['exe'],
            message: 'is missing; set it to the program of the plugin',
          })
        }
        for (const [key, types] of ONLY_FOR) {
          if (keys[key] === undefined || types.some((each) => each === type)) continue
          context.addIssue({
            code: 'custom',
            path: [key],
            message: `applies to type "${types.join('" and "')}" only`,
          })
        }
      }),
  )
  .superRefine((clusters, context) => {
    const type = clusters['Local']?.type
    if (type === undefined || type === 'local' || type === 'plugin') return
    context.addIssue({
      code: 'custom',
      path: ['Local', 'type'],
      message: `must not be "${type}", because Local runs sessions on this server; give the cluster another name`,
    })
  })
  .default({})
