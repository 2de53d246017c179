import { z } from 'zod'
import { IDE_NAME } from '../ide-names.ts'
import { CLUSTER_NAME, KEY_FACTS, nameList, YEAR_SECONDS } from '../key-facts.ts'

/** `*`, `@GROUP` or a user. Groups of an identity provider may also contain spaces, colons and slashes. */
export const LIMITS_NAME = /^(\*|@[^\0\r\n]{1,255}|[^-@*\0:/\s][^\0:/\s]{0,255})$/
const NO_LIMIT = "the value of the user's other tables, else no limit"

const ideList = z.array(z.string().regex(IDE_NAME))
const clusterList = z.array(z.string().regex(CLUSTER_NAME)).min(1)
const optionList = z.array(z.string().regex(/^\w[\w-]*$/))

/** `[limits."*"]`, `[limits."@GROUP"]`, `[limits.USER]`: limits for all users, a group or a user. */
export const limitsTable = z
  .record(
    z.string().regex(LIMITS_NAME),
    z.strictObject({
      sessions: z.int().min(0).max(1_000_000).optional().register(KEY_FACTS, {
        description:
          'How many sessions a user may have at a time, on all nodes together. Lost and stopping sessions count.',
        otherwise: NO_LIMIT,
        example: 5,
        reloadable: true,
      }),
      variables: z
        .array(z.string().regex(/^(?!ATELIER_|GIVEN_)[A-Za-z_]\w*=[^\0]*$/))
        .optional()
        .register(KEY_FACTS, {
          description:
            'Environment variables of new sessions and jobs. The lists of all tables that apply to a user add up.',
          otherwise: 'none',
          example: ['OMP_NUM_THREADS=2'],
          right: 'a list of texts such as "NAME=value", whose names do not begin with ATELIER_',
          reloadable: true,
        }),
      packages: z
        .string()
        .regex(/^\/[^\p{Cc}:]*$/u)
        .optional()
        .register(KEY_FACTS, {
          description:
            "A folder with packages for a user's default Python and R: a virtual environment, with an R library for each version, such as R/4.2. The folders of all tables that apply to a user add up.",
          otherwise: 'none',
          example: '/srv/packages/stat201',
          right: 'an absolute path without a colon',
          reloadable: true,
        }),
      jobs: z.int().min(0).max(1_000_000).optional().register(KEY_FACTS, {
        description:
          'How many jobs a user may run at a time, on all nodes together. Further jobs wait. 0 allows no jobs.',
        otherwise: NO_LIMIT,
        example: 10,
        reloadable: true,
      }),
      jobs_waiting: z.int().min(0).max(1_000_000).optional().register(KEY_FACTS, {
        description:
          'How many jobs of a user may wait. Atelier refuses further jobs. Without a limit for running jobs, this limits all jobs that have not ended.',
        otherwise: "the value of the user's other tables, else 2000",
        example: 100,
        reloadable: true,
      }),
      schedules: z.int().min(0).max(1_000_000).optional().register(KEY_FACTS, {
        description: 'How many schedules a user may have, including paused ones.',
        otherwise: "the value of the user's other tables, else 100",
        example: 20,
        reloadable: true,
      }),
      publish: z.enum(['nothing', 'documents', 'all']).optional().register(KEY_FACTS, {
        description:
          'What a user may publish. documents: no apps. Existing publications stay, and administrators can close them.',
        otherwise: "the value of the user's other tables, else all",
        example: 'documents',
        reloadable: true,
      }),
      published_mib: z.int().min(1).max(1_000_000).optional().register(KEY_FACTS, {
        description:
          "How much all versions of a user's publications may take. They are in the database and its backups.",
        unit: 'MiB',
        otherwise: "the value of the user's other tables, else 1024",
        example: 200,
        reloadable: true,
      }),
      cpus: z.number().min(0.01).max(10_000).optional().register(KEY_FACTS, {
        description:
          'How many processors a session may use. This value also caps resource profiles that allow more, and applies to sessions without a profile.',
        least: 0.1,
        otherwise: NO_LIMIT,
        example: 4,
        reloadable: true,
      }),
      memory_mib: z.int().min(64).max(1_000_000_000).optional().register(KEY_FACTS, {
        description:
          'How much memory a session may use. This value also caps resource profiles that allow more, and applies to sessions without a profile.',
        unit: 'MiB',
        least: 256,
        otherwise:
          "the value of the user's other tables. Without one, work on a server with several users gets about a quarter of its memory, unless it asks for more",
        example: 8192,
        reloadable: true,
      }),
      processes: z.int().min(16).max(4_194_304).optional().register(KEY_FACTS, {
        description:
          'How many processes and threads a session may have. An IDE alone has a few dozen. If Atelier cannot use cgroups, all processes of the account count.',
        least: 64,
        otherwise: NO_LIMIT,
        example: 1024,
        reloadable: true,
      }),
      disk_mib: z.int().min(0).max(1_000_000_000).optional().register(KEY_FACTS, {
        description:
          "How much a user may store on the file system of the home directory. Atelier sets the kernel's quota, so that file system needs quotas. 0 lifts the quota.",
        unit: 'MiB',
        otherwise: "the value of the user's other tables, else Atelier leaves the quota as it is",
        example: 5120,
        reloadable: true,
      }),
      open_files: z.int().min(64).max(1_000_000_000).optional().register(KEY_FACTS, {
        description: 'How many files each process of a session may have open.',
        least: 256,
        otherwise: NO_LIMIT,
        example: 8192,
        reloadable: true,
      }),
      nice: z.int().min(0).max(19).optional().register(KEY_FACTS, {
        description:
          "The nice value of a session's processes: the higher it is, the lower is their priority. See nice(1).",
        otherwise: NO_LIMIT,
        example: 5,
        reloadable: true,
      }),
      ides: ideList.optional().register(KEY_FACTS, {
        description: 'The IDEs and apps that a user may start.',
        right: 'a list of names of IDEs and apps, such as ["jupyterlab", "vscode"]',
        otherwise: "the value of the user's other tables, else all of them",
        example: ['jupyterlab', 'vscode'],
        reloadable: true,
      }),
      ssh: z.boolean().optional().register(KEY_FACTS, {
        description:
          'Whether a user may connect to own sessions with SSH, and start sessions without an IDE. Switching it off closes open connections.',
        otherwise: "the value of the user's other tables, else true",
        example: false,
        reloadable: true,
      }),
      ssh_forwarding: z.boolean().optional().register(KEY_FACTS, {
        description:
          "Whether a user's SSH connections may forward ports, sockets and agents. Desktop editors need that.",
        otherwise: "the value of the user's other tables, else true",
        example: false,
        reloadable: true,
      }),
      profiles: nameList.optional().register(KEY_FACTS, {
        description: 'The resource profiles that a user may choose. The first one is the default.',
        otherwise: "the value of the user's other tables, else all of them",
        example: ['large'],
        reloadable: true,
      }),
      custom_resources: z.boolean().optional().register(KEY_FACTS, {
        description:
          'Whether a user may choose processors, memory and GPUs freely instead of a resource profile, up to the limits of this table.',
        otherwise:
          "the value of the user's other tables, else true only in Launcher clusters on other hosts, and only where no resource profile applies",
        example: true,
        reloadable: true,
      }),
      gpus: z.int().min(0).max(1024).optional().register(KEY_FACTS, {
        description:
          'How many GPUs a session or job may use. This value also caps resource profiles that have more.',
        otherwise: NO_LIMIT,
        example: 2,
        reloadable: true,
      }),
      total_gpus: z.int().min(0).max(1_000_000).optional().register(KEY_FACTS, {
        description:
          "How many GPUs of Atelier's own servers all sessions and jobs of a user may have together. Further jobs wait.",
        otherwise: NO_LIMIT,
        example: 2,
        reloadable: true,
      }),
      time_limit_seconds: z.int().min(60).max(YEAR_SECONDS).optional().register(KEY_FACTS, {
        description:
          'How long a session or job may run in a Launcher cluster on other hosts, such as Slurm. Users can choose less.',
        unit: 'seconds',
        least: 300,
        otherwise: "the value of the user's other tables, else the cluster's own limit",
        example: 86_400,
        reloadable: true,
      }),
      clusters: clusterList.optional().register(KEY_FACTS, {
        description: 'The Launcher clusters that a user may use. The first one is the default.',
        otherwise: "the value of the user's other tables, else all of them",
        example: ['Local', 'Slurm'],
        right: 'a list of names of Launcher clusters, such as ["Local", "Slurm"]',
        reloadable: true,
      }),
      queues: nameList
        .min(1)
        .optional()
        .register(KEY_FACTS, {
          description:
            'The queues that a user may use, for example partitions of Slurm. The first one is the default.',
          otherwise: "the value of the user's other tables, else all of them",
          example: ['interactive', 'gpu'],
          right: 'a list of names of queues, such as ["interactive", "gpu"]',
          reloadable: true,
        }),
      images: nameList.optional().register(KEY_FACTS, {
        description:
          'The container images that a user may choose in a Launcher cluster. An asterisk at the end stands for any text.',
        otherwise: "the value of the user's other tables, else all images that the cluster allows",
        example: ['rocker/*'],
        right: 'a list of images, such as ["rocker/*"]',
        reloadable: true,
      }),
      sbatch_options: optionList.optional().register(KEY_FACTS, {
        description:
          "Further options that the #SBATCH lines of a user's scripts may have on Slurm, such as those of a site's own plugins. Atelier passes them to sbatch without checking their values.",
        otherwise: "the value of the user's other tables, else none",
        example: ['reservation'],
        right: 'a list of long names without dashes in front, such as ["reservation"]',
        reloadable: true,
      }),
      stop_idle_after_seconds: overriding('stop_idle_after_seconds', 300),
      maximum_age_seconds: overriding('maximum_age_seconds', 600),
    }),
  )
  .default({})

function overriding(key: 'stop_idle_after_seconds' | 'maximum_age_seconds', least: number) {
  return z
    .int()
    .min(0)
    .max(YEAR_SECONDS)
    .optional()
    .register(KEY_FACTS, {
      description: `Replaces sessions.${key} for a user, including sessions that already run. 0 means never.`,
      unit: 'seconds',
      least,
      otherwise: `the value of the user's other tables, else sessions.${key}`,
      example: 3600,
      reloadable: true,
    })
}
