import type { ReportedDirective } from '../../../jobs/batch/job-batch.ts'
import type { FieldView } from '../../resources/resource-draft.ts'

const FROM_SCRIPT = 'From the script'

/** The options of sbatch that stand for a field of the form. */
const OPTIONS: Partial<Record<FieldView['field'], RegExp>> = {
  queue: /^--partition=/,
  cpus: /^--cpus-per-/,
  memoryMib: /^--mem(=|-per-)/,
  gpus: /^--(gpus|gres=.*gpu)/,
  timeLimitSeconds: /^--time=/,
  account: /^--account=/,
  qos: /^--qos=/,
  constraint: /^--constraint=/,
}
/** The fields whose empty choice has the name of the cluster's default. */
const NAMED_DEFAULTS: readonly string[] = ['queue', 'account', 'qos']

/** Returns the fields so that an empty one says if the script fills it. The cluster's default stays a choice. */
export function withScriptDefaults(
  fields: readonly FieldView[],
  directives: readonly ReportedDirective[],
): readonly FieldView[] {
  const asked = directives.filter(({ effect }) => effect !== 'ignored')
  return fields.map((view) => {
    if (!asked.some(({ text }) => OPTIONS[view.field]?.test(text))) return view
    const others = view.choices?.flatMap(({ value, label }) => {
      if (value !== '') return [{ value, label }]
      return NAMED_DEFAULTS.includes(view.field) && label !== 'Default'
        ? [{ value: label, label }]
        : []
    })
    const choices = others ? [{ value: '', label: FROM_SCRIPT }, ...others] : null
    return { ...view, hint: FROM_SCRIPT, choices }
  })
}
