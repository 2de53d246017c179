import { z } from 'zod'
import { launcherClustersTable } from './launcher-clusters-table.ts'
import { SERVICE_NAME } from '../../system/pam/service-files.ts'
import { accountName, KEY_FACTS, optionalPath } from '../key-facts.ts'

const octalMask = z.string().regex(/^0?[0-7]{3}$/)

/** `[launcher]`: the service that starts jobs. */
export const launcherTable = z
  .strictObject({
    user: z.string().min(1).optional().register(KEY_FACTS, {
      description: 'The account that sessions run as. Only root can run them as another account.',
      otherwise:
        'the account that starts Atelier; for root, the account that called sudo, or atelier-user',
      example: 'alice',
    }),
    minimum_uid: z.int().min(1).max(4_294_967_294).default(1000).register(KEY_FACTS, {
      description:
        'The smallest uid that may have sessions, if every user has their own account. Smaller uids belong to system accounts.',
    }),
    key_file: optionalPath({
      description:
        'The file with the key that nodes send to the Launcher with each request. The Launcher creates it, readable by root and the group of node.user.',
      otherwise: 'launcher/launcher.key in data.directory',
      example: '/etc/atelier/launcher.key',
    }),
    pam_service: z.string().regex(SERVICE_NAME).default('atelier').register(KEY_FACTS, {
      description:
        'The PAM service, a file in /etc/pam.d, that checks passwords and opens sessions. As root, run "atelier pam install" to create the default one.',
      right: 'the name of a file in /etc/pam.d, but not su, sudo, runuser or other',
    }),
    pam_sessions: z.boolean().default(true).register(KEY_FACTS, {
      description:
        "Whether each session opens a PAM session for its account, which applies the account's limits, creates a missing home directory and so on. Only a Launcher that runs as root can do so.",
    }),
    account_program: optionalPath({
      description:
        'A program that the Launcher runs as root to create the account of a user who signs in for the first time at an identity provider or a proxy. It gets the name as its argument and the claims as JSON on standard input. It runs on one node only, so in a cluster it must create the account for all nodes.',
      otherwise: 'no program',
      example: '/etc/atelier/create-account',
      reloadable: true,
    }),
    home_marker: optionalPath({
      description:
        'A file that exists only while the home directories are mounted. While it is missing, no session starts. Create it on the shared file system.',
      otherwise: 'none: Atelier does not check',
      example: '/home/.atelier-homes',
    }),
    umask: octalMask.optional().register(KEY_FACTS, {
      description:
        'The umask of all sessions and jobs, in octal, whatever their login has. It does not apply on Kubernetes.',
      otherwise: "the stricter of 0022 and the umask of the user's login",
      example: '0027',
      right: 'three octal digits, such as "027"',
    }),
    private_ports: z.enum(['none', 'apps', 'all']).optional().register(KEY_FACTS, {
      description:
        "Which TCP ports of this server are closed to other accounts, which needs root and nftables. apps: $ATELIER_PORT of the site's apps. all: also every port of an account with a session or job, and nothing starts without this protection.",
      otherwise: '"all" if each user has their own account, else "apps"',
      example: 'all',
      reloadable: true,
    }),
    trusted_accounts: z.array(accountName).default([]).register(KEY_FACTS, {
      description:
        "The accounts of services on this server that may connect to private ports. Root, the node's account and the accounts in slurm.conf always may.",
      right: 'a list of accounts, such as ["prometheus"]',
      reloadable: true,
    }),
    assign_gpus: z.boolean().default(false).register(KEY_FACTS, {
      description:
        'Whether sessions and jobs on this server get only the NVIDIA GPUs that they ask for, and the kernel denies the others. This needs root and nvidia-smi. Otherwise all of them share all GPUs.',
    }),
    default_cluster: z.string().min(1).optional().register(KEY_FACTS, {
      description:
        'The Launcher cluster of sessions and jobs that name none. If it runs them on other hosts, no new session starts on this server, and jobs only if you also configure launcher.clusters.Local.',
      otherwise:
        'the cluster named Local, else the first one of type "local" or "plugin", else this server',
      example: 'Slurm',
    }),
    clusters: launcherClustersTable,
  })
  .refine(
    ({ default_cluster: name, clusters }) => name === undefined || Object.hasOwn(clusters, name),
    {
      path: ['default_cluster'],
      error: 'must be the name of a table in launcher.clusters',
      when: ({ issues }) => issues.length === 0,
    },
  )
  .prefault({})
