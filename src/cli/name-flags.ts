import type { Command } from 'commander'

/** The fields of requests whose flag has another name. */
const FLAGS: Readonly<Record<string, string>> = {
  memoryMib: '--memory',
  gpuType: '--gpus',
  timeLimitSeconds: '--time',
  workingDirectory: '--workdir',
  environment: '--env',
  fields: '--field',
  scopes: '--scope',
  expiresInDays: '--expires',
  documentTo: '--send-to',
  files: '--send-file',
}

/** The flags of the errors whose message names no field. */
const FLAG_OF_CODE: Readonly<Record<string, string>> = {
  PROFILE_UNKNOWN: '--profile',
  CLUSTER_UNKNOWN: '--cluster',
  COMMAND_UNKNOWN: '--command',
}

/** Replaces the fields in an error of the API, such as `options.memoryMib: too large`, with the flags of the command. */
export function nameFlags(
  { code, message }: { readonly code: string; readonly message: string },
  command: Pick<Command, 'options'>,
): string {
  const flags = command.options.map(({ long }) => long)
  const flagOfCode = FLAG_OF_CODE[code]
  if (flagOfCode !== undefined && flags.includes(flagOfCode)) return `${flagOfCode}: ${message}`
  return message.replaceAll(/(?<=^|; )(?:request\.)?([\w.]+): /g, (original, path: string) => {
    // Several flags fill this field, and the message says which one is meant.
    if (path === 'results') return ''
    const field = path
      .replace(/^results\.folder$/, 'results')
      .replace(/^(options|notify|results)\./, '')
    const [name = '', ...rest] = field.split('.')
    const flag =
      FLAGS[name] ?? `--${name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`
    // A restart has no such flag, but repeats the options of the first start.
    if (!flags.includes(flag) && !path.startsWith('options.')) return original
    const keys = rest.filter((key) => !/^\d+$/.test(key))
    return `${[flag, ...keys].join(' ')}: `
  })
}
