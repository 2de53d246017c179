/**
 * What Atelier does with an option of sbatch:
 * - `choice`: it becomes a choice that the dialog also has, such as the partition.
 * - `amount`: it counts towards processors, memory or GPUs, and goes to sbatch.
 * - `own`: Atelier carries it out itself, because sbatch only sees Atelier's start script.
 * - `free`: it goes to sbatch, because no limit depends on it.
 * - `restricted`: it goes to sbatch if an administrator allows it.
 * - `ignored` and `refused`: the user gets the reason.
 */
export type Treatment = 'choice' | 'amount' | 'own' | 'free' | 'restricted' | 'ignored' | 'refused'

export interface SbatchOption {
  readonly name: string
  readonly letter: string | undefined
  readonly value: 'none' | 'required' | 'optional'
  readonly treatment: Treatment
  readonly reason: string | undefined
}

/**
 * The options of Slurm 22.05 to 24.11. `x/name` has a letter, `name=` needs a value, and `name?` may have one. Newer options
 * are restricted like all unknown ones. In this list they would make abbreviations such as `--cons` ambiguous for all sites.
 */
const GROUPS: readonly (readonly [Treatment, string, string?])[] = [
  ['choice', 'A/account= C/constraint= p/partition= q/qos= t/time='],
  [
    'amount',
    `N/nodes= w/nodelist= n/ntasks= ntasks-per-node= tasks-per-node= c/cpus-per-task= cpus-per-gpu= mincpus=
     mem= mem-per-cpu= mem-per-gpu= gres= G/gpus= gpus-per-node= gpus-per-task= gpus-per-socket= exclusive?
     ntasks-per-core= ntasks-per-socket= ntasks-per-gpu= sockets-per-node= cores-per-socket= B/extra-node-info=
     S/core-spec= thread-spec= tres-per-task=`,
  ],
  [
    'own',
    'J/job-name= D/chdir= o/output= e/error= i/input= open-mode= export= get-user-env? ignore-pbs a/array=',
  ],
  [
    'free',
    `acctg-freq= batch= b/begin= contiguous deadline= d/dependency= m/distribution= x/exclude= gpu-bind= gres-flags=
     hint= H/hold kill-on-invalid-dep= L/licenses= mail-type= mail-user= mem-bind= nice? k/no-kill? oom-kill-step?
     O/overcommit s/oversubscribe profile= signal= spread-job switches= threads-per-core= time-min= tmp= tres-bind=
     use-min-nodes requeue no-requeue wait-all-nodes= wckey=`,
  ],
  [
    'restricted',
    `bb= bbf= container= container-id= cpu-freq= delay-boot= extra= gpu-freq= mcs-label= network= power= prefer=
     priority= reboot reservation= resv-ports? segment= stepmgr`,
  ],
  ['ignored', 'comment=', 'Atelier uses the comment to find its jobs.'],
  ['ignored', 'propagate?', 'The job gets the ulimits of its compute node.'],
  ['ignored', 'parsable Q/quiet v/verbose W/wait', 'It only changes how sbatch itself behaves.'],
  ['refused', 'M/clusters= cluster= cluster-constraint=', 'Choose the cluster in Atelier instead.'],
  ['refused', 'F/nodefile=', 'Name the nodes with --nodelist instead.'],
  ['refused', 'export-file=', 'Use --export, or the environment of the job.'],
  ['refused', 'uid= gid=', 'A job always runs as its owner.'],
  ['refused', 'wrap= test-only h/help usage V/version', 'With it, sbatch does not run the script.'],
]

/** The reason for `#SBATCH hetjob`. */
export const NO_HETJOBS =
  'Atelier does not run heterogeneous jobs. Submit this script with sbatch in a terminal.'

/** The reason for `--requeue=expedite` of newer versions of Slurm. */
export const NO_EXPEDITED_REQUEUE =
  'Atelier does not run expedited requeues. Use --requeue, or submit this script with sbatch in a terminal.'

const OPTIONS: readonly SbatchOption[] = GROUPS.flatMap(([treatment, names, reason]) =>
  names.split(/\s+/).map((entry) => {
    const [, letter, name = '', mark] = /^(?:(\w)\/)?([\w-]+)([=?])?$/.exec(entry) ?? []
    const value = mark === undefined ? 'none' : mark === '=' ? 'required' : 'optional'
    return { name, letter, value, treatment, reason }
  }),
)

/** Returns the options that a long name can mean. As in sbatch, a whole name wins over the names that begin with it. */
export function optionsNamed(name: string): readonly SbatchOption[] {
  const whole = OPTIONS.filter((option) => option.name === name)
  return whole.length > 0 ? whole : OPTIONS.filter((option) => option.name.startsWith(name))
}

export function optionWithLetter(letter: string): SbatchOption | undefined {
  return OPTIONS.find((option) => option.letter === letter)
}
