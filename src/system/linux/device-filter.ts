import { closeSync, openSync } from 'node:fs'
import { arch } from 'node:os'
import { getSystemErrorName } from 'node:util'
import koffi from 'koffi'
import { loadLibrary } from './libc.ts'

/** Character devices of one driver: all minor numbers from 0 to `last`, except those in `allowed`. */
export interface DeniedDevices {
  readonly major: number
  readonly last: number
  readonly allowed: readonly number[]
}

/**
 * Denies devices to the processes of a cgroup of version 2, which has no file for this and needs an eBPF program. The
 * program lasts as long as the cgroup, and filters of its parents still apply. Throws an Error if the kernel refuses.
 */
export function attachDeviceFilter(cgroup: string, denied: DeniedDevices): void {
  const code = filterCode(denied)
  // The fields of bpf_attr in linux/bpf.h: type, number of instructions, their address, and that of the licence.
  const load = Buffer.alloc(24)
  const memory = Buffer.alloc(code.length + 1)
  code.copy(memory)
  load.writeUInt32LE(BPF.typeCgroupDevice, 0)
  load.writeUInt32LE(code.length / INSTRUCTION_BYTES, 4)
  load.writeBigUInt64LE(koffi.address(memory), 8)
  load.writeBigUInt64LE(koffi.address(memory) + BigInt(code.length), 16)
  const program = bpf(BPF.load, load, memory)
  let folder: number | undefined
  try {
    folder = openSync(cgroup, 'r')
    const attach = Uint32Array.of(folder, program, BPF.attachCgroupDevice, BPF.allowMulti)
    bpf(BPF.attach, Buffer.from(attach.buffer))
  } finally {
    closeSync(program)
    if (folder !== undefined) closeSync(folder)
  }
}

const BPF = { load: 5, attach: 8, typeCgroupDevice: 15, attachCgroupDevice: 6, allowMulti: 2 }
const SYSCALLS: Readonly<Record<string, number>> = { x64: 321, arm64: 280 }

/** Calls bpf(2). `referred` is memory whose address is in `attributes`; as an argument, it is not collected too early. */
function bpf(command: number, attributes: Buffer, referred: Buffer | null = null): number {
  const number = SYSCALLS[arch()]
  if (number === undefined) throw new Error(`Atelier cannot filter devices on ${arch()}`)
  const types = ['long', 'long', 'void *', 'long', 'void *']
  const syscall = loadLibrary('libc.so.6').func('syscall', 'long', types)
  const result: number = syscall(number, command, attributes, attributes.length, referred)
  if (result < 0) throw new Error(`bpf(2) failed with ${getSystemErrorName(-koffi.errno())}`)
  return result
}

const INSTRUCTION_BYTES = 8
const OP = {
  load: 0x61,
  and: 0x57,
  set: 0xb7,
  exit: 0x95,
  ifEqual: 0x15,
  ifOther: 0x55,
  ifAbove: 0x25,
}
const CHARACTER_DEVICE = 2

/** Returns the program. Register 1 points to the kind of device, its major and its minor. Register 0 is the verdict. */
function filterCode({ major, last, allowed }: DeniedDevices): Buffer {
  const [kind, itsMajor, minor] = [2, 3, 4] as const
  const reasonsToAllow = [
    [OP.ifOther, kind, CHARACTER_DEVICE],
    [OP.ifOther, itsMajor, major],
    [OP.ifAbove, minor, last],
    ...allowed.map((each) => [OP.ifEqual, minor, each] as const),
  ] as const
  return Buffer.concat([
    ...[kind, itsMajor, minor].map((to, word) => instruction(OP.load, to | (1 << 4), word * 4, 0)),
    // The upper half says whether the process reads, writes or creates the device.
    instruction(OP.and, kind, 0, 0xffff),
    instruction(OP.set, 0, 0, 1),
    // Each of them jumps to the exit.
    ...reasonsToAllow.map(([op, register, value], place) =>
      instruction(op, register, reasonsToAllow.length - place, value),
    ),
    instruction(OP.set, 0, 0, 0),
    instruction(OP.exit, 0, 0, 0),
  ])
}

function instruction(op: number, registers: number, offset: number, value: number): Buffer {
  const bytes = Buffer.alloc(INSTRUCTION_BYTES)
  bytes.writeUInt8(op, 0)
  bytes.writeUInt8(registers, 1)
  bytes.writeInt16LE(offset, 2)
  bytes.writeInt32LE(value, 4)
  return bytes
}
