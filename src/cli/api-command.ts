import { Command } from 'commander'
import { CONNECT_HELP } from './client/connect.ts'
import { withLocalServer } from './client/local-server.ts'
import { describe, type Teaching, withJson } from './describe.ts'

/** Creates a command that calls the API and has --json. `withServer` adds the options that choose server and user. */
export function apiCommand(
  name: string,
  teaching: Teaching,
  withServer = withLocalServer,
): Command {
  const command = describe(withJson(withServer(new Command(name))), teaching)
  return command.addHelpText('after', CONNECT_HELP)
}
