// Proves from the system calls of its threads that a program waits for the keyboard (proc_pid_syscall(5)).
import { readFileSync, readlinkSync } from 'node:fs'
import { arch } from 'node:process'
import { readGone, readSystemCalls } from './process-files.ts'

/** What can wake a thread: only the keyboard, only another thread or a child process, or anything else. */
type Wait = 'keyboard' | 'program' | 'other'

type Call = 'read' | 'select' | 'epoll' | 'futex' | 'wait'

/** The numbers of the calls in which a thread can wait, by processor. poll(2) keeps its descriptors in the program's memory. */
const CALLS: Readonly<Record<string, Readonly<Record<string, Call>>>> = {
  x64: {
    0: 'read',
    19: 'read',
    23: 'select',
    270: 'select',
    232: 'epoll',
    281: 'epoll',
    202: 'futex',
    61: 'wait',
    247: 'wait',
  },
  arm64: {
    63: 'read',
    65: 'read',
    72: 'select',
    22: 'epoll',
    98: 'futex',
    260: 'wait',
    95: 'wait',
  },
}

const TERMINAL = /^\/dev\/(?:pts\/\d+|tty)$/
/** The descriptors with which an event loop wakes itself, or hears of its children. Sockets and timers are not among them. */
const INTERNAL = /^(?:pipe:\[\d+\]|anon_inode:\[eventfd\])$/
/** FUTEX_WAIT and FUTEX_WAIT_BITSET, and the mask that removes the flags from an operation. */
const FUTEX_WAITS = [0n, 9n]
const FUTEX_OPERATION = 0x7fn
const MAX_PROCESSES = 32
const MAX_WATCHED = 64

/**
 * Returns whether nothing but a key can make these processes continue: one thread waits for a terminal, and all others
 * wait for each other without a timeout. Returns false if anything cannot be read.
 */
export function waitForKeyboard(pids: readonly number[]): boolean {
  if (pids.length > MAX_PROCESSES) return false
  const waits = pids.flatMap(
    (pid) => readSystemCalls(pid)?.map((line) => classify(pid, line)) ?? 'other',
  )
  return waits.includes('keyboard') && !waits.includes('other')
}

/** Returns whether a process waits for input only until a timeout, as bash does in `read -t`. */
export function hasCountdown(pid: number): boolean {
  return (readSystemCalls(pid) ?? [])
    .map(parseCall)
    .some(({ call, args: [, , , , timeout = 0n] }) => call === 'select' && timeout !== 0n)
}

/** `line` has the number of a call and its arguments, or `running`. */
function parseCall(line: string): { call: Call | undefined; args: readonly bigint[] } {
  const [number = '', ...words] = line.trim().split(' ')
  return { call: CALLS[arch]?.[number], args: words.map(BigInt) }
}

function classify(pid: number, line: string): Wait {
  const { call, args } = parseCall(line)
  const [first = 0n, second = 0n, third = 0n, fourth = 0n, fifth = 0n] = args
  const onDescriptor = (descriptor: bigint) =>
    TERMINAL.test(targetOf(pid, descriptor)) ? 'keyboard' : 'other'
  switch (call) {
    case 'read':
      return onDescriptor(first)
    case 'select':
      // With one descriptor, the set to read can only contain the standard input.
      return first === 1n && second !== 0n && third === 0n && fifth === 0n
        ? onDescriptor(0n)
        : 'other'
    case 'epoll':
      return BigInt.asIntN(32, fourth) < 0 ? classifyEpoll(pid, first) : 'other'
    case 'futex':
      return FUTEX_WAITS.includes(second & FUTEX_OPERATION) && fourth === 0n ? 'program' : 'other'
    case 'wait':
      return 'program'
    case undefined:
      return 'other'
  }
}

function classifyEpoll(pid: number, descriptor: bigint): Wait {
  const facts = readGone(() => readFileSync(`/proc/${pid}/fdinfo/${descriptor}`, 'latin1'))
  const watched = [...(facts ?? '').matchAll(/^tfd: +(\d+)/gm)]
  if (facts === undefined || watched.length > MAX_WATCHED) return 'other'
  const targets = watched
    .map(([, number = '']) => targetOf(pid, BigInt(number)))
    .filter((target) => !INTERNAL.test(target))
  if (targets.length === 0) return 'program'
  return targets.every((target) => TERMINAL.test(target)) ? 'keyboard' : 'other'
}

function targetOf(pid: number, descriptor: bigint): string {
  return readGone(() => readlinkSync(`/proc/${pid}/fd/${descriptor}`)) ?? ''
}
