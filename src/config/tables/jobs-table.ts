import { z } from 'zod'
import { jobCommandsTable } from './job-commands-table.ts'
import { KEY_FACTS, optionalPath } from '../key-facts.ts'

const DECADE_DAYS = 3650

/** A number of days after the end of a job; a reload applies it. */
const days = (standard: number, least: number, description: string) =>
  z
    .int()
    .min(1)
    .max(DECADE_DAYS)
    .default(standard)
    .register(KEY_FACTS, { description, unit: 'days', least, reloadable: true })

/** The keys of `[jobs]` that decide where and how long job output is kept. */
const outputKeys = {
  directory: optionalPath({
    description: "The directory for job output. Only the node's account may have access to it.",
    otherwise: 'the folder job-output in data.directory',
    example: '/srv/atelier/job-output',
  }),
  shared: z.boolean().default(false).register(KEY_FACTS, {
    description:
      "Whether all nodes share jobs.directory, for example on a network file system. If so, every node can show the output of any job, even while the job's own node is offline.",
  }),
  output_days: days(
    30,
    1,
    "How long a job's output and resource usage are kept after it ends. The job itself stays in the list.",
  ),
  history_days: days(365, 7, 'How long a job stays in the list after it ends.'),
  output_limit_mib: z.int().min(1).max(1_000_000).default(1024).register(KEY_FACTS, {
    description:
      'How much output is kept for one job. Beyond this limit, Atelier keeps only the end of the output, and the job keeps running.',
    unit: 'MiB',
    least: 10,
    reloadable: true,
  }),
  user_output_limit_mib: z.int().min(1).max(100_000_000).optional().register(KEY_FACTS, {
    description:
      'How much output is kept for all jobs of one user. Beyond this limit, Atelier keeps only the beginning and the end of each output.',
    otherwise: 'four times jobs.output_limit_mib',
    example: 10_240,
    unit: 'MiB',
    least: 10,
    reloadable: true,
  }),
} as const

/** `jobs.shortest_interval_seconds` */
const shortestInterval = z.int().min(1).max(86_400).default(60).register(KEY_FACTS, {
  description:
    'The shortest time allowed between two runs of a schedule. Atelier checks it when a user creates a schedule or changes its times.',
  unit: 'seconds',
  least: 10,
  reloadable: true,
})

// As the URL class writes hosts, with or without a port.
const HOST = /^(\[[0-9a-f:.]+\]|[^\s/@:?#[\]]+)(:\d{1,5})?$/i

const webhookHosts = z
  .array(z.string().regex(HOST))
  .default([])
  .register(KEY_FACTS, {
    description:
      'Hosts, with or without a port, that webhooks may reach at private addresses or over plain HTTP. All other hosts need HTTPS and a public address. Every user who may submit jobs can make Atelier send requests to the hosts listed here.',
    otherwise: 'none',
    example: ['hooks.internal.example.org'],
    right: 'a list of hosts, such as ["hooks.internal.example.org", "10.1.2.3:8080"]',
    reloadable: true,
  })

/** The keys of `[jobs]` for schedules and webhooks. */
const scheduleKeys = {
  shortest_interval_seconds: shortestInterval,
  webhook_hosts: webhookHosts,
}

const sessionReserve = z.int().min(0).max(90).default(20).register(KEY_FACTS, {
  description:
    "The percentage of a server's memory for users that jobs leave to sessions. If sessions use more than half of it, jobs leave them their use and half of this share. Use 0 if your servers run only jobs.",
  reloadable: true,
})

/** `[jobs]`: Workbench jobs and their schedules. */
export const jobsTable = z
  .strictObject({
    ...outputKeys,
    ...scheduleKeys,
    session_reserve_percent: sessionReserve,
    commands: jobCommandsTable,
  })
  .prefault({})
