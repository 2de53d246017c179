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
  expiresAt: '--expires',
  documentTo: '--send-to',
  files: '--send-file',
}

/** The fields that several flags fill. Their messages say which one is meant. */
const GROUPS: ReadonlySet<string> = new Set(['notify', 'results'])

/** Replaces the fields in an error of the API, such as `options.memoryMib: too large`, with the flags of the command. */
export function nameFlags(message: string, command: Pick<Command, 'options'>): string {
  const flags = command.options.map(({ long }) => long)
  return message.replaceAll(/(?<=^|; )(?:request\.)?([\w.]+): /g, (original, path: string) => {
    if (GROUPS.has(path)) return ''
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
