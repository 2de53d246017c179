import { stdout } from 'node:process'
import { Listr } from 'listr2'
import { familyOf, type IdeFamily } from './installed.ts'
import type { BuiltInIde } from '../../config/ide-names.ts'
import { InstallError } from './error.ts'
import { installIde } from './install-ide.ts'
import type { InstallOptions } from './options.ts'

/** The properties of standard output that are used here. */
export interface Terminal {
  readonly isTTY?: boolean
  write(text: string): unknown
}

/** Installs one IDE's family and returns the outcome. Tests can replace `installIde`. */
type Installer = (options: InstallOptions) => Promise<string>

const TITLES: Readonly<Record<IdeFamily, string>> = {
  jupyter: 'JupyterLab and Jupyter Notebook',
  vscode: 'VS Code',
  rstudio: 'RStudio',
}

const BAR_CELLS = 24

/**
 * Installs these IDEs in parallel and shows the progress: bars on a terminal, else one line per step. It prints
 * warnings, and failures with the command that fixes them. Returns whether all succeeded, and never throws.
 */
export async function installInTerminal(
  names: readonly BuiltInIde[],
  options: Omit<InstallOptions, 'ide' | 'report'> & { readonly terminal?: Terminal },
  install: Installer = installIde,
): Promise<boolean> {
  const { terminal = stdout, ...rest } = options
  const families = new Map(names.map((name) => [familyOf(name), name]))
  const failures: string[] = []
  const warnings: string[] = []
  const warn = rest.warn ?? ((text: string) => void warnings.push(`${text}\n`))
  const run = async (family: IdeFamily, ide: BuiltInIde, report: InstallOptions['report']) => {
    try {
      return await install({ ...rest, ide, report, warn })
    } catch (error) {
      failures.push(failureText(TITLES[family], error))
      throw error
    }
  }
  await (terminal.isTTY === true ? showBars(families, run) : showLines(families, run, terminal))
  for (const text of [...warnings, ...failures]) terminal.write(text)
  return failures.length === 0
}

type Run = (family: IdeFamily, ide: BuiltInIde, report: InstallOptions['report']) => Promise<string>

async function showBars(families: ReadonlyMap<IdeFamily, BuiltInIde>, run: Run): Promise<void> {
  const tasks = [...families].map(([family, ide]) => ({
    title: TITLES[family],
    async task(_: unknown, task: { output: string; title: string }) {
      const outcome = await run(family, ide, ({ step, percent }) => {
        task.output = `${progressBar(percent)} ${step}`
      })
      task.title = `${TITLES[family]}: ${outcome}`
    },
  }))
  await new Listr(tasks, {
    concurrent: true,
    exitOnError: false,
    registerSignalListeners: false,
    fallbackRendererCondition: false,
  }).run()
}

async function showLines(
  families: ReadonlyMap<IdeFamily, BuiltInIde>,
  run: Run,
  terminal: Terminal,
): Promise<void> {
  const all = [...families].map(async ([family, ide]) => {
    let last = ''
    const outcome = await run(family, ide, ({ step }) => {
      if (step !== last) terminal.write(`${TITLES[family]}: ${step}\n`)
      last = step
    })
    terminal.write(`${TITLES[family]}: ${outcome}\n`)
  })
  await Promise.allSettled(all)
}

export function progressBar(percent: number): string {
  const full = Math.round((BAR_CELLS * percent) / 100)
  return `${'█'.repeat(full)}${'░'.repeat(BAR_CELLS - full)} ${String(percent).padStart(3)} %`
}

function failureText(title: string, error: unknown): string {
  if (!(error instanceof InstallError)) return `${title} could not be installed: ${String(error)}\n`
  return `${title} could not be installed. ${error.message}\n  How to fix it: ${error.mend}\n`
}
