import { z } from 'zod'
import { CLUSTER_NAME, KEY_FACTS, seconds, secondsOrNever, YEAR_SECONDS } from '../key-facts.ts'

export const sessionsTable = z
  .strictObject({
    start_timeout_seconds: seconds(
      120,
      10,
      'How long an IDE may take to start. After that, its session is Failed.',
    ),
    stop_timeout_seconds: seconds(
      15,
      2,
      'How long an IDE may take to stop. After that, Atelier kills it. RStudio gets more time while R saves its workspace.',
    ),
    idle_after_seconds: z.int().positive().max(86_400).default(900).register(KEY_FACTS, {
      description: 'A session becomes Idle after it is unused for this long and computes nothing.',
      unit: 'seconds',
      least: 60,
      reloadable: true,
    }),
    stop_idle_after_seconds: z.int().min(0).max(YEAR_SECONDS).optional().register(KEY_FACTS, {
      description:
        'Atelier stops a session that is unused for this long and computes nothing. An open tab alone does not count as use. 0 means never.',
      otherwise: '4 days, or 8 hours for a session that holds a GPU or runs on an external cluster',
      example: 28_800,
      unit: 'seconds',
      least: 300,
      reloadable: true,
    }),
    maximum_age_seconds: secondsOrNever(
      0,
      600,
      'Atelier stops a session this long after its start, with a countdown, even if it still computes. 0 means never.',
    ),
    share_apps: z.enum(['nobody', 'users', 'everyone']).default('everyone').register(KEY_FACTS, {
      description:
        'The users to whom the owner of a session can give access to its web apps, and the readers of published apps. nobody: no other users. users: users that the owner names. everyone: also all signed-in users at once.',
      reloadable: true,
    }),
    published_sleep_seconds: secondsOrNever(
      1800,
      60,
      'After this long without use, a published app stops until its next visit. 0 means never.',
    ),
    keep_at_most_seconds: secondsOrNever(
      604_800,
      600,
      'For how long the owner of a session may exempt it from these limits. 0 means not at all.',
    ),
    site_limit: z.int().min(1).max(1_000_000).optional().register(KEY_FACTS, {
      description:
        'How many sessions all users together may have at a time. Lost and stopping sessions count.',
      otherwise: 'no limit',
      example: 200,
      reloadable: true,
    }),
    node_limit: z.int().min(1).max(1_000_000).optional().register(KEY_FACTS, {
      description:
        'How many sessions each node may run at a time. A new session goes to a node that has room. Sessions in external clusters, such as Slurm or Kubernetes, do not count.',
      otherwise: 'no limit',
      example: 50,
      reloadable: true,
    }),
  })
  .prefault({})

/** A word that becomes an argument of a cluster's own commands, so it must not look like an option. */
const word = () => z.string().regex(/^[^-\s\p{Cc}][^\p{Cc}]{0,199}$/u)

/** `[profiles.NAME]`: resource profiles, by name. */
export const profilesTable = z
  .record(
    z.string().regex(/^[a-z][a-z0-9-]{0,30}$/),
    z.strictObject({
      title: z.string().min(1).max(60).optional().register(KEY_FACTS, {
        description: 'The title that users see for this profile, next to its limits.',
        otherwise: 'its name',
        example: 'Large',
        reloadable: true,
      }),
      cpus: z.number().min(0.01).max(10_000).optional().register(KEY_FACTS, {
        description: 'How many processors a session may use. Fractions are allowed.',
        least: 0.1,
        otherwise: 'all of them',
        example: 4,
        reloadable: true,
      }),
      memory_mib: z.int().min(64).max(1_000_000_000).optional().register(KEY_FACTS, {
        description:
          'How much memory a session may use. The system kills a process that exceeds it. If Atelier cannot use cgroups, the limit applies to each process separately, and processors are not limited.',
        unit: 'MiB',
        least: 256,
        otherwise: 'about a quarter of the memory on a server with several users, else all of it',
        example: 8192,
        reloadable: true,
      }),
      cluster: z.string().regex(CLUSTER_NAME).optional().register(KEY_FACTS, {
        description: 'The Launcher cluster that runs sessions and jobs with this profile.',
        otherwise: 'the cluster that the user chooses, else the default one',
        example: 'Slurm',
        right: 'the name of a table in launcher.clusters, such as "Slurm"',
        reloadable: true,
      }),
      queue: word().optional().register(KEY_FACTS, {
        description: 'The queue of the Launcher cluster, for example a partition of Slurm.',
        otherwise: "the queue that the user chooses, else the cluster's default",
        example: 'gpu',
        right: 'the name of a queue, such as "gpu"',
        reloadable: true,
      }),
      account: word().optional().register(KEY_FACTS, {
        description: 'The account that the Launcher cluster charges.',
        otherwise: "the account that the user chooses, else the cluster's default",
        example: 'physics',
        right: 'the name of an account of the cluster, such as "physics"',
        reloadable: true,
      }),
      qos: word().optional().register(KEY_FACTS, {
        description: 'The quality of service (QOS) in the Launcher cluster.',
        otherwise: "the one that the user chooses, else the cluster's default",
        example: 'interactive',
        right: 'the name of a QOS of the cluster, such as "interactive"',
        reloadable: true,
      }),
      constraint: word().optional().register(KEY_FACTS, {
        description:
          'The features that the host must have, as for the option --constraint of Slurm.',
        otherwise: 'none, or those that the user chooses',
        example: 'avx512',
        right: 'a feature or an expression of features, such as "avx512"',
        reloadable: true,
      }),
      gpus: z.int().min(1).max(1024).optional().register(KEY_FACTS, {
        description: 'How many GPUs a session or job gets, in Launcher clusters with GPUs.',
        otherwise: 'none',
        example: 1,
        reloadable: true,
      }),
      gpu_type: word().optional().register(KEY_FACTS, {
        description: 'The type of these GPUs.',
        otherwise: 'any type',
        example: 'a100',
        right: 'a type of GPU that the cluster has, such as "a100"',
        reloadable: true,
      }),
      time_limit_seconds: z.int().min(60).max(31_536_000).optional().register(KEY_FACTS, {
        description:
          'How long a session or job may run in the Launcher cluster, which then ends it.',
        unit: 'seconds',
        least: 300,
        otherwise: "the time that the user chooses, else the cluster's default",
        example: 28_800,
        reloadable: true,
      }),
      image: word().optional().register(KEY_FACTS, {
        description: 'The container image in which the Launcher cluster runs a session or job.',
        otherwise: "the image that the user chooses, else the cluster's default",
        example: 'rocker/rstudio:4.5',
        right: 'the name of an image that the cluster offers',
        reloadable: true,
      }),
    }),
  )
  .default({})
