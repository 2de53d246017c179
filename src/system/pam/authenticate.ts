// Handles one sign-in attempt. The attempt comes on standard input, which other users cannot read, and the result goes
// to standard output, both as JSON. The process then exits, which frees everything that PAM's modules left in memory.
import { constants, fstatSync, openSync, readFileSync, readSync, writeSync } from 'node:fs'
import { exit, kill, pid } from 'node:process'
import { makeRoom, passwdEntry } from '../linux/libc.ts'
import { type PamText, type PamTransaction, startPam } from '../linux/pam.ts'
import { PAM } from '../linux/pam-codes.ts'
import { serviceTrouble } from './service-files.ts'
import {
  asksForPassword,
  type Attempt,
  type AttemptOutcome,
  type AttemptText,
  CONVERSATION_DESCRIPTOR,
} from './attempt.ts'

/**
 * A password that no account has, the same as in sshd. With it, barred accounts take as long as others and reveal
 * nothing.
 */
const IMPOSSIBLE = '\b\n\r\x7fINCORRECT'

/** Tickets of Active Directory list their user's groups, and have up to 48 kB. */
const TICKET_BYTES = 64 * 1024

/** Returns a function that answers one prompt with the password, and passes all other texts to the user if it can. */
function conversation({ password, converses }: Attempt): (said: PamText) => string | undefined {
  const answered = new Set<string>()
  let isPasswordUsed = false
  return (said) => {
    const isPrompt = said.style === 'secret' || said.style === 'visible'
    const isRepeated = isPrompt && answered.has(said.text)
    if (isPrompt) answered.add(said.text)
    if (!isPasswordUsed && (converses ? asksForPassword(said) : said.style === 'secret')) {
      isPasswordUsed = true
      return password
    }
    return converses ? passToUser({ ...said, isRepeated }, isPrompt) : undefined
  }
}

function passToUser(said: AttemptText, isPrompt: boolean): string | undefined {
  try {
    writeSync(CONVERSATION_DESCRIPTOR, `${JSON.stringify(said)}\n`)
    return isPrompt ? JSON.parse(readLine()) : undefined
  } catch {
    // The caller has ended. If this returned to PAM, pam_faillock would count a failed sign-in.
    kill(pid, 'SIGKILL')
    return undefined
  }
}

function readLine(): string {
  let line = Buffer.alloc(0)
  while (!line.includes('\n')) {
    const part = Buffer.alloc(4096)
    const length = readSync(CONVERSATION_DESCRIPTOR, part)
    if (length === 0) throw new Error('The conversation has ended.')
    line = Buffer.concat([line, part.subarray(0, length)])
  }
  return line.toString()
}

/** Returns the file of Kerberos tickets that the modules write, which the end of the transaction may delete. */
function ticketOf(pam: PamTransaction): string | undefined {
  if (pam.establishCredentials() !== PAM.success) return undefined
  const [, path = ''] = /^KRB5CCNAME=(?:FILE:)?(\/.*)$/m.exec(pam.environment().join('\n')) ?? []
  try {
    // The user can replace that file, and root must not read another one for the user.
    const file = openSync(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK)
    const found = fstatSync(file)
    const isOwn = found.isFile() && found.uid === passwdEntry(pam.user)?.uid
    return isOwn && found.size <= TICKET_BYTES ? readFileSync(file, 'base64') : undefined
  } catch {
    return undefined
  }
}

function attempt(given: Attempt): AttemptOutcome {
  const { service, remoteHost, minimumUid } = given
  // Modules such as pam_oath and pam_faillock compare names exactly, so another spelling would escape their rules.
  const user = passwdEntry(given.user)?.name ?? given.user
  const trouble = serviceTrouble(service)
  if (trouble !== undefined) return { outcome: 'trouble', why: trouble }
  const mayNot = (name: string) => {
    const uid = passwdEntry(name)?.uid
    return uid !== undefined && (uid === 0 || uid < minimumUid)
  }
  const isBarred = mayNot(user)
  const answerTo = conversation(given)
  const converse = (said: PamText) => {
    const answer = answerTo(said)
    return isBarred && answer !== undefined ? IMPOSSIBLE : answer
  }
  const pam = startPam({ service, user, remoteHost, converse })
  let step: 'authenticate' | 'account' = 'authenticate'
  let code = pam.authenticate()
  if (code === PAM.success) {
    step = 'account'
    code = pam.accountStatus()
  }
  const name = pam.user
  const words = pam.describe(code)
  const ticket = code === PAM.success && given.wantsTicket ? ticketOf(pam) : undefined
  pam.end(code)
  const account = passwdEntry(name)
  const facts = { step, code, words, told: pam.told, failDelayMs: pam.failDelay / 1000 }
  if (pam.isAskedTooMuch) {
    const why = `The PAM service ${service} asks for more than a password: ${pam.told.join(' ')} The client, node or Launcher of this sign-in cannot answer further prompts.`
    return { outcome: 'trouble', why, isTried: true }
  }
  if (code !== PAM.success || isBarred || account === undefined || mayNot(name)) {
    return { outcome: 'refused', isBarred: isBarred || mayNot(name), ...facts }
  }
  return { outcome: 'signed in', user: account.name, ...(ticket && { ticket }) }
}

makeRoom()
let answer: AttemptOutcome
try {
  answer = attempt(JSON.parse(readFileSync(0, 'utf8')))
} catch (error) {
  // The message must not contain the input, because that includes the password.
  const isSyntax = error instanceof SyntaxError
  answer = { outcome: 'trouble', why: isSyntax ? 'The input is not valid JSON.' : String(error) }
}
writeSync(1, JSON.stringify(answer))
exit(0)
