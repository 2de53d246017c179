import { programText } from '../../../system/program-text.ts'
import { AGENT_TAG, INSTALLATION, NODE_PROGRAM } from '../../service/job.ts'
import { invalidRequest } from '../../service/plugin-error.ts'
import { isWorkbenchJob, type SubmittedJob } from '../../service/plugin-requests.ts'
import { libraryName } from '../kit/images/library-name.ts'
import { exeOrCommand } from '../kit/submitted-program.ts'
import { imagePath } from './images.ts'

const ENTER_CONTAINER = programText(new URL('scripts/enter-container.sh', import.meta.url))
const START_IN_CONTAINER = programText(new URL('scripts/start-in-container.sh', import.meta.url))

/** How the compute nodes of a site are set up. */
export interface Site {
  /** The queue of jobs that name none; undefined for Slurm's default. */
  readonly defaultQueue: string | undefined
  /** Whether the site wants memory as `--mem-per-cpu`. */
  readonly isMemoryPerCpu: boolean
  /** The modules that every job loads. */
  readonly modules: readonly string[]
  /** The name or the path of the conda environment that every job activates. */
  readonly condaEnvironment: string | undefined
  /** The directory with the images that jobs may use; undefined if they cannot run in containers. */
  readonly imageDirectory: string | undefined
  /** Apptainer, or Singularity with the same arguments. */
  readonly containerProgram: string
  /** More paths that containers see. */
  readonly containerBinds: readonly string[]
  /** Where Atelier installs IDEs. Containers see this directory if their node has it. */
  readonly idesDirectory?: string | undefined
  /** The program Node and the installation of Atelier on compute nodes. */
  readonly nodeProgram: string
  readonly installation: string
}

/**
 * Returns the words that run the program of a job, in its container if it has one. Throws a PluginError if there is no program
 * or no such image.
 */
export function programOf(
  job: Pick<SubmittedJob, 'exe' | 'command' | 'args' | 'container' | 'tags' | 'environment'>,
  site: Site,
  { home, needsGpus }: { readonly home: string; readonly needsGpus: boolean },
): string[] {
  const { exe, command, args, container, tags } = job
  const image = container?.image
  const hasProgram = exe !== '' || command !== ''
  if (!hasProgram && !image) throw invalidRequest('The job has neither an exe nor a command.')
  const program = exeOrCommand(job)
  const plain = [program.exe, ...program.args]
  const isAgent = tags.includes(AGENT_TAG)
  const words = isAgent ? plain.map((word) => placed(word, site)) : plain
  if (!image) return words
  const ours = isAgent
    ? [site.nodeProgram, site.installation].map((path) => `${path}:${path}:ro`)
    : []
  const names = hasProgram ? ownVariables(job).join(' ') : ''
  const libraries = hasProgram && (isAgent || isWorkbenchJob(job)) ? libraryName(image) : ''
  return [
    '/bin/sh',
    '-c',
    ENTER_CONTAINER,
    'sh',
    site.containerProgram,
    hasProgram ? 'exec' : 'run',
    site.idesDirectory ?? '',
    names,
    libraries,
    ...(needsGpus ? ['--nv'] : []),
    ...[home, ...ours, ...site.containerBinds].flatMap((path) => ['--bind', path]),
    imagePath(image, site),
    ...(names || libraries ? ['/bin/sh', '-c', START_IN_CONTAINER, 'sh', names, libraries] : []),
    ...(hasProgram ? words : args),
  ]
}

/** Returns the names of a job's variables that an image could also set. */
function ownVariables({ environment }: Pick<SubmittedJob, 'environment'>): readonly string[] {
  return environment
    .map(({ name }) => name)
    .filter((name) => /^(?!ATELIER_)[A-Za-z_]\w*$/.test(name))
}

function placed(word: string, { nodeProgram, installation }: Site): string {
  if (word === NODE_PROGRAM) return nodeProgram
  return word.startsWith(`${INSTALLATION}/`) ? installation + word.slice(INSTALLATION.length) : word
}
