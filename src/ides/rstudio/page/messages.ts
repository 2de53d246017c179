/** What a sandboxed page reports to RStudio's page. The page may be hostile, so no field can be trusted. */
export interface FrameReport {
  readonly atelier: 'report'
  readonly url: string
  readonly title: string
  readonly height: number
  readonly scrollTop: number
}

/** What RStudio's page asks of a sandboxed page. */
export interface FrameCommand {
  readonly atelier: 'find' | 'print' | 'scroll' | 'style' | 'slides'
  readonly args: readonly unknown[]
}
