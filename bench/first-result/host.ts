import type { Page } from 'playwright-core'
import type { SlowLine } from './slow-line.ts'
import type { Visitor } from './visitor.ts'

/** The IDEs that the benchmark uses. */
export const IDES = ['jupyterlab', 'vscode', 'rstudio'] as const

/** The name of an IDE in Atelier's API. */
export type Ide = (typeof IDES)[number]

/** The names of the IDEs on Atelier's pages. */
export const TITLES: Readonly<Record<Ide, string>> = {
  jupyterlab: 'JupyterLab',
  vscode: 'VS Code',
  rstudio: 'RStudio',
}

/** A contender that starts IDEs for a user. */
export interface Host {
  readonly name: string
  readonly line: SlowLine
  readonly visitor: Visitor
  /** Matches the paths of the IDE's pages. */
  readonly idePath: RegExp
  /** Signs in and opens the home page. */
  openHome(page: Page): Promise<void>
  /** Does all that precedes the click which starts the IDE. Returns that click. */
  prepare(page: Page, ide: Ide): Promise<() => Promise<void>>
  /** Stops the user's session, and waits until it has ended. */
  endSession(): Promise<void>
  stop(): Promise<void>
}
