import type {
  PublicationJson,
  PublicationListJson,
} from '../../api/publications/publication-json.ts'
import { ownCommand } from '../../system/own-command.ts'
import { CommandFailure } from '../failure.ts'
import { ApiCalls } from './api-calls.ts'
import { ambiguity } from './find-named.ts'

/** The publications that the user has, may open or may take over. */
export class OwnPublications extends ApiCalls {
  async list(isAll = false): Promise<PublicationListJson> {
    return this.call('GET', isAll ? '?all=true' : '')
  }

  /** Returns the publication with this id, else the user's own with this name, else another user's. */
  async find(text: string): Promise<PublicationJson> {
    const { items } = await this.list()
    const { user } = (await this.client.request('GET', '/api/v1/me')) as { user: string }
    const named = items.filter(({ name }) => name === text)
    const match = items.find(({ id }) => id === text) ?? named.find(({ owner }) => owner === user)
    if (match === undefined && named.length > 1)
      throw ambiguity('publication', text, { matches: named, describe: ({ owner }) => owner })
    // Administrators name other users' publications by their id.
    return (
      match ??
      named[0] ??
      this.call<PublicationJson>('GET', `/${encodeURIComponent(text)}`).catch((error: unknown) => {
        if (!(error instanceof CommandFailure) || error.code !== 'PUBLICATION_NOT_FOUND')
          throw error
        throw new CommandFailure(
          error.code,
          `You have no publication ${text}. To see yours, run: ${ownCommand('publication list')}`,
        )
      })
    )
  }

  /** Calls a route below /publications. */
  async call<T>(method: string, path: string, body?: object): Promise<T> {
    return (await this.client.request(method, `/api/v1/publications${path}`, body)) as T
  }
}
