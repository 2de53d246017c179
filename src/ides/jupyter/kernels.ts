import type { ShellValues } from '../../system/program-text.ts'
import type { IdeContext } from '../ide.ts'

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
  argv: [...RUN_KERNEL, 'r', '', '{connection_file}'],
  language: 'R',
})

/** Returns the values for write-kernels.sh and list-kernels.sh. */
export function kernelValues({ versions }: IdeContext): ShellValues {
  const origin = versions?.python?.label.replace(/^Python \S+/, '') ?? ''
  return {
    GIVEN_BEFORE_LABEL: BEFORE_LABEL,
    GIVEN_AFTER_PYTHON_LABEL: AFTER_PYTHON_LABEL,
    GIVEN_AFTER_R_LABEL: AFTER_R_LABEL,
    GIVEN_PYTHON_ORIGIN: JSON.stringify(origin).slice(1, -1),
  }
}
