import { programText, type ShellValues, withValues } from '../../system/program-text.ts'
import { environmentValues } from '../environments/environment-values.ts'
import type { IdeContext } from '../ide.ts'

const KERNEL = programText(new URL('kernel.sh', import.meta.url))
const LIST_KERNELS = programText(new URL('list-kernels.sh', import.meta.url))
const OFFER_KERNEL = programText(new URL('offer-kernel.py', import.meta.url))

export const START_KERNEL = programText(new URL('start-kernel.py', import.meta.url))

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

/** Returns the JSON of a kernel in two parts, between which a script puts the label. */
function aroundLabel(kernel: object): readonly [string, string] {
  const [before = '', after = ''] = JSON.stringify({ display_name: LABEL, ...kernel }).split(LABEL)
  return [before, after]
}

const [BEFORE_LABEL, AFTER_PYTHON_LABEL] = aroundLabel({
  argv: [...RUN_KERNEL, 'python', '', '-f', '{connection_file}'],
  language: 'python',
  metadata: { debugger: true },
})
const [, AFTER_R_LABEL] = aroundLabel({
  argv: [...RUN_KERNEL, 'r', '', ...R_KERNEL],
  language: 'R',
})

/** Returns the values for write-kernels.sh. */
export function kernelValues(context: IdeContext): ShellValues {
  const { home, jupyterBuild = '', versions: { python } = {} } = context
  const origin = python?.label.replace(/^Python \S+/, '') ?? ''
  const parts = { GIVEN_BEFORE_LABEL: BEFORE_LABEL, GIVEN_AFTER_PYTHON_LABEL: AFTER_PYTHON_LABEL }
  return {
    GIVEN_KERNEL: withValues(KERNEL, {
      ...environmentValues(context),
      GIVEN_HOME: home,
      GIVEN_START_KERNEL: START_KERNEL,
      GIVEN_OFFER_KERNEL: OFFER_KERNEL,
    }),
    GIVEN_LIST_KERNELS: withValues(LIST_KERNELS, {
      ...parts,
      GIVEN_HOME: home,
      GIVEN_JUPYTER_BUILD: jupyterBuild,
    }),
    ...parts,
    GIVEN_AFTER_R_LABEL: AFTER_R_LABEL,
    GIVEN_PYTHON_ORIGIN: JSON.stringify(origin).slice(1, -1),
  }
}
