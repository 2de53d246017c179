import { folderResponse } from './file-json.ts'
import type { FileServers } from './file-servers.ts'

const FIRST_PAGE = { offset: 0, limit: 20, sort: 'name', descending: false, hidden: true }

/** Returns the function with which `findDocument` lists the folders of a user. */
export function listResults(fileServers: Pick<FileServers, 'request'>, user: string) {
  return async (query: { readonly path?: string; readonly filter: string }) => {
    const request = { operation: 'list', ask: { ...FIRST_PAGE, ...query } }
    const { entries } = await fileServers.request(user, folderResponse, request)
    // No job leaves a link, and its target may be private.
    return entries.filter(({ link }) => !link)
  }
}
