import type { AppTable } from '../../../config/tables/apps-table.ts'
import type { ChosenApp } from '../chosen-app.ts'
import type { PublishedRun } from './published-run.ts'

/** The `ide` of the sessions of published apps. */
export const PUBLISHED_APP = 'published-app'

/** Returns the app for the session of a publication. `command` is that of the framework "command". */
export function publishedApp(title: string, command: string, publication: PublishedRun): ChosenApp {
  const table: AppTable = {
    title,
    command,
    kind: 'web',
    fill_window: false,
    keep_path: false,
    variables: [],
    modules: [],
    fields: [],
  }
  return { name: PUBLISHED_APP, table, values: {}, origin: '', publication }
}
