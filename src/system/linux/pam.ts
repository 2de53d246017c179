import koffi, { type LibraryHandle } from 'koffi'
import { loadLibrary } from './libc.ts'
import { PAM } from './pam-codes.ts'

/** A text of a PAM module for the user: a prompt whose answer is secret or visible, or a message. */
export interface PamText {
  readonly style: 'secret' | 'visible' | 'error' | 'info'
  readonly text: string
}

/** A PAM transaction (pam(3)) for one account. Each step returns a code of pam_appl.h; 0 means success. */
export interface PamTransaction {
  /** Messages from PAM for the user, and prompts without an answer. */
  readonly told: readonly string[]
  /** True if a prompt of a module got no answer. */
  readonly isAskedTooMuch: boolean
  /** The delay in microseconds that the modules request after a failed sign-in. This transaction does not wait. */
  readonly failDelay: number
  /** The account's name according to the modules. */
  readonly user: string
  authenticate(): number
  accountStatus(): number
  establishCredentials(): number
  deleteCredentials(): number
  openSession(): number
  closeSession(): number
  /** The variables for the account's processes, in the form `NAME=value`. */
  environment(): string[]
  putEnvironment(entry: string): number
  /** Describes a return code in words. */
  describe(code: number): string
  /** Frees all resources. Do not call anything afterwards. */
  end(code: number): void
}

const SET = { user: 2, rhost: 4, failDelay: 10 } as const
const CREDENTIALS = { establish: 0x2, delete: 0x4 } as const
const STYLES: readonly (PamText['style'] | undefined)[] = [
  undefined,
  'secret',
  'visible',
  'error',
  'info',
]

/**
 * Starts a PAM transaction with a service of /etc/pam.d for an account. Throws an Error if libpam is missing or the
 * start fails.
 */
export function startPam(ask: {
  readonly service: string
  readonly user: string
  readonly remoteHost?: string
  /** Gets every text of the modules, and returns the answer to a prompt. A prompt without an answer fails. */
  readonly converse?: (text: PamText) => string | undefined
}): PamTransaction {
  const pam = functionsOf(loadLibrary('libpam.so.0'))
  const memory = memoryOf(loadLibrary('libc.so.6'))
  const message = koffi.struct({ style: 'int', text: 'const char *' })
  const answer = koffi.struct({ text: 'void *', code: 'int' })
  const told: string[] = []
  let isAskedTooMuch = false
  let failDelay = 0

  function reply(number: number, text: string): bigint | null | undefined {
    const style = STYLES[number]
    if (style === undefined) return undefined
    const said = ask.converse?.({ style, text })
    if (style === 'error' || style === 'info') {
      told.push(text)
      return null
    }
    return said === undefined ? undefined : memory.strdup(said)
  }

  function converse(count: number, messages: bigint, answers: bigint): number {
    const given: bigint = memory.calloc(count, koffi.sizeof(answer))
    for (let index = 0; index < count; index++) {
      const at = koffi.decode(messages, index * koffi.sizeof('void *'), 'void *')
      const { style, text } = koffi.decode(at, message)
      const said = reply(style, text ?? '')
      if (said === undefined) {
        isAskedTooMuch = true
        told.push(text ?? '')
        // PAM does not free the answers of a failed conversation. They are freed when this process ends.
        return PAM.conversation
      }
      koffi.encode(given, index * koffi.sizeof(answer), answer, { text: said, code: 0 })
    }
    koffi.encode(answers, 'void *', given)
    return PAM.success
  }

  const conversation = {
    converse: koffi.register(converse, koffi.pointer(CONVERSE)),
    data: null,
  }
  const handle: [bigint | null] = [null]
  const begun: number = pam.start(ask.service, ask.user, conversation, handle)
  const describe = (code: number): string => pam.strerror(handle[0], code) ?? `code ${code}`
  if (begun !== PAM.success) {
    throw new Error(`PAM cannot start with the service ${ask.service}: ${describe(begun)}`)
  }
  const delay = (code: number, microseconds: number) => {
    if (code !== PAM.success) failDelay = microseconds
  }
  pam.setItem(handle[0], SET.failDelay, koffi.register(delay, koffi.pointer(DELAY)))
  if (ask.remoteHost !== undefined) pam.setItem(handle[0], SET.rhost, memory.strdup(ask.remoteHost))
  return {
    told,
    get isAskedTooMuch() {
      return isAskedTooMuch
    },
    get failDelay() {
      return failDelay
    },
    get user() {
      const item: [bigint | null] = [null]
      const code = pam.getItem(handle[0], SET.user, item)
      return code === PAM.success && item[0] !== null ? koffi.decode.string(item[0]) : ask.user
    },
    authenticate: () => pam.authenticate(handle[0], 0),
    accountStatus: () => pam.accountStatus(handle[0], 0),
    establishCredentials: () => pam.setCredentials(handle[0], CREDENTIALS.establish),
    deleteCredentials: () => pam.setCredentials(handle[0], CREDENTIALS.delete),
    openSession: () => pam.openSession(handle[0], 0),
    closeSession: () => pam.closeSession(handle[0], 0),
    environment: () => stringsAt(pam.environment(handle[0])),
    putEnvironment: (entry) => pam.putEnvironment(handle[0], entry),
    describe,
    end: (code) => pam.end(handle[0], code),
  }
}

const CONVERSE = koffi.proto('int', ['int', 'void *', 'void *', 'void *'])
const DELAY = koffi.proto('void', ['int', 'uint', 'void *'])
const CONVERSATION = koffi.struct({ converse: koffi.pointer(CONVERSE), data: 'void *' })

function functionsOf(library: LibraryHandle) {
  const handle = 'void *'
  const step = (name: string) => library.func(name, 'int', [handle, 'int'])
  return {
    start: library.func('pam_start', 'int', [
      'str',
      'str',
      koffi.pointer(CONVERSATION),
      koffi.out(koffi.pointer('void *')),
    ]),
    end: step('pam_end'),
    authenticate: step('pam_authenticate'),
    accountStatus: step('pam_acct_mgmt'),
    setCredentials: step('pam_setcred'),
    openSession: step('pam_open_session'),
    closeSession: step('pam_close_session'),
    setItem: library.func('pam_set_item', 'int', [handle, 'int', 'void *']),
    getItem: library.func('pam_get_item', 'int', [
      handle,
      'int',
      koffi.out(koffi.pointer('void *')),
    ]),
    environment: library.func('pam_getenvlist', 'void *', [handle]),
    putEnvironment: library.func('pam_putenv', 'int', [handle, 'str']),
    strerror: library.func('pam_strerror', 'str', [handle, 'int']),
  }
}

function memoryOf(libc: LibraryHandle) {
  return {
    calloc: libc.func('calloc', 'void *', ['size_t', 'size_t']),
    strdup: libc.func('strdup', 'void *', ['str']),
  }
}

/** Reads the strings of a null-terminated list. */
function stringsAt(list: bigint | null): string[] {
  const strings: string[] = []
  for (let index = 0; list !== null; index++) {
    const at: bigint | null = koffi.decode(list, index * koffi.sizeof('void *'), 'void *')
    if (at === null) break
    strings.push(koffi.decode.string(at))
  }
  return strings
}
