import type { Account } from '../../../system/accounts.ts'
import { AGENT_TAG, INSTALLATION, NODE_PROGRAM } from '../../service/job.ts'
import type { SubmittedJob } from '../../service/plugin-requests.ts'
import { submittedProgram } from '../kit/submitted-program.ts'
import type { JobRecord } from '../kit/job-record.ts'
import type { KubernetesConfig, Mount, PodSettings } from './plugin-config.ts'
import type { Group } from './user-groups.ts'

/** What decides which program a pod runs, and which files the program sees. */
export interface ProgramParts {
  readonly record: Pick<JobRecord, 'id'>
  readonly submitted: SubmittedJob
  readonly account: Account
  readonly groups: readonly Group[]
  readonly settings: PodSettings
  readonly config: Pick<KubernetesConfig, 'programs'>
}

/** The key of the standard input in the job's Secret. */
export const INPUT_KEY = 'stdin'
const INPUT = '/run/atelier-input'

/** Returns the command of a job as a part of its container, with the parts of the pod that provide its files. */
export function podProgram(parts: ProgramParts) {
  const { record, submitted, settings } = parts
  const { mounts, home } = mountsOf(parts)
  const files = settings.run_as === 'image' ? [] : accountFiles(parts)
  const hasInput = submitted.stdin !== ''
  const items = [{ key: INPUT_KEY, path: 'stdin' }]
  const input = { name: 'input', secret: { secretName: record.id, optional: true, items } }
  return {
    command: commandOf(parts),
    annotations: Object.fromEntries(files.map(({ mark, text }) => [mark, text])),
    volumes: [
      ...mounts.map(({ volume }) => volume),
      ...(bringsPrograms(parts) ? [{ name: 'programs', emptyDir: {} }] : []),
      ...(hasInput ? [input] : []),
      ...(files.length > 0 ? [filesVolume(files)] : []),
    ],
    volumeMounts: [
      ...mounts.map(({ place }) => place),
      ...(bringsPrograms(parts) ? [{ name: 'programs', mountPath: PROGRAMS }] : []),
      ...(hasInput ? [{ name: 'input', mountPath: INPUT, readOnly: true }] : []),
      ...files.map(({ path, name }) => ({
        name: 'account',
        mountPath: path,
        subPath: name,
        readOnly: true,
      })),
    ],
    initContainers: [
      ...(home === undefined ? [] : [homeContainer(parts, home)]),
      ...(bringsPrograms(parts) ? [programsContainer(parts)] : []),
    ],
  }
}

function commandOf(parts: ProgramParts): readonly string[] {
  const { submitted } = parts
  const { exe, args } = submittedProgram(submitted)
  const inserted = isSession(submitted) ? [exe, ...args].map(placesOf(parts)) : [exe, ...args]
  const words = inserted.map(dollars)
  if (submitted.stdin === '') return words
  return ['/bin/sh', '-c', `exec "$$@" < ${INPUT}/stdin`, 'sh', ...words]
}

function isSession({ tags }: Pick<SubmittedJob, 'tags'>): boolean {
  return tags.includes(AGENT_TAG)
}

/** Where an init container puts the programs for sessions. */
const PROGRAMS = '/run/atelier'

function bringsPrograms({ submitted, config }: ProgramParts): boolean {
  return isSession(submitted) && config.programs.image !== undefined
}

/** Returns a function that replaces the places of Node and Atelier in the command of a session. */
function placesOf(parts: ProgramParts): (word: string) => string {
  const { node, directory } = parts.config.programs
  const places = bringsPrograms(parts)
    ? { node: `${PROGRAMS}/node`, directory: PROGRAMS }
    : { node, directory }
  return (word) => {
    if (word === NODE_PROGRAM) return places.node
    if (!word.startsWith(INSTALLATION)) return word
    return `${places.directory}${word.slice(INSTALLATION.length)}`
  }
}

/** Returns the init container that copies Node and Atelier, without its pages, into the pod. */
function programsContainer({ config: { programs } }: ProgramParts) {
  const script =
    'cp "$1" "$3/node" && mkdir -p "$3/dist" && cp -r "$2/dist/src" "$3/dist/" && cp "$2/package.json" "$3/"'
  return {
    name: 'programs',
    image: programs.image,
    command: ['/bin/sh', '-c', dollars(script), 'sh', programs.node, programs.directory, PROGRAMS],
    volumeMounts: [{ name: 'programs', mountPath: PROGRAMS }],
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
  }
}

/**
 * Returns the init container that creates the home directory of a user who has none. Only root can do this, because the
 * directory above it is root's.
 */
function homeContainer({ account, config: { programs } }: ProgramParts, place: object) {
  const script =
    '[ -d "$1" ] || mkdir -p -m 700 "$1"; [ "$(stat -c %u "$1")" != 0 ] || { chmod 700 "$1" && chown "$2" "$1"; }'
  return {
    name: 'home',
    image: programs.image,
    command: [
      '/bin/sh',
      '-c',
      dollars(script),
      'sh',
      account.home,
      `${account.uid}:${account.gid}`,
    ],
    volumeMounts: [place],
    securityContext: {
      runAsNonRoot: false,
      runAsUser: 0,
      runAsGroup: 0,
      allowPrivilegeEscalation: false,
      capabilities: { drop: ['ALL'], add: ['CHOWN', 'DAC_OVERRIDE', 'FOWNER'] },
    },
  }
}

/** Escapes dollar signs, because Kubernetes replaces `$(NAME)` in commands. */
function dollars(word: string): string {
  return word.replaceAll('$', () => '$$')
}

interface Place {
  readonly volume: object
  readonly place: object
}

/**
 * Returns the volumes and their places, and the place of the home directory if it may have to be created. Without a mount
 * for it, the home directory is new and empty.
 */
function mountsOf(parts: ProgramParts): { mounts: readonly Place[]; home: object | undefined } {
  const { name, home } = parts.account
  const inserted = (text: string) => text.replaceAll('{user}', () => name)
  const configured = parts.settings.mounts ?? []
  const hasHome = configured.some(({ path }) => isWithin(home, inserted(path)))
  const { mount } = parts.config.programs
  const all: readonly Partial<Mount>[] = [
    ...(hasHome ? [] : [{ path: home, empty: true as const }]),
    ...configured,
    ...(mount !== undefined && isSession(parts.submitted) ? [mount] : []),
  ]
  const mounts = all.map(({ path = '', claim, nfs, host_path, sub_path, read_only }, index) => {
    const [server = '', ...directory] = inserted(nfs ?? '').split(':')
    return {
      volume: {
        name: `mount-${index}`,
        ...(claim !== undefined && { persistentVolumeClaim: { claimName: inserted(claim) } }),
        ...(nfs !== undefined && { nfs: { server, path: directory.join(':') } }),
        ...(host_path !== undefined && { hostPath: { path: inserted(host_path) } }),
        ...((claim ?? nfs ?? host_path) === undefined && { emptyDir: {} }),
      },
      place: {
        name: `mount-${index}`,
        mountPath: inserted(path),
        ...(sub_path !== undefined && { subPath: inserted(sub_path) }),
        ...(read_only && { readOnly: true }),
      },
    }
  })
  const making = all.findIndex(
    ({ path = '', create_home }) => create_home === true && isWithin(home, inserted(path)),
  )
  return { mounts, home: mounts[making]?.place }
}

function isWithin(path: string, directory: string): boolean {
  return path === directory || path.startsWith(`${directory.replace(/\/$/, '')}/`)
}

interface AccountFile {
  readonly name: string
  readonly path: string
  readonly mark: string
  readonly text: string
}

/** Returns the files by which programs in the container know the names of the account and its groups. */
function accountFiles({ account, groups }: ProgramParts): readonly AccountFile[] {
  const { name, uid, gid, home, shell } = account
  const passwd = [
    'root:x:0:0:root:/root:/bin/sh',
    `${name}:x:${uid}:${gid}::${home}:${shell}`,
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
