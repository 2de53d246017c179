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
