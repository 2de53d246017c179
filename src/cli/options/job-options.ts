import { Option } from 'commander'

/** Returns `--id-only`, for the commands that submit a job. */
export function idOnlyOption(): Option {
  return new Option('--id-only', 'print only the id of the job, for scripts').conflicts([
    'json',
    'follow',
  ])
}

/** Returns `--kernel`, for jobs and schedules. */
export function kernelOption(): Option {
  return new Option(
    '--kernel <name>',
    'the kernel that runs a notebook (default: the one that the notebook names)',
  )
}

/** Returns `--env`, for jobs and schedules. */
export function envOption(): Option {
  return new Option(
    '--env <name[=value]>',
    'an environment variable for the job; without =value, it has the value in this terminal; repeatable. For passwords, see "atelier secret"',
  ).argParser(oneMore)
}

/** Returns `--secret`, for jobs and schedules. */
export function secretOption(): Option {
  return new Option(
    '--secret <name>',
    'a secret that the job needs, also one that applies only on request; repeatable',
  ).argParser(oneMore)
}

function oneMore(text: string, before: readonly string[] = []): readonly string[] {
  return [...before, text]
}
