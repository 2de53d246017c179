import { readFileSync } from 'node:fs'
import { parse } from 'smol-toml'
import { z } from 'zod'
import { errorMessage, systemCode } from '../../../errors.ts'
import { RELOAD_ERROR } from '../../service/protocol.ts'
import { invalidConfig, PluginConfigError } from '../kit/plugin-server.ts'
import { helperSize } from './helper-size.ts'
import { patchMistake } from './pod-patch.ts'
import { groupField } from '../../../system/accounts/group-field.ts'

const ABSOLUTE = 'must be an absolute path'
const absolutePath = z.string().regex(/^\//, ABSOLUTE)
const words = z.record(z.string(), z.string())

/** The sources of a mount. Exactly one of them is set. */
const SOURCES = ['claim', 'nfs', 'host_path', 'secret', 'config_map', 'empty'] as const

/** A directory of the cluster or of its nodes in the container. `{user}` stands for the user's name. */
const mount = z
  .strictObject({
    path: absolutePath,
    /** The name of a persistent volume claim. */
    claim: z.string().min(1).optional(),
    /** `server:/path`. */
    nfs: z
      .string()
      .regex(/^[^/\s]+:\/\S*$/, 'must look like server:/path')
      .optional(),
    host_path: absolutePath.optional(),
    /** The name of a Secret or a ConfigMap, whose keys become files. */
    secret: z.string().min(1).optional(),
    config_map: z.string().min(1).optional(),
    /** A new directory, which is removed with the job. */
    empty: z.literal(true).optional(),
    /** The directory or file within the source. */
    sub_path: z
      .string()
      .regex(/^(?!\/)(?!.*\.\.).+$/, 'must be a relative path without ..')
      .optional(),
    read_only: z.boolean().default(false),
    /**
     * Whether to create the home directories of users who have none. It needs `programs.image`. Root creates them, unless
     * this is `user` or the namespace forbids root.
     */
    create_home: z.union([z.boolean(), z.literal('user')]).default(false),
  })
  .refine(
    (each) => SOURCES.filter((source) => each[source] !== undefined).length === 1,
    `needs exactly one of ${SOURCES.join(', ')}`,
  )
export type Mount = z.output<typeof mount>

/** A volume for each user, which is mounted as the home directory. */
const homeVolume = z.strictObject({
  size: z.string().regex(/^[1-9]\d*(\.\d+)?[MGT]i?$/, 'must be a size such as 10Gi'),
  /** If it is missing or empty, the cluster's default class applies. */
  storage_class: z.string().optional(),
  access_mode: z.enum(['ReadWriteOnce', 'ReadWriteMany']).default('ReadWriteOnce'),
  /** The name of each user's claim. */
  claim: z
    .string()
    .max(23)
    .regex(
      /^([a-z0-9][-a-z0-9]*)?\{user\}([-a-z0-9]*[a-z0-9])?$/,
      'must contain {user}, and otherwise only lowercase letters, digits and -',
    )
    .default('home-{user}'),
})
export type HomeVolume = z.output<typeof homeVolume>

const toleration = z.strictObject({
  key: z.string().optional(),
  operator: z.enum(['Exists', 'Equal']).optional(),
  value: z.string().optional(),
  effect: z.enum(['NoSchedule', 'PreferNoSchedule', 'NoExecute']).optional(),
  tolerationSeconds: z.int().optional(),
})

/** Where pods may run. */
const placement = {
  node_selector: words.optional(),
  tolerations: z.array(toleration).optional(),
}

const podSettings = z.strictObject({
  ...placement,
  /** The images that users may choose, `*` for any. Without a choice, the first one is used. */
  images: z.array(z.string().min(1)).optional(),
  /** The images whose entrypoint runs its arguments, as patterns with `*`. */
  entrypoint_images: z.array(z.string().min(1)).optional(),
  default_cpus: z.number().positive().optional(),
  default_memory_mib: z.int().positive().optional(),
  max_cpus: z.number().positive().optional(),
  max_memory_mib: z.int().positive().optional(),
  max_gpus: z.int().min(0).optional(),
  max_seconds: z.int().positive().optional(),
  /** The part of the limits that is reserved for the pod. */
  cpu_request_ratio: z.number().positive().max(1).optional(),
  memory_request_ratio: z.number().positive().max(1).optional(),
  pull_secrets: z.array(z.string().min(1)).optional(),
  service_account: z.string().min(1).optional(),
  /** `account`: the ids of the user's account. `image`: the user of the image. */
  run_as: z.enum(['account', 'image']).optional(),
  mounts: z.array(mount).optional(),
  /** Environment variables: texts, or keys of Secrets. */
  variables: z
    .record(
      z
        .string()
        .regex(
          /^(?!ATELIER_)[A-Za-z_]\w*$/,
          'must be the name of a variable that does not begin with ATELIER_',
        ),
      z.union(
        [z.string(), z.strictObject({ secret: z.string().min(1), key: z.string().min(1) })],
        'must be a text in quotes, or { secret = "NAME", key = "KEY" }',
      ),
    )
    .optional(),
  home_volume: homeVolume.optional(),
  /** How much of the worker's disk a pod may fill, for example in /tmp. */
  disk_mib: z.int().positive().optional(),
  /** The size of /dev/shm. */
  shared_memory_mib: z.int().positive().optional(),
  /** Merged into the template of the pod. */
  patch: z.record(z.string(), z.json()).optional(),
})

/** What an administrator sets for the pods of a user. */
export type PodSettings = z.output<typeof podSettings>

const NAME = /^(\*|@[^\0\r\n]{1,255}|[^-@*\0:/\s][^\0:/\s]{0,255})$/

const kubernetesConfig = z
  .strictObject({
    kubeconfig: absolutePath.optional(),
    namespace: z
      .string()
      .regex(/^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/, 'must be the name of a namespace')
      .optional(),
    job_expiry_hours: z.number().min(0).optional(),
    /** How long a program may take to exit after SIGTERM. */
    stop_seconds: z.int().min(1).max(86_400).default(60),
    /** How Node and the session agent get into the pods of sessions. */
    programs: z
      .strictObject({
        /** An image with Node and Atelier, from which an init container copies them. */
        image: z.string().min(1).optional(),
        /** A mount that has them, if the image of the session does not. */
        mount: mount.optional(),
        /** Where they are, in that image or in the pod. */
        node: absolutePath.default('/usr/lib/atelier/node/bin/node'),
        directory: absolutePath.default('/usr/lib/atelier'),
      })
      .refine(
        (each) => each.image === undefined || each.mount === undefined,
        'has both an image and a mount',
      )
      .prefault({}),
    helper: helperSize,
    /** What users read instead of the name of an image, and the IDEs that it has. */
    images: z
      .record(
        z.string().min(1),
        z.strictObject({
          title: z.string().min(1).optional(),
          ides: z.array(z.string().min(1)).optional(),
        }),
      )
      .default({}),
    /** Groups of nodes that users can choose. */
    queues: z
      .record(
        z.string().regex(/^[A-Za-z0-9][\w.-]{0,62}$/),
        z.strictObject({ ...placement, gpu_resource: z.string().optional() }),
      )
      .default({}),
    /** Types of GPUs that users can choose. */
    gpu_types: z
      .record(
        z.string().regex(/^[A-Za-z0-9][\w.-]{0,62}$/),
        z.strictObject({
          resource: z.string().default('nvidia.com/gpu'),
          /** How many of them one node has. */
          max: z.int().positive().optional(),
          ...placement,
        }),
      )
      .default({}),
    /** `"*"` for all users, `"@GROUP"` or a user. */
    pods: z.record(z.string().regex(NAME), podSettings).default({}),
  })
  .superRefine(({ pods, programs }, context) => {
    for (const [name, { mounts = [], patch = {} }] of Object.entries(pods)) {
      const mistake = patchMistake(patch)
      if (mistake !== undefined) {
        context.addIssue({ code: 'custom', path: ['pods', name, 'patch'], message: mistake })
      }
      const makesHomes = mounts.some((each) => each.create_home !== false)
      if (makesHomes && programs.image === undefined) {
        const message = 'create_home needs programs.image, whose tools create the directories'
        context.addIssue({ code: 'custom', path: ['pods', name, 'mounts'], message })
      }
    }
  })

export type KubernetesConfig = z.output<typeof kubernetesConfig>

/** Reads the configuration file. Without one, all settings have their defaults. Throws a PluginConfigError that names the mistake. */
export function readKubernetesConfig(file: string | undefined): KubernetesConfig {
  let text = ''
  try {
    if (file !== undefined) text = readFileSync(file, 'utf8')
  } catch (error) {
    const reason = systemCode(error) ?? String(error)
    throw new PluginConfigError(RELOAD_ERROR.load, `Cannot read ${file}: ${reason}.`)
  }
  return parseKubernetesConfig(text)
}

/** Parses the content of such a file. Throws a PluginConfigError. */
export function parseKubernetesConfig(text: string): KubernetesConfig {
  let content: unknown
  try {
    content = parse(text)
  } catch (error) {
    const reason = errorMessage(error)
    throw new PluginConfigError(RELOAD_ERROR.load, `The file is not valid TOML: ${reason}`)
  }
  const parsed = kubernetesConfig.safeParse(content)
  if (parsed.success) return parsed.data
  const mistakes = parsed.error.issues.map(({ path, message }) =>
    path.length === 0 ? message : `${path.map(String).join('.')}: ${message}`,
  )
  throw invalidConfig(mistakes.join('\n'))
}

/**
 * Returns the settings for a user with these groups. If several tables set the same key, the user's own table wins, then the
 * last matching group in the file, then `"*"`. The mounts of several groups add up.
 */
export function settingsFor(
  { pods }: Pick<KubernetesConfig, 'pods'>,
  user: string,
  groups: readonly string[],
): PodSettings {
  const isMember = (group: string) => groups.includes(group) || groups.includes(groupField(group))
  const ofGroups = Object.entries(pods).flatMap(([name, table]) =>
    name.startsWith('@') && isMember(name.slice(1)) ? [table] : [],
  )
  return Object.assign({}, pods['*'], ...ofGroups, joinedMounts(ofGroups), pods[user])
}

/** Joins the mounts of groups. For each path the last group wins, and all ways to mount the homes count as one path. */
function joinedMounts(tables: readonly PodSettings[]): Pick<PodSettings, 'mounts'> {
  const placeOf = ({ path }: Mount) =>
    path.replace(/\/$/, '').replace(/^\/home\/\{user\}$/, '/home')
  let joined: Mount[] | undefined
  for (const { mounts } of tables) {
    if (mounts === undefined) continue
    const places = mounts.map(placeOf)
    joined = [...(joined ?? []).filter((each) => !places.includes(placeOf(each))), ...mounts]
  }
  return joined === undefined ? {} : { mounts: joined }
}
