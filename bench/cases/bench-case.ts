import type { Contenders } from '../contenders/contenders.ts'
import type { LoadPlan } from '../many-sessions/load-plan.ts'
import type { Result } from '../report/result.ts'
import type { Workplace } from '../workplace.ts'

/** The number and duration of measurements. */
export interface Effort {
  /** Number of measured rounds. */
  readonly rounds: number
  /** Number of visits of each kind to JupyterLab, for each contender. */
  readonly visits: number
  /** Seconds per contender and round. */
  readonly seconds: number
  /** Number of rounds of requests, messages or transfers. They are short, because the speed of shared processors changes within seconds. */
  readonly shortRounds: number
  /** Minimum warm-up time per contender, in seconds. */
  readonly warmUpSeconds: number
  /** Number of requests, messages or transfers in a warm-up. A slow contender may stop earlier. */
  readonly warmUpCount: number
  /** Number of sessions that start one after another. */
  readonly starts: number
  /** Number of jobs that start one after another and then at once, and of idle sessions in the memory benchmark. */
  readonly jobs: number
  /** Number of sessions in the `routable` benchmark for each rate of changes. */
  readonly samples: number
  /** Number of open WebSockets. */
  readonly webSockets: number
  /** Cluster sizes in the gossip benchmark. */
  readonly clusterSizes: readonly number[]
  /** Number of members to kill in a small cluster. A large cluster loses half as many, because it starts slowly. */
  readonly deaths: number
  /** Seconds to measure each cluster while it is idle. */
  readonly quietSeconds: number
  readonly load: LoadPlan
}

/** The resources of a benchmark. */
export interface BenchContext {
  readonly workplace: Workplace
  readonly contenders: Contenders
  readonly effort: Effort
  /** Prints progress messages. */
  readonly say: (text: string) => void
}

/** A benchmark that can be selected by its name. */
export interface BenchCase {
  readonly name: string
  /** Another benchmark whose name selects this one too. */
  readonly partOf?: string
  run(context: BenchContext): Promise<Result>
}
