// Opens Atelier's dialog for a job or schedule of the open file, and offers to update schedules after a move.
import type * as dialogs from './dialogs.ts'
import type { App, AppUtils } from './jupyterlab.ts'
import type { findRoot } from './paths.ts'

// From page-api.js.
declare function ask<T>(method: 'POST', path: string, body: object): Promise<T>
declare function jobDialogAddress(path: string, isSchedule: boolean): string
// From dialogs.ts.
declare const dialogsScript: typeof dialogs
// From paths.ts.
declare const pathsScript: { readonly findRoot: typeof findRoot }

const LABELS = { 'atelier:job': 'Run as Job…', 'atelier:schedule': 'Schedule…' }

export function addJobCommands(app: App, utils: AppUtils): void {
  const { confirm, reporter, saveAndOpen } = dialogsScript
  const report = reporter(utils)

  const openDialog = async (isSchedule: boolean) => {
    const path = app.shell.currentWidget?.context?.path
    if (path === undefined) return
    const toAddress = (script: string) => jobDialogAddress(script, isSchedule)
    await saveAndOpen(app, utils, { path, reason: 'A job runs what is saved.', toAddress })
  }

  const followMove = async (from: string, to: string) => {
    const root = await pathsScript.findRoot(app)
    const send = (preview: boolean) =>
      ask<{ items: { name: string }[] }>('POST', '/schedule-paths/move', {
        moves: [{ from: root + from, to: root + to }],
        preview,
      })
    const names = (await send(true)).items.map(({ name }) => name).join(', ')
    if (names && (await confirm(utils, 'Schedules use the old path', names, 'Update schedules')))
      await send(false).catch(report)
  }

  for (const [id, label] of Object.entries(LABELS)) {
    app.commands.addCommand(id, {
      label,
      isEnabled: () => app.shell.currentWidget?.context !== undefined,
      execute: () => openDialog(id === 'atelier:schedule').catch(report),
    })
  }
  app.serviceManager.contents.fileChanged.connect((_, { type, oldValue, newValue }) => {
    // The move has succeeded, and the page Schedules also names a missing file.
    if (type === 'rename' && oldValue?.path && newValue?.path)
      followMove(oldValue.path, newValue.path).catch(() => undefined)
  })
}
