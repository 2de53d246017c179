import type { Inputs } from './inputs.ts'
import type { Site } from './site.ts'

export const INTERFACES = ['page', 'API', 'command'] as const

export type Interface = (typeof INTERFACES)[number]

/** One way to do the work. Only `run` is timed. It throws if its answer is wrong. */
export interface Way {
  readonly before?: () => Promise<unknown>
  readonly run: () => Promise<unknown>
  /** The same way for an empty input. Its time is subtracted. */
  readonly start?: () => Promise<unknown>
}

export interface Trial extends Partial<Record<Interface, Way>> {
  readonly plain: Way
  /** Runs before each way. */
  readonly reset?: () => Promise<unknown>
  /** Runs after each way, and throws if the work is not done. */
  readonly check?: () => Promise<unknown>
}

export interface Feature {
  readonly name: string
  /** The usual size. It is also measured at ten times that. */
  readonly size: number
  readonly unit: string
  readonly plainTool: string
  /** True to compare the processor time of all processes, where the wall time is mostly waiting. */
  readonly comparesProcessor?: true
  /** The highest ratios at the large size. */
  readonly targets?: Partial<Record<Interface, number>>
  prepare(site: Site, inputs: Inputs, size: number): Promise<Trial>
}
