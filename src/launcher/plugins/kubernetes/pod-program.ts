import type { Account } from '../../../system/accounts/accounts.ts'
import { programText, withValues } from '../../../system/program-text.ts'
import { AGENT_TAG, INSTALLATION, NODE_PROGRAM } from '../../service/job.ts'
import { isWorkbenchJob, type SubmittedJob } from '../../service/plugin-requests.ts'
import { libraryName } from '../kit/images/library-name.ts'
import { isVariableName, startValues } from '../kit/start/start-script.ts'
import { submittedProgram } from '../kit/submitted-program.ts'
import type { JobRecord } from '../kit/job-record.ts'
import type { Choices } from './choices.ts'
import { isHelper } from './labels.ts'
import type { KubernetesConfig, PodSettings } from './plugin-config.ts'
import { createsHome, homeWarning } from './user-mounts.ts'
import type { Group } from './user-groups.ts'

/** What decides which program a pod runs, and which files the program sees. */
export interface ProgramDeps {
  readonly record: Pick<JobRecord, 'id'>
  readonly submitted: SubmittedJob
  readonly account: Account
  readonly groups: readonly Group[]
  readonly choices: Pick<Choices, 'image'>
  readonly settings: PodSettings
  readonly config: Pick<KubernetesConfig, 'programs'>
}

/** The key of the standard input in the job's Secret. */
export const INPUT_KEY = 'stdin'
const INPUT = '/run/atelier-input'

const START_POD = programText(new URL('start-pod.sh', import.meta.url))

/** Returns the command of a job as a part of its container, with the parts of the pod that provide its files. */
export function podProgram(deps: ProgramDeps) {
  const { record, submitted, settings } = deps
  const files = settings.run_as === 'image' ? [] : accountFiles(deps)
  const hasInput = submitted.stdin !== ''
  const items = [{ key: INPUT_KEY, path: 'stdin' }]
  const input = { name: 'input', secret: { secretName: record.id, optional: true, items } }
  const usesEntrypoint = hasEntrypoint(deps)
  return {
    // Without a command, Kubernetes passes the arguments to the entrypoint of the image.
    program: usesEntrypoint ? { args: commandOf(deps) } : { command: commandOf(deps) },
    variables: usesEntrypoint ? ENTRYPOINT_VARIABLES : [],
    annotations: Object.fromEntries(files.map(({ mark, text }) => [mark, text])),
    volumes: [
      ...(bringsPrograms(deps) ? [{ name: 'programs', emptyDir: {} }] : []),
      ...(hasInput ? [input] : []),
      ...(files.length > 0 ? [filesVolume(files)] : []),
    ],
    volumeMounts: [
      ...(bringsPrograms(deps) ? [{ name: 'programs', mountPath: PROGRAMS }] : []),
      // The Secret is deleted when the container starts. Without subPath, the file would go while an entrypoint still runs.
      ...(hasInput ? [{ name: 'input', mountPath: INPUT, subPath: 'stdin', readOnly: true }] : []),
      ...files.map(({ path, name }) => ({
        name: 'account',
        mountPath: path,
        subPath: name,
        readOnly: true,
      })),
    ],
    initContainers: bringsPrograms(deps) ? [programsContainer(deps)] : [],
  }
}

/** The images of the Jupyter Docker Stacks and of Pangeo, whose entrypoints activate conda. */
const ENTRYPOINT_IMAGES = ['*jupyter/*-notebook*', '*pangeo/*-notebook*']
/** Without these, the entrypoint of the Jupyter Docker Stacks prints a warning and the whole command into each job's output. */
const ENTRYPOINT_VARIABLES = ['TINI_SUBREAPER', 'JUPYTER_DOCKER_STACKS_QUIET'].map((name) => ({
  name,
  value: '1',
}))

/** Returns whether the image's entrypoint runs its arguments. Kubernetes cannot tell, and many start a server instead. */
function hasEntrypoint({ settings, choices }: ProgramDeps): boolean {
  return (settings.entrypoint_images ?? ENTRYPOINT_IMAGES).some((pattern) => {
    const texts = pattern.split('*').map((text) => RegExp.escape(text))
    return new RegExp(`^${texts.join('.*')}$`).test(choices.image)
  })
}

function commandOf(deps: ProgramDeps): readonly string[] {
  const { submitted } = deps
  const { exe, args } = submittedProgram(submitted)
  const inserted = isSession(submitted) ? [exe, ...args].map(placesOf(deps)) : [exe, ...args]
  return ['/bin/sh', '-c', startScript(deps), 'job', ...inserted].map(dollars)
}

/** What to do about a home that its user cannot write, on a shared volume and on the user's own one. */
const SHARED_ADVICE =
  'Ask an administrator to make you its owner. On a file server with root squash, Atelier cannot do that.'
const VOLUME_ADVICE =
  'Beside another writable claim, Atelier needs root to give you your volume. Ask an administrator to set spec.securityContext.fsGroup in the patch of the pods.'

/** Returns the script that starts the program in its arguments. It has the names of variables, but not their values. */
function startScript(deps: ProgramDeps): string {
  const { submitted, account, settings, choices } = deps
  // A home that the settings make read-only has its warning.
  const mustWrite =
    isSession(submitted) && !isHelper(submitted) && homeWarning(settings, account) === undefined
  const names = submitted.environment.map(({ name }) => name)
  const runsUserCode = (isSession(submitted) && !isHelper(submitted)) || isWorkbenchJob(submitted)
  return withValues(START_POD, {
    GIVEN_DIRECTORY: submitted.workingDirectory || account.home,
    GIVEN_IMAGE: choices.image,
    GIVEN_LIBRARIES: runsUserCode ? libraryName(choices.image) : '',
    GIVEN_HOOKS: hasEntrypoint(deps) ? '' : 'hooks',
    GIVEN_NODE: isSession(submitted) ? placesOf(deps)(NODE_PROGRAM) : '',
    GIVEN_NEW_HOME: createsHome(settings, account) ? account.home : '',
    GIVEN_WRITABLE: mustWrite ? account.home : '',
    GIVEN_ADVICE: settings.home_volume ? VOLUME_ADVICE : SHARED_ADVICE,
    GIVEN_INPUT: submitted.stdin === '' ? '' : INPUT,
    GIVEN_VARIABLES: names.filter(isVariableName).join(' '),
    ...startValues({ keepsPath: true }),
  })
}

/** Returns whether a job runs the session agent. */
export function isSession({ tags }: Pick<SubmittedJob, 'tags'>): boolean {
  return tags.includes(AGENT_TAG)
}

/** Where an init container puts the programs for sessions. */
const PROGRAMS = '/run/atelier'

function bringsPrograms({ submitted, config }: ProgramDeps): boolean {
  return isSession(submitted) && config.programs.image !== undefined
}

/** Returns a function that replaces the places of Node and Atelier in the command of a session. */
function placesOf(deps: ProgramDeps): (word: string) => string {
  const { node, directory } = deps.config.programs
  const places = bringsPrograms(deps)
    ? { node: `${PROGRAMS}/node`, directory: PROGRAMS }
    : { node, directory }
  return (word) => {
    if (word === NODE_PROGRAM) return places.node
    if (!word.startsWith(INSTALLATION)) return word
    return `${places.directory}${word.slice(INSTALLATION.length)}`
  }
}

/** Returns the init container that copies Node and Atelier, without its pages, into the pod. */
function programsContainer({ config: { programs } }: ProgramDeps) {
  const script = [
    'cp "$1" "$3/node" && mkdir -p "$3/dist" && cp -r "$2/dist/src" "$3/dist/" && cp "$2/package.json" "$3/"',
    'cp -r "$2/dist/runtime" "$3/dist/"',
    // The Node of Atelier's image loads this library from its own folder.
    'library=$(dirname "$1")/libatomic.so.1 && { [ ! -e "$library" ] || cp "$library" "$3/"; }',
  ].join(' && ')
  return {
    name: 'programs',
    image: programs.image,
    command: ['/bin/sh', '-c', dollars(script), 'sh', programs.node, programs.directory, PROGRAMS],
    volumeMounts: [{ name: 'programs', mountPath: PROGRAMS }],
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
  }
}

/** Escapes dollar signs, because Kubernetes replaces `$(NAME)` in commands. */
export function dollars(word: string): string {
  return word.replaceAll('$', () => '$$')
}

interface AccountFile {
  readonly name: string
  readonly path: string
  readonly mark: string
  readonly text: string
}

/** Returns the files by which programs in the container know the names of the account and its groups. */
function accountFiles(deps: ProgramDeps): readonly AccountFile[] {
  const { account, groups } = deps
  const { name, uid, gid, home } = account
  const passwd = [
    'root:x:0:0:root:/root:/bin/sh',
    // sshd refuses an account whose shell the image lacks. SHELL has the user's own.
    `${name}:x:${uid}:${gid}::${home}:/bin/sh`,
    // The entrypoint of the Jupyter Docker Stacks exits if their own account is missing.
    ...(hasEntrypoint(deps) ? ['jovyan:x:1000:100::/home/jovyan:/bin/bash'] : []),
    'nobody:x:65534:65534:nobody:/nonexistent:/usr/sbin/nologin',
  ]
  const own = groups.filter((group) => group.gid !== 0)
  const group = [
    'root:x:0:',
    ...own.map((each) => `${each.name}:x:${each.gid}:`),
    'nogroup:x:65534:',
  ]
  return [
    { name: 'passwd', path: '/etc/passwd', mark: 'atelier/passwd', text: `${passwd.join('\n')}\n` },
    { name: 'group', path: '/etc/group', mark: 'atelier/group', text: `${group.join('\n')}\n` },
  ]
}

function filesVolume(files: readonly AccountFile[]) {
  const items = files.map(({ name, mark }) => ({
    path: name,
    fieldRef: { fieldPath: `metadata.annotations['${mark}']` },
  }))
  return { name: 'account', downwardAPI: { items } }
}
