import { type Command, InvalidArgumentError } from 'commander'
import type { FieldValues } from '../../ides/apps/field-values.ts'

/** Adds `--field`, which gives the option `field` of type FieldValues. */
export function withFields(command: Command): Command {
  return command.option(
    '--field <name=value>',
    'the value of a field of an app; can be repeated',
    (text: string, earlier: FieldValues | undefined): FieldValues => {
      const [name = '', value] = text.split(/=(.*)/s)
      if (value === undefined) throw new InvalidArgumentError('It must be a name, = and a value.')
      return { ...earlier, [name]: value }
    },
  )
}
