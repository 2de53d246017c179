import { resolve } from 'node:path'
import { Command } from 'commander'
import type { PublicationJson, VersionJson } from '../../../api/publications/publication-json.ts'
import { offerWords } from '../../../api/publications/publication-words.ts'
import type { PublishedJson } from '../../../api/publications/published.ts'
import { formatTime } from '../../../system/formats/format-time.ts'
import { apiCommand } from '../../api-command.ts'
import type { ApiClient } from '../../client/api-client.ts'
import { connect } from '../../client/connect.ts'
import type { LocalOptions } from '../../client/local-server.ts'
import { OwnPublications } from '../../client/own-publications.ts'
import type { CliContext } from '../../context.ts'
import { describe, type JsonOption } from '../../describe.ts'
import { CommandFailure } from '../../failure.ts'
import { parseCount } from '../../options/parse-count.ts'
import { withReaders } from '../../options/reader-options.ts'
import { print } from '../../print.ts'
import { publicUrl } from '../../publications/public-url.ts'
import { listText, showText } from '../../publications/publication-texts.ts'
import {
  printable,
  PUBLISH_MS,
  type ReaderOptions,
  report,
  toReaders,
} from '../../publications/publish.ts'
import { printSessionLog } from '../../session-logs.ts'

type Options = LocalOptions & JsonOption

/** A publication that the user has named. */
interface Named {
  readonly client: ApiClient
  readonly publication: PublicationJson
  /** Calls a route below the publication. */
  readonly call: <T>(method: string, route?: string, body?: object) => Promise<T>
  /** Prints its id with a few words. */
  readonly done: (words: string) => void
}

/** `atelier publication` */
export function publicationCommand(context: CliContext): Command {
  const command = describe(new Command('publication'), {
    summary: 'list and manage published reports and apps',
    description: 'What you have published with "atelier publish", and what you may open.',
    examples: [['atelier publication list', 'as a table']],
  })
  const leaf = (name: string, summary: string, description: string, example: [string, string]) => {
    const added = apiCommand(name, { summary, description, examples: [example] })
    command.addCommand(added)
    return name === 'list' ? added : added.argument('<publication>', 'its name or its id')
  }
  const find = async (text: string, options: Options): Promise<Named> => {
    const client = (await connect(context, options)).waitingUpTo(PUBLISH_MS)
    const publications = new OwnPublications({ client })
    const publication = await publications.find(text)
    const { id } = publication
    return {
      client,
      publication,
      call: (method, route = '', body) => publications.call(method, `/${id}${route}`, body),
      done: (words) => print(context, options, { text: `${id}  ${words}`, json: { id } }),
    }
  }

  leaf('list', 'show publications', 'Shows what you have published, may open, or may take over.', [
    'atelier publication list',
    'as a table',
  ])
    .option('--all', 'for administrators: the publications of all users')
    .action(async (options: Options & { all?: true }) => {
      const json = await new OwnPublications({ client: await connect(context, options) }).list(
        options.all,
      )
      print(context, options, { text: listText(json.items), json })
    })
  leaf(
    'show',
    'show a publication',
    'Shows the address, readers, visits and versions of a publication.',
    ['atelier publication show sales', 'the publication named sales'],
  ).action(async (text: string, options: Options) => {
    const { client, publication, call } = await find(text, options)
    // Only the owner has versions.
    const { items: versions } = await call<{ items: VersionJson[] }>('GET', '/versions').catch(
      unlessFound,
    )
    const address = publicUrl(context, client, options, publication)
    print(context, options, {
      text: showText(publication, address, versions),
      json: { ...publication, versions },
    })
  })
  withReaders(
    leaf(
      'edit',
      'change the readers or the name',
      'Changes a publication. Its address stays. Open connections of removed readers end at once.',
      ['atelier publication edit sales --to @finance,ada', 'only these can open it from now on'],
    ),
  )
    .option('--name <name>', 'its new name')
    .option('--no-schedule', 'stop publishing the results of its schedule')
    .action(
      async (
        text: string,
        options: Options & ReaderOptions & { name?: string; schedule: boolean },
      ) => {
        const changes = {
          name: options.name,
          readers: toReaders(options),
          schedule: options.schedule ? undefined : null,
        }
        if (Object.values(changes).every((value) => value === undefined))
          throw new CommandFailure(
            'USAGE',
            'Say what changes, with --to, --everybody, --private, --name or --no-schedule.',
          )
        const { client, call } = await find(text, options)
        await report(context, client, options, await call<PublishedJson>('PATCH', '', changes))
      },
    )
  leaf(
    'rollback',
    'go back to an earlier version',
    'Makes a kept version the current one. "show" lists the versions.',
    ['atelier publication rollback sales 3', 'readers get version 3'],
  )
    .argument('<version>', 'the number of the version', parseCount)
    .action(async (text: string, number: number, options: Options) => {
      const { client, call } = await find(text, options)
      await report(
        context,
        client,
        options,
        await call<PublishedJson>('PUT', '/current', { number }),
      )
    })
  leaf(
    'logs',
    'show the log of an app',
    'Shows the last lines before the last failure of an app, and its output while it is awake.',
    ['atelier publication logs sales --follow', 'also prints new lines'],
  )
    .option('-f, --follow', 'keep printing new output')
    .action(async (text: string, options: Options & { follow?: true }) => {
      const { name, managed } = (await find(text, options)).publication
      const failure = managed?.crash ?? managed?.problem
      if (failure?.log)
        context.stdout.write(
          `Before the failure of ${formatTime(failure.at)}:\n${failure.log.trimEnd()}\n\n`,
        )
      if (managed?.session && managed.state !== 'asleep')
        await printSessionLog(context, managed.session, options)
      else if (!failure?.log)
        context.stderr.write(
          `atelier: ${name} has no log. Only your own app has one, while it is awake.\n`,
        )
    })
  leaf(
    'copy',
    'copy a publication to your files',
    'Copies your own publication, one that is offered to you, or a notebook with its code, into a new folder.',
    ['atelier publication copy survey', 'prints the new folder'],
  )
    .argument('[folder]', 'the folder in which the new one is created', '.')
    .action(async (text: string, folder: string, options: Options) => {
      const json = await (
        await find(text, options)
      ).call<{ folder: string }>('POST', '/copy', { folder: resolve(folder) })
      print(context, options, { text: json.folder, json })
    })
  leaf(
    'pass',
    'offer a publication to a colleague',
    'Offers a publication to a colleague. It passes with its address and readers when the colleague accepts it.',
    ['atelier publication pass sales ada', 'ada can now accept it'],
  )
    .argument('[colleague]', 'a user name; without one, the offer is withdrawn or declined')
    .action(async (text: string, user: string | undefined, options: Options) => {
      const { publication, call, done } = await find(text, options)
      await call('PUT', '/offer', { user: user ?? null })
      if (user !== undefined && publication.managed?.schedule)
        context.stderr.write(
          `atelier: When ${user} accepts it, its present schedule stops updating it.\n`,
        )
      done(user === undefined ? 'not offered' : `offered to ${user}`)
    })
  leaf(
    'accept',
    'take over a publication',
    'Takes over a publication that is offered to you. An app then runs as your account, so read its code first.',
    ['atelier publication accept sales', 'makes you its owner'],
  )
    .option('--name <name>', 'its name among your publications')
    .option('--with-secrets', 'give the app your secrets of the names that it uses')
    .action(async (text: string, options: Options & { name?: string; withSecrets?: true }) => {
      const { publication, call, done } = await find(text, options)
      const { name, withSecrets } = options
      if (publication.offer) context.stderr.write(`${printable(offerWords(publication))}\n`)
      await call('POST', '/accept', { name, withSecrets, version: publication.current?.id })
      done('is yours')
    })
  leaf(
    'remove',
    'remove a publication',
    'Removes a publication with all its versions. Its address never works again.',
    ['atelier publication remove sales', 'the files that it was copied from stay'],
  ).action(async (text: string, options: Options) => {
    const { call, done } = await find(text, options)
    await call('DELETE')
    done('removed')
  })
  leaf(
    'close',
    'close a publication',
    'For administrators: closes a publication for everybody, and stops its app.',
    [
      'atelier publication close sales-7k2m9x --reason "Shows salaries"',
      'its readers see the reason',
    ],
  )
    .option('--reason <text>', 'the reason that its owner and readers see')
    .action(async (text: string, options: Options & { reason?: string }) => {
      const { call, done } = await find(text, options)
      await call('PUT', '/closure', { reason: options.reason })
      done('closed')
    })
  leaf(
    'open',
    'open a closed publication',
    'For administrators: opens a closed publication again.',
    ['atelier publication open sales-7k2m9x', 'its readers can open it again'],
  ).action(async (text: string, options: Options) => {
    const { call, done } = await find(text, options)
    await call('DELETE', '/closure')
    done('open')
  })
  return command
}

function unlessFound(error: unknown): { items: readonly VersionJson[] } {
  if (error instanceof CommandFailure && error.code === 'PUBLICATION_NOT_FOUND')
    return { items: [] }
  throw error
}
