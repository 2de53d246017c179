// The parts of JupyterLab's public interface that the scripts of this folder use.

export interface Widget {
  id: string
  readonly node: HTMLElement
}

export interface Widgets {
  readonly Widget: new () => Widget
}

interface Button {
  readonly accept: boolean
}

interface DialogOptions {
  readonly title: string
  readonly body: string | Widget
  readonly buttons: readonly Button[]
  readonly defaultButton?: number
}

interface Dialog {
  addClass(name: string): void
  launch(): Promise<{ readonly button: Button }>
  reject(): void
}

type Notify = (
  message: string,
  options: {
    readonly autoClose: false
    readonly actions?: readonly { readonly label: string; callback(): void }[]
  },
) => string

export interface AppUtils {
  readonly Dialog: (new (options: DialogOptions) => Dialog) &
    Record<
      'cancelButton' | 'okButton' | 'warnButton',
      (options?: { readonly label: string }) => Button
    >
  readonly Notification: Record<'error' | 'info', Notify>
}

interface Command {
  readonly label: string
  isEnabled(): boolean
  execute(): Promise<void>
}

interface DocumentContext {
  readonly path: string
  readonly model: { readonly dirty: boolean }
  save(): Promise<void>
}

interface FileChange {
  readonly type: 'new' | 'delete' | 'rename' | 'save'
  readonly oldValue: { readonly path?: string } | null
  readonly newValue: { readonly path?: string } | null
}

export interface FileBrowsers {
  readonly tracker: {
    readonly currentWidget: { selectedItems(): Iterable<{ readonly path: string }> } | null
  }
}

export interface App {
  readonly commands: {
    addCommand(id: string, command: Command): void
    execute(id: string, args: object): Promise<unknown>
  }
  readonly contextMenu: {
    addItem(item: {
      readonly command: string
      readonly selector: string
      readonly rank: number
    }): void
  }
  readonly shell: {
    readonly currentWidget: { readonly context?: DocumentContext } | null
    widgets(area: 'main'): Iterable<{ readonly context?: DocumentContext }>
    add(widget: Widget, area: 'top', options: { readonly rank: number }): void
  }
  readonly serviceManager: {
    readonly contents: {
      readonly fileChanged: { connect(slot: (sender: unknown, change: FileChange) => void): void }
    }
    readonly serverSettings: { readonly baseUrl: string; readonly init: RequestInit }
  }
}
