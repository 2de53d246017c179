// Opens Atelier's dialog for a job or schedule of the open file, and offers to update schedules after a move.
import type { App, AppUtils } from './jupyterlab.ts'
import type { findRoot } from './paths.ts'

// From page-api.js.
declare function ask<T>(method: 'POST', path: string, body: object): Promise<T>
declare function jobDialogAddress(path: string, isSchedule: boolean): string
// From paths.ts.
declare const pathsScript: { readonly findRoot: typeof findRoot }

const LABELS = { 'atelier:job': 'Run as Job…', 'atelier:schedule': 'Schedule…' }

export function addJobCommands(app: App, { Dialog, Notification }: AppUtils): void {
  const confirm = async (title: string, body: string, label: string) => {
    const buttons = [Dialog.cancelButton(), Dialog.okButton({ label })]
    return (await new Dialog({ title, body, buttons }).launch()).button.accept
  }
  const report = ({ message }: Error) => void Notification.error(message, { autoClose: false })

  const openDialog = async (isSchedule: boolean) => {
    const context = app.shell.currentWidget?.context
    if (context === undefined) return
    if (context.model.dirty) {
      if (!(await confirm('Save the file?', 'A job runs what is saved.', 'Save'))) return
      await context.save()
    }
    const address = jobDialogAddress((await pathsScript.findRoot(app)) + context.path, isSchedule)
    const open = () => window.open(address, '_blank')
    // Browsers open a tab only soon after a click, and a save can take longer.
    if (
      open() === null &&
      (await confirm('The file is saved', 'The dialog opens in a new tab.', 'Open'))
    )
      open()
  }

  const followMove = async (from: string, to: string) => {
    const root = await pathsScript.findRoot(app)
    const send = (preview: boolean) =>
      ask<{ items: { name: string }[] }>('POST', '/schedule-paths/move', {
        moves: [{ from: root + from, to: root + to }],
        preview,
      })
    const names = (await send(true)).items.map(({ name }) => name).join(', ')
    if (names && (await confirm('Schedules use the old path', names, 'Update schedules')))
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
