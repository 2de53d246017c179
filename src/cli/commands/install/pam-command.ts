import { Command } from 'commander'
import { withConfig, type ConfigOptions } from '../../options/config-options.ts'
import { readConfig } from '../../options/read-config.ts'
import type { CliContext } from '../../context.ts'
import { describe, withJson, type JsonOption } from '../../describe.ts'

interface PamOptions extends ConfigOptions, JsonOption {
  readonly print?: boolean
}

export function pamCommand(context: CliContext): Command {
  const install = describe(withJson(withConfig(new Command('install'))), {
    summary: 'create the PAM service for sign-in and sessions',
    description:
      'Creates the file in /etc/pam.d that launcher.pam_service names, unless it exists. Atelier uses this PAM service to check passwords and open sessions, with the same rules as other services of the system. Only root can run this command.',
    examples: [
      ['atelier pam install', 'creates /etc/pam.d/atelier'],
      ['atelier pam install --print', 'shows its content for this system'],
    ],
  })
    .option('--print', 'only print the content of the file')
    .action((options: PamOptions) => runInstall(context, options))
  return new Command('pam')
    .summary('set up sign-in with a password')
    .description('Sets up PAM, which checks passwords and opens sessions.')
    .addCommand(install)
}

async function runInstall(context: CliContext, options: PamOptions): Promise<void> {
  const { installService, pamStyle } = await import('../../../system/pam/install-service.ts')
  const { serviceText } = await import('../../../system/pam/service-text.ts')
  const answer = (facts: object, text: string) =>
    context.stdout.write(options.json ? `${JSON.stringify(facts)}\n` : text)
  if (options.print) {
    const text = serviceText(pamStyle())
    answer({ text }, text)
    return
  }
  const { pam_service } = readConfig(context, options).launcher
  const { file, made } = installService(pam_service)
  answer(
    { file, made },
    made ? `Created ${file}.\n` : `The PAM service ${pam_service} already exists.\n`,
  )
}
