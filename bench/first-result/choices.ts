import { type Ide, IDES } from './host.ts'

/** The part of the benchmark to run. */
export interface Choices {
  readonly ides: readonly Ide[]
  /** The number of rounds for each IDE, if it is not the default. */
  readonly rounds: number | undefined
  /** False if only Atelier is measured. */
  readonly hasPeers: boolean
  /** The folder for the timelines of all visits. */
  readonly timelines: string | undefined
}

/** Reads the choices from environment variables. Throws if a value is invalid. */
export function readChoices(environment: NodeJS.ProcessEnv): Choices {
  const { BENCH_IDE: ide, BENCH_ROUNDS: rounds, BENCH_PEERS: peers } = environment
  const ides = IDES.filter((name) => ide === undefined || name === ide)
  if (ides.length === 0) throw new Error(`BENCH_IDE is ${ide}. Use one of ${IDES.join(', ')}.`)
  if (rounds !== undefined && !/^[1-9]\d*$/.test(rounds)) {
    throw new Error(`BENCH_ROUNDS is ${rounds}. Use a whole number above 0.`)
  }
  if (peers !== undefined && peers !== 'no') {
    throw new Error(`BENCH_PEERS is ${peers}. Use "no", or remove the variable.`)
  }
  return {
    ides,
    rounds: rounds === undefined ? undefined : Number(rounds),
    hasPeers: peers === undefined,
    timelines: environment['BENCH_TIMELINES'],
  }
}
