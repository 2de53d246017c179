// build.js puts this file in the place of client/local-server.ts, which would bring the whole server into the client.
import type * as local from '../client/local-server.ts'
import { notLoggedIn } from '../client/login.ts'
import { serverOption } from '../client/logins.ts'

export const withLocalServer: typeof local.withLocalServer = (command) =>
  command.addOption(serverOption())
export const connectLocally: typeof local.connectLocally = () => Promise.reject(notLoggedIn())
export const localAddressOf: typeof local.localAddressOf = () => Promise.reject(notLoggedIn())
