import { Command, Option } from 'commander'
import type { CliContext } from '../../context.ts'
import { describe } from '../../describe.ts'
import type { SetupFlags } from '../../setup/flags.ts'

/** The options whose answers a site file has. */
const OF_SITE =
  'site signIn admin issuer clientId clientSecretFile groups adminGroup certificate certificateFile keyFile email acmeServer appDomain appCertificateFile appKeyFile databaseUrlFile homes settings cluster network balancer siteFile restore promote'

/** Returns an option that excludes these others. */
function without(others: string, flags: string, description: string): Option {
  return new Option(flags, description).conflicts(others.split(' '))
}

export function setupCommand(context: CliContext): Command {
  return describe(new Command('setup'), {
    summary: 'set up this server, join a cluster, or rebuild a lost server',
    description:
      'Sets up a server that has the Debian package or the RPM: Postgres, the key, the configuration, nginx with a certificate, the IDEs, limits, the services and a daily backup. It asks for what the options do not say. It looks for conflicts before it changes anything, and replaces no file or database that it did not make. It remembers the answers, so the same command continues after an interruption. Run it as root.',
    examples: [
      ['atelier setup', 'asks for the name, the sign-in, the administrator and the certificate'],
      [
        'atelier setup --site workbench.example.org --admin ada --certificate self-signed --dry-run',
        'prints each file and command, and changes nothing',
      ],
      [
        'atelier setup --cluster --network 10.0.0.0/24 --site-file site.atelier',
        'on the first server of a cluster, also later',
      ],
      ['atelier setup --join site.atelier', 'on each further server'],
      ['atelier setup --promote', 'on one node, after the loss of the first server'],
      ['atelier setup --follow 10.0.0.12', 'then on the other nodes, with the address of that one'],
      ['atelier setup --restore atelier.backup.gz', 'on a fresh server that replaces a lost one'],
    ],
  })
    .option('--site <name>', 'the host name that users open')
    .option('--sign-in <method>', 'pam for the accounts of this server, or openid')
    .option(
      '--admin <name>',
      'the account of the first administrator, with pam; created if missing',
    )
    .option('--admin-password-file <file>', 'a file with the password for that new account')
    .option('--issuer <url>', 'the issuer of the identity provider, with openid')
    .option('--client-id <id>', 'the client id at that provider')
    .option('--client-secret-file <file>', 'a file with the client secret')
    .option('--groups <names>', "the provider's groups that may sign in, separated by commas")
    .option(
      '--admin-group <name>',
      "the provider's group of administrators (default: atelier-admins)",
    )
    .option(
      '--certificate <source>',
      'certbot, files or self-signed; with certbot you accept the terms of the authority',
    )
    .option('--certificate-file <file>', 'your certificate, followed by its intermediate ones')
    .option('--key-file <file>', 'the key of that certificate')
    .option('--email <address>', "your address for certbot's authority")
    .option('--acme-server <url>', "the directory of that authority (default: Let's Encrypt)")
    .option(
      '--app-domain <domain>',
      'the domain whose names lead to web apps, such as apps.example.org',
    )
    .option(
      '--app-certificate-file <file>',
      "a certificate for all names of that domain, if the site's does not cover them",
    )
    .option('--app-key-file <file>', 'the key of that certificate')
    .option('--database-url-file <file>', 'a file with the URL of your own Postgres database')
    .option('--homes <directory>', 'the directory of the homes (default: /home)')
    .option(
      '--close-homes <answer>',
      'yes closes existing homes to other users, and no leaves them',
    )
    .option('--ides <names>', 'the IDEs to install, separated by commas (default: all)')
    .option('--ides-file <file>', 'install the IDEs from a file of "atelier ide pack"')
    .option('--settings <file>', 'a TOML file with further settings for the configuration')
    .option('--cluster', 'make this server the first node of a cluster')
    .option('--network <network>', "the network of the cluster's servers, such as 10.0.0.0/24")
    .option('--balancer <addresses>', 'the addresses of your own load balancers, instead of nginx')
    .option('--site-file <file>', 'write the secret file with which further servers join')
    .addOption(without(OF_SITE, '--join <file>', 'join the cluster of this site file'))
    .addOption(
      without(
        `${OF_SITE} join`,
        '--follow <address>',
        "take this node's settings and database from the first server at this address",
      ),
    )
    .addOption(
      without(
        'restore databaseUrlFile',
        '--promote',
        'make this node the first server from its own backup, after the loss of the first one',
      ),
    )
    .option('--restore <backup>', 'rebuild a lost server from a file of "atelier backup"')
    .addOption(
      without(
        `${OF_SITE} join follow ides idesFile closeHomes`,
        '--remove',
        'undo setup, but keep homes, accounts, the database and backups',
      ),
    )
    .addOption(
      without(
        `${OF_SITE} join follow remove dryRun`,
        '--check-first',
        'store the site for the other nodes, or step down if another server has replaced this first one; a timer runs this',
      ),
    )
    .option('--dry-run', 'print each file and command, and change nothing')
    .action(async (flags: SetupFlags) => {
      const { runSetup } = await import('../../setup/run-setup.ts')
      await runSetup(context, flags)
    })
}
