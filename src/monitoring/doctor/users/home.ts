import { nanoid } from 'nanoid'
import { failed, ok, warning, type Check } from '../check.ts'
import { accountLookedAt } from './checked-account.ts'
import { mountRisk, findRemoteMount } from './home-mount.ts'
import { requireLocalHomes } from './local-homes.ts'
import { runScript } from './run-script.ts'
import { programText } from '../../../system/program-text.ts'

const FILES = 50
/** An IDE writes hundreds of small files when it starts, so this matters. */
const SLOW_MS = 20

const TRY_HOME = programText(new URL('try-home.sh', import.meta.url))

/** The problem and its fix for each word that the script prints. NAME and HOME stand for the account's values. */
const TROUBLES: Readonly<Record<string, readonly [says: string, mend: string]>> = {
  silent: [
    'The home directory HOME of NAME does not respond.',
    'Check its file server, and mount it again: findmnt --target HOME; umount --lazy MOUNT; mount MOUNT',
  ],
  missing: [
    'The home directory HOME of NAME does not exist.',
    'Mount the home directories on this server, or create it: mkhomedir_helper NAME 077',
  ],
  'no-folder': [
    'The home directory HOME of NAME is not a folder.',
    'Set another one with: usermod --home FOLDER NAME',
  ],
  strange: [
    'The home directory HOME of NAME belongs to another account, so sessions cannot start.',
    'Change the owner: chown NAME: HOME. If other servers show another owner, the uids differ between servers.',
  ],
  closed: [
    'NAME cannot write to its home directory HOME.',
    'Check its mode and whether it is mounted read-only: ls -ld HOME; findmnt --target HOME',
  ],
  full: [
    'NAME cannot create files in HOME, because the disk or quota is full.',
    'Free some space: df --human-readable HOME; quota --user NAME',
  ],
  'no-locks': [
    'O_EXCL does not work in HOME, so programs cannot lock their files.',
    'Mount the home directories with NFS version 4, or another file system that supports O_EXCL.',
  ],
  'no-server-locks': [
    "The file server of HOME grants no locks, which IPython's history and Jupyter's list of trusted notebooks need.",
    'Mount the home directories with NFS version 4, or start rpc.statd on both servers.',
  ],
  'no-rename': [
    'Files in HOME cannot be renamed.',
    'Mount the home directories with NFS version 4.',
  ],
}

/** Creates, locks and renames files in a new folder of the home directory, as its owner. Removes the folder afterwards. */
export const home: Check = {
  name: 'home',
  area: 'users',
  looksAt: 'the owner, locks and speed of the home directory',
  dependsOn: ['home-marker'],
  async run(context) {
    requireLocalHomes(context.config)
    const account = await accountLookedAt(context)
    const folder = `.atelier-doctor-${nanoid()}`
    const args = [account.home, folder, String(FILES)]
    const printed = await runScript(account, TRY_HOME, args, context.account).catch(() => 'silent')
    const trouble = TROUBLES[printed]
    const reported = (text: string) =>
      text.replaceAll('NAME', account.name).replaceAll('HOME', account.home)
    if (trouble !== undefined) return failed(reported(trouble[0]), reported(trouble[1]))
    const [ms, programs, real = account.home] = printed.split('\n')
    const each = Number(ms) / FILES
    const mount = findRemoteMount(real)
    const place = mount ? `${account.home} on ${mount.source} (${mount.type})` : account.home
    const risk = mount && mountRisk(mount, { isCluster: context.config.cluster.enabled })
    if (risk !== undefined) return warning(`The home directory is ${place}. ${risk[0]}`, risk[1])
    if (programs === 'noexec') {
      return warning(
        `${place} is mounted with noexec, so programs and compiled packages that users install there do not work.`,
        'Mount it with exec, or install these packages for all users: docs/administrators/hardened-servers.md',
      )
    }
    const says = `${place} belongs to ${account.name}, locks work, and a small file takes ${each.toFixed(1)} ms`
    if (each < SLOW_MS) return ok(`${says}.`)
    return warning(
      `${says}, so IDEs start slowly.`,
      'Check the load of the file server and the mount options: nfsstat -m',
    )
  },
}
