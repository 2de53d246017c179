import { join } from 'node:path'
import { programText, type ShellValues, withValues } from '../../../system/program-text.ts'
import { environmentValues } from '../environments/environment-values.ts'
import type { IdeContext } from '../ide.ts'

const KERNEL = programText(new URL('kernel.sh', import.meta.url))
const LIST_KERNELS = programText(new URL('list-kernels.sh', import.meta.url))
const OFFER_KERNEL = programText(new URL('offer-kernel.py', import.meta.url))

/** The program that starts a kernel for Python. */
export const START_KERNEL = programText(new URL('start-kernel.py', import.meta.url))

/** The arguments of R for a kernel. */
export const R_KERNEL = [
  '--slave',
  '--no-init-file',
  '-e',
  programText(new URL('start-r-kernel.R', import.meta.url)).trim(),
  '--args',
  '{connection_file}',
] as const

/** The command that runs the session's kernel.sh. Only the script of the session knows its folder. */
const RUN_KERNEL = ['/bin/sh', '-c', '. "$ATELIER_DIRECTORY/kernel"', 'kernel'] as const

const LABEL = '$label'

/** Returns the values for write-kernels.sh. The kernel for Python has two parts, because the script chooses its label. */
export function kernelValues(context: IdeContext): ShellValues {
  const { home, jupyterBuild = '', versions: { python, r } = {} } = context
  const [before = '', after = ''] = JSON.stringify({
    argv: [...RUN_KERNEL, 'python', '', '-f', '{connection_file}'],
    display_name: `Python (project, else ${LABEL})`,
    language: 'python',
    metadata: { debugger: true },
  }).split(LABEL)
  const chosen = python?.label.replace(/^Python (\S+) \((.*)\)$/, '$2') ?? ''
  return {
    GIVEN_KERNEL: withValues(KERNEL, {
      ...environmentValues(context),
      GIVEN_HOME: home,
      GIVEN_START_KERNEL: START_KERNEL,
      GIVEN_OFFER_KERNEL: OFFER_KERNEL,
    }),
    GIVEN_LIST_KERNELS: withValues(LIST_KERNELS, {
      GIVEN_HOME: home,
      GIVEN_JUPYTER_BUILD: jupyterBuild,
    }),
    GIVEN_BEFORE_LABEL: before,
    GIVEN_LABEL: JSON.stringify(chosen).slice(1, -1),
    GIVEN_AFTER_LABEL: after,
    GIVEN_R_KERNEL: JSON.stringify({
      argv: [...RUN_KERNEL, 'r', '', ...R_KERNEL],
      display_name: 'R',
      language: 'R',
    }),
    GIVEN_R_SHARE: r ? join(r.program, '../../share/jupyter') : '',
  }
}
