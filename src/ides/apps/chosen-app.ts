import type { Config } from '../../config.ts'
import { IDE_NAMES, type IdeName, isBuiltIn } from '../../config/ide-names.ts'
import type { AppTable } from '../../config/tables/apps-table.ts'
import { AtelierError } from '../../errors.ts'
import { type FieldValues, fieldValues } from './field-values.ts'
import type { PublishedRun } from './published/published-run.ts'

/**
 * An app as a session has started it. The session's row has the whole table, so that a reload cannot change a run, and
 * all nodes agree on it. Rows outlive upgrades, so a new field must be optional.
 */
export interface ChosenApp {
  readonly name: string
  readonly table: AppTable
  readonly values: FieldValues
  /** The origin at which the user has asked for the session. */
  readonly origin: string
  /** Set if the app is that of a publication, and not one of the site. */
  readonly publication?: PublishedRun
}

export type AppTables = ReadonlyMap<string, Config['apps'][string]>

/**
 * Returns the app that a request names, with the user's values; undefined for a built-in IDE. Throws BAD_REQUEST for an
 * unknown name, or with each wrong field.
 */
export function chooseApp(
  apps: AppTables,
  name: IdeName,
  given: FieldValues,
  origin: string,
): ChosenApp | undefined {
  const table = apps.get(name)
  if (table === undefined && !isBuiltIn(name)) {
    const names = [...IDE_NAMES, ...apps.keys()].map((each) => `"${each}"`)
    throw new AtelierError('BAD_REQUEST', `ide: must be one of ${names.join(', ')}.`)
  }
  const { values, problems } = fieldValues(table?.fields ?? [], given)
  const said = Object.entries(problems).map(([field, problem]) => `fields.${field}: ${problem}`)
  if (said.length > 0) throw new AtelierError('BAD_REQUEST', `${said.join('; ')}.`)
  return table && { name, table, values, origin }
}

/**
 * Returns the present table of an app, with those earlier values whose fields it still has. Throws IDE_MISSING if the app
 * was removed, and BAD_REQUEST if a value is wrong now.
 */
export function chooseAppAgain(apps: AppTables, earlier: ChosenApp): ChosenApp | undefined {
  const { name, values, origin, publication } = earlier
  if (publication) return { ...earlier, publication: { ...publication, isTrial: false } }
  const fields = apps.get(name)?.fields.map((field) => field.name)
  if (fields === undefined) {
    throw new AtelierError(
      'IDE_MISSING',
      `An administrator has removed the app ${titleOfApp(earlier)}.`,
    )
  }
  const kept = Object.entries(values).filter(([field]) => fields.includes(field))
  return chooseApp(apps, name, Object.fromEntries(kept), origin)
}

export function titleOfApp({ name, table }: Pick<ChosenApp, 'name' | 'table'>): string {
  return table.title ?? name
}
