import { connect, type NetConnectOpts } from 'node:net'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { execa } from 'execa'
import { defaultRIn, programIn, rsessionIn } from '../../src/ides/install/installed.ts'
import type { Program } from '../processes.ts'
import { freePort, type Workplace } from '../workplace.ts'
import type { Host } from './host.ts'
import { SlowLine } from './slow-line.ts'
import { Visitor } from './visitor.ts'

/** The command of an IDE that serves its own pages, after its variables in the form NAME=value. */
interface BareIde {
  readonly command: readonly string[]
  readonly listens: NetConnectOpts
  readonly page: string
}

const POLL_MS = 10

/**
 * Runs VS Code or RStudio from the folder `ides` without anything in front of it, always at the same address. The click starts
 * the program, and the browser opens its page as soon as it listens.
 */
export async function startBareHost(
  workplace: Workplace,
  ides: string,
  ide: 'vscode' | 'rstudio',
): Promise<Host> {
  const visitor = Visitor.create(workplace)
  const { name, home } = visitor
  const bare = ide === 'vscode' ? codeServer(ides, visitor) : await rsession(ides, visitor)
  const line = await SlowLine.to(bare.listens)
  const become = ['setpriv', `--reuid=${name}`, `--regid=${name}`, '--init-groups'] as const
  const login = [`HOME=${home}`, `USER=${name}`, 'SHELL=/bin/bash', 'LANG=C.UTF-8']
  const clean = ['env', '-i', '-C', home, 'PATH=/usr/local/bin:/usr/bin:/bin', ...login]
  let program: Program | undefined
  return {
    name: 'bare',
    line,
    visitor,
    idePath: /^\//,
    // rsession refuses pages without this cookie, which RStudio Server sets at the sign-in.
    openHome: (page) =>
      page.context().addCookies([{ name: 'rs-csrf-token', value: name, url: line.origin }]),
    prepare: async (page) => async () => {
      program = workplace.processes.start([...become, ...clean, ...bare.command])
      for (; !(await accepts(bare.listens)); await delay(POLL_MS)) program.requireRunning()
      await page.goto(line.origin + bare.page, { waitUntil: 'commit' })
    },
    async endSession() {
      program?.stop()
      // Terminals have their own process groups.
      await execa('pkill', ['-KILL', '--uid', name], { reject: false })
      // Otherwise RStudio would report a crash at the next visit.
      await execa('rm', ['-rf', join(home, '.local/share/rstudio/sessions')])
    },
    stop: async () => line.close(),
  }
}

function codeServer(ides: string, { home }: Visitor): BareIde {
  const path = join(home, 'code-server.socket')
  const quiet = ['telemetry', 'update-check', 'workspace-trust', 'getting-started-override']
  const options = ['--socket', path, '--auth', 'none', ...quiet.map((name) => `--disable-${name}`)]
  return {
    command: [...programIn(join(ides, 'vscode'), 'vscode').words, ...options],
    listens: { path },
    page: `/?folder=${home}`,
  }
}

/** RStudio Server is in no package registry, but rsession can serve the same pages. */
async function rsession(ides: string, { name }: Visitor): Promise<BareIde> {
  const build = join(ides, 'rstudio')
  const port = await freePort()
  const script =
    'Sys.getenv(c("R_HOME", "R_SHARE_DIR", "R_INCLUDE_DIR", "R_DOC_DIR", "LD_LIBRARY_PATH"))'
  const print = `v <- ${script}; cat(paste0(names(v), "=", v), sep = "\\n")`
  const { stdout } = await execa(defaultRIn(build), ['--vanilla', '--no-echo', '-e', print])
  const options = ['--standalone=1', '--program-mode=server', `--user-identity=${name}`]
  return {
    command: [
      ...stdout.split('\n'),
      rsessionIn(build),
      ...options,
      '--www-address=127.0.0.1',
      `--www-port=${port}`,
    ],
    listens: { host: '127.0.0.1', port },
    page: '/',
  }
}

function accepts(address: NetConnectOpts): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(address, () => {
      socket.destroy()
      resolve(true)
    }).once('error', () => resolve(false))
  })
}
