import type { ReactNode } from 'react'
import { ValueSelect } from '../../shell/value-select.tsx'
import type { JobForm } from './use-job-form.ts'

/** Asks for a kernel if the server lacks that of the notebook. Also shows the choice of a copied job or a schedule. */
export function KernelField({
  form: { draft, change, programs, problems },
}: {
  form: JobForm
}): ReactNode {
  const { missingKernel: missing } = programs
  if (missing === undefined && draft.kernel === '') return null
  const names = new Set(['', ...(missing?.available ?? []), draft.kernel])
  const empty = missing === undefined ? 'The kernel of the notebook' : 'Choose…'
  return (
    <ValueSelect
      label="Kernel"
      description={
        missing &&
        `The notebook names the kernel ${missing.name}, which is not available here. Choose another kernel, or one of your environments above.`
      }
      data={[...names].map((name) => ({ value: name, label: name || empty }))}
      value={draft.kernel}
      error={problems.kernel}
      onChange={(kernel) => change({ kernel })}
    />
  )
}
