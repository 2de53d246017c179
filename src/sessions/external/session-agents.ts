import type { Socket } from 'node:net'
import { AtelierError, systemCode } from '../../errors.ts'
import { queryAgent, connectToAgent, findAgent } from '../../launcher/agent/agent-client.ts'
import { agentPorts } from '../../launcher/agent/agent-protocol.ts'
import type { JobNetwork, JobPort, JobUsage } from '../../launcher/service/job.ts'
import { appUnreachable, type SessionPorts } from '../web-apps/session-ports.ts'
import type { Location, Session } from '../session.ts'

const APP_TIMEOUT_MS = 10_000
/** Number of attempts if the app restarts while we connect. */
const ATTEMPTS = 2

type Address = Extract<Location, { kind: 'address' }>

type AgentOwner = Pick<Session, 'id' | 'epoch'> & Partial<Pick<Session, 'location'>>

/**
 * The agents of sessions on external clusters. An agent runs beside the IDE on its host and answers
 * what the Launcher answers for sessions on this server. Every node can ask it.
 */
export class SessionAgents {
  readonly #keyOf: (session: Pick<Session, 'id' | 'epoch'>) => Buffer

  constructor({ keyOf }: { keyOf: (session: Pick<Session, 'id' | 'epoch'>) => Buffer }) {
    this.#keyOf = keyOf
  }

  /**
   * Searches for the agent of a session on its host. Returns `refused` if it does not run there yet,
   * and undefined if the host does not respond. With `isQuick`, it only tries the port that agents prefer.
   * `range` is the cluster's own range of ports.
   */
  async find(
    session: AgentOwner,
    { host, ipAddresses }: Pick<JobNetwork, 'host' | 'ipAddresses'>,
    timeout: number,
    isQuick = false,
    range?: string,
  ): Promise<Address | 'refused' | undefined> {
    const hosts = ipAddresses.length > 0 ? ipAddresses : [host]
    const key = this.#keyOf(session)
    const found = await findAgent(
      hosts,
      key,
      timeout,
      agentPorts(key, range).slice(0, isQuick ? 1 : undefined),
    )
    return typeof found === 'object' ? { kind: 'address', ...found } : found
  }

  /** Measures the session. Throws if its agent does not respond. */
  async usage(session: AgentOwner): Promise<Omit<JobUsage, 'id'>> {
    return queryAgent(placeOf(session), this.#keyOf(session), '/usage')
  }

  /** Returns the ports on which processes of the session listen. Throws IDE_UNREACHABLE. */
  async ports(session: AgentOwner): Promise<readonly JobPort[]> {
    try {
      return await queryAgent(placeOf(session), this.#keyOf(session), '/ports')
    } catch (cause) {
      throw new AtelierError('IDE_UNREACHABLE', undefined, { cause })
    }
  }

  /**
   * Connects to a web app on this port. The agent checks that a process of the session listens
   * there. Throws PORT_NOT_SERVED and APP_UNREACHABLE.
   */
  async connectToApp(
    ports: Pick<SessionPorts, 'find' | 'list'>,
    session: Session,
    port: number,
  ): Promise<Socket> {
    let cause: unknown
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      for (const served of await ports.find(session, port)) {
        try {
          const place = placeOf(session)
          return await connectToAgent(place, this.#keyOf(session), served, APP_TIMEOUT_MS)
        } catch (error) {
          cause = error
        }
      }
      // The known ports are out of date.
      await ports.list(session)
    }
    throw appUnreachable(port, cause)
  }
}

/** True if the host itself refused the connection, so that no agent runs there. */
export function isRefused(error: unknown): boolean {
  return systemCode(error) === 'ECONNREFUSED'
}

function placeOf({ location }: AgentOwner): Address {
  if (location?.kind === 'address') return location
  throw new AtelierError('IDE_UNREACHABLE')
}
