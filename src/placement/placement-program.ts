import type { Member } from '../../cluster/index.ts'
import type { Config } from '../config.ts'
import { printable, runSiteProgram } from '../system/site-program.ts'

/**
 * Returns the configured placement strategy. With `custom`, a program chooses the node, and the
 * node with the fewest sessions is the fallback.
 */
export function configuredPlacement(config: Pick<Config, 'placement'>): {
  readonly strategy: Exclude<Config['placement']['strategy'], 'custom'>
  readonly program: PlacementProgram | undefined
} {
  const { strategy, program, timeout_seconds: seconds } = config.placement
  if (strategy !== 'custom') return { strategy, program: undefined }
  return {
    strategy: 'sessions',
    program:
      program === undefined
        ? undefined
        : new PlacementProgram({ program, timeout: seconds * 1000 }),
  }
}

/** Runs the administrator's program that chooses the node for a new session. */
export class PlacementProgram {
  readonly #deps

  constructor(options: {
    /** Absolute path of the program. */
    readonly program: string
    /** Timeout in ms. */
    readonly timeout: number
  }) {
    this.#deps = options
  }

  /**
   * Returns the name of the candidate that the program prints. Throws an Error with a printable
   * message if the program fails or its output is invalid.
   */
  async choose(user: string, candidates: readonly Member[]): Promise<string> {
    const environment = placementEnvironment(user, candidates)
    return readChoice(await runSiteProgram({ ...this.#deps, environment }), candidates)
  }
}

/**
 * Returns the environment of the placement program: the user and the candidates in the same order,
 * by name for Atelier and by host and port for programs written for Posit Workbench.
 */
function placementEnvironment(
  user: string,
  candidates: readonly Member[],
): Readonly<Record<string, string>> {
  return {
    ATELIER_USER: user,
    ATELIER_NODES: candidates.map(({ name }) => name).join(','),
    RSTUDIO_USERNAME: user,
    RSTUDIO_NODES: candidates.map(hostAndPort).join(','),
  }
}

/**
 * Returns the name of the candidate that the program printed by name, or by host and port. Throws
 * an Error that describes any other output.
 */
function readChoice(printed: string, candidates: readonly Member[]): string {
  const choice = printed.trim()
  if (choice === '') throw new Error('printed nothing')
  if (choice.includes('\n')) throw new Error(`printed several lines: "${printable(choice)}"`)
  const chosen =
    candidates.find(({ name }) => name === choice) ??
    candidates.find((each) => hostAndPort(each) === choice)
  if (chosen) return chosen.name
  throw new Error(`printed "${printable(choice)}", which is not an available node`)
}

function hostAndPort({ url }: Member): string {
  const { hostname, port, protocol } = new URL(url)
  return `${hostname}:${port || (protocol === 'https:' ? 443 : 80)}`
}
