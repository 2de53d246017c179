import { tryOr } from '../../../../system/fallbacks.ts'
import { contentAddress, viewAddress } from '../../page/addresses.ts'
import { chooseView } from '../choose-view.ts'

/** The file that contains a link or a picture. */
export interface Origin {
  readonly path: string
  readonly attachments?: ReadonlyMap<string, string>
}

/** Returns the address of a picture that is part of the file or one of the user's files; null for any other. */
export function pictureAddress(source: string, { path, attachments }: Origin): string | null {
  if (source.startsWith('data:image/')) return source
  if (source.startsWith('attachment:')) {
    return attachments?.get(decoded(source.slice('attachment:'.length))) || null
  }
  const file = fileOf(source, path)
  return file !== null && chooseView(file) === 'picture' ? contentAddress(file) : null
}

/** Returns the address that a link opens; null if it is neither a web page, a mail address nor a file. */
export function linkAddress(target: string, { path }: Origin): string | null {
  if (/^(?:https?:\/\/|mailto:)/i.test(target)) return target
  const file = fileOf(target, path)
  return file === null ? null : viewAddress(file)
}

/** Resolves a reference without scheme and host against the path of a file. */
function fileOf(reference: string, path: string): string | null {
  const relative = decoded(reference.replace(/[?#].*/s, ''))
  if (relative === '' || /^(?:[^/]*:|\/\/)/.test(relative) || !path.startsWith('/')) return null
  const names = relative.startsWith('/') ? [] : path.split('/').slice(1, -1)
  for (const name of relative.split('/')) {
    if (name === '..') names.pop()
    else if (name !== '.' && name !== '') names.push(name)
  }
  return `/${names.join('/')}`
}

function decoded(text: string): string {
  return tryOr(() => decodeURIComponent(text), text)
}
