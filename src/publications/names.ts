import { customAlphabet } from 'nanoid'

/** Two hyphens in a row would be ambiguous in a host name. An id matches too. */
export const PUBLICATION_NAME = /^[a-z0-9]+(?:-[a-z0-9]+)*$/

/** Files and folders whose names say nothing about their content. */
const GENERIC = /^(?:index|app|main|server|ui|streamlit_app|_site|_book|_output|docs)$/i
const ID_WORD_LENGTH = 30

const randomPart = customAlphabet('0123456789abcdefghijklmnopqrstuvwxyz', 8)

/** Returns an id that people can recognise, and that no later publication gets. */
export function newPublicationId(name: string): string {
  return `${shortened(name, ID_WORD_LENGTH)}-${randomPart()}`
}

/** Returns the default name for the file or folder at a path. */
export function nameOfPath(path: string): string {
  const [last = '', ...folders] = path.split('/').toReversed()
  const words = [last.replace(/(?<=.)\.\w+$/, ''), ...folders]
  return toName(words.find((word) => word !== '' && !GENERIC.test(word)) ?? '')
}

/** Converts any text to a valid name. */
export function toName(text: string): string {
  const plain = text.normalize('NFKD').replaceAll(/\p{M}/gu, '').toLowerCase()
  return shortened(plain.match(/[a-z0-9]+/g)?.join('-') ?? 'publication', 50)
}

function shortened(name: string, length: number): string {
  return name.slice(0, length).replace(/-$/, '')
}
