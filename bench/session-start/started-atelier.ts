import { chmodSync, rmSync } from 'node:fs'
import { homedir } from 'node:os'
import { setTimeout as delay } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { type ApiUser, signIn } from '../../test/fixtures/api.ts'
import { misbehavingIde } from '../../test/fixtures/sessions/misbehaving-ide.ts'
import type { Workplace } from '../workplace.ts'

const MAIN = fileURLToPath(new URL('../../src/main.js', import.meta.url))
const STAND_IN = fileURLToPath(new URL('./stand-in-ide.js', import.meta.url))

/** A complete Atelier, as started by `npm start`, with a fake JupyterLab. */
export interface StartedAtelier {
  readonly user: ApiUser
  /** The folder in which the fake IDEs record their times. */
  readonly moments: string
  /** The process ID of `atelier start`. */
  readonly pid: number
  /** Stops all sessions, then Atelier, and removes its files. */
  stop(): Promise<void>
}

/** Returns the sh script that becomes the fake JupyterLab, which records its times in the folder `moments`. */
export function standInScript(moments: string): string {
  return `exec '${process.execPath}' '${STAND_IN}' '${moments}' "$@"`
}

/** Starts an Atelier with a separate database and signs in. The sh script `standIn` replaces JupyterLab. `main` may be the program of another commit. */
export async function startWholeAtelier(
  workplace: Workplace,
  standIn = standInScript,
  more: readonly string[] = [],
  main = MAIN,
): Promise<StartedAtelier> {
  const folder = (name: string) => workplace.folder(main === MAIN ? name : `earlier-${name}`)
  const [data, moments] = [folder('atelier'), folder('moments')]
  // The accounts of the database and of sessions need access to this folder.
  chmodSync(workplace.directory, 0o755)
  chmodSync(moments, 0o777)
  const ide = await misbehavingIde(folder('ides'))
  await ide.change(standIn(moments))
  const settings = [
    `data.directory="${data}"`,
    `ides.directory="${ide.directory}"`,
    'server.port=0',
    'ides.install=false',
    ...more,
  ]
  const program = workplace.processes.start(
    [process.execPath, main, 'start', ...settings.flatMap((setting) => ['--set', setting])],
    { env: { HOME: homedir() }, output: true },
  )
  let output = ''
  program.child.stdout?.setEncoding('utf8').on('data', (text: string) => (output += text))
  let link: string | undefined
  while (link === undefined) {
    program.requireRunning()
    await delay(50)
    link = /Sign in once with: (\S+)/.exec(output)?.[1]
  }
  const user = await signIn(link)
  return {
    user,
    moments,
    pid: program.child.pid ?? 0,
    async stop() {
      program.child.kill('SIGTERM')
      while (program.child.exitCode === null && program.child.signalCode === null) await delay(50)
      program.stop()
      // The next benchmark starts with an empty Atelier.
      for (const each of [data, moments, ide.directory]) {
        rmSync(each, { recursive: true, force: true, maxRetries: 5 })
      }
    },
  }
}
