/** How a published app starts. serve.sh has the command of each framework. */
export const FRAMEWORKS = [
  'shiny-r',
  'shiny-python',
  'streamlit',
  'dash',
  'panel',
  'voila',
  'gradio',
  'command',
] as const

export type Framework = (typeof FRAMEWORKS)[number]

export const FRAMEWORK_TITLES: Readonly<Record<Framework, string>> = {
  'shiny-r': 'Shiny for R',
  'shiny-python': 'Shiny for Python',
  streamlit: 'Streamlit',
  dash: 'Dash',
  panel: 'Panel',
  voila: 'Voilà',
  gradio: 'Gradio',
  command: 'Command',
}

/** What a session knows about the published app that it runs. Rows outlive upgrades, so a new field must be optional. */
export interface PublishedRun {
  /** The ids of the publication and of its version. */
  readonly id: string
  readonly version: string
  readonly framework: Framework
  /** The file that starts the app, relative to the session's folder. */
  readonly entry: string
  /** The names of the only secrets that the app gets. */
  readonly secrets: readonly string[]
  /** True for the first start of a version, which must show that the app's code works. */
  readonly isTrial: boolean
}
