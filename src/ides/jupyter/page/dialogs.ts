// What the commands share that lead to a dialog of Atelier in a new tab.
import type { App, AppUtils } from './jupyterlab.ts'
import type { findRoot } from './paths.ts'

// From paths.ts.
declare const pathsScript: { readonly findRoot: typeof findRoot }

interface DialogRequest {
  /** A file or folder below Jupyter's top folder. */
  readonly path: string
  /** Why changes must be saved first. */
  readonly reason: string
  readonly toAddress: (absolutePath: string) => string
}

/** Offers to save the changes of a file, or of the files in a folder, and then opens a dialog of Atelier. */
export async function saveAndOpen(
  app: App,
  utils: AppUtils,
  { path, reason, toAddress }: DialogRequest,
): Promise<void> {
  const contexts = new Set(Array.from(app.shell.widgets('main'), ({ context }) => context))
  for (const context of contexts) {
    if (!context?.model.dirty || !`${context.path}/`.startsWith(`${path}/`)) continue
    const title = context.path === path ? 'Save the file?' : `Save ${context.path}?`
    if (!(await confirm(utils, title, reason, 'Save'))) return
    await context.save()
  }
  const address = toAddress((await pathsScript.findRoot(app)) + path)
  const open = () => window.open(address, '_blank')
  // Browsers open a tab only soon after a click, and a save can take longer.
  if (
    open() === null &&
    (await confirm(utils, 'The file is saved', 'The dialog opens in a new tab.', 'Open'))
  )
    open()
}

export async function confirm(
  { Dialog }: AppUtils,
  title: string,
  body: string,
  label: string,
): Promise<boolean> {
  const buttons = [Dialog.cancelButton(), Dialog.okButton({ label })]
  return (await new Dialog({ title, body, buttons }).launch()).button.accept
}

/** Returns a function that shows an error. */
export function reporter({ Notification }: AppUtils): (error: Error) => void {
  return ({ message }) => void Notification.error(message, { autoClose: false })
}
