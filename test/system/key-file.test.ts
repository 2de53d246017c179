import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { dirname } from 'node:path'
import { getegid } from 'node:process'
import t from 'tap'
import { makeKeyFile, readKeyFile } from '../../src/system/files/key-file.ts'

t.test('a key file is readable by its account, and by a group if one is given', async (t) => {
  const directory = t.testdir()
  makeKeyFile(`${directory}/own`)
  makeKeyFile(`${directory}/shared`, { gid: getegid?.() })
  t.equal(fs.statSync(`${directory}/own`).mode & 0o777, 0o600)
  t.equal(fs.statSync(`${directory}/shared`).mode & 0o777, 0o640)
  t.notSame(readKeyFile(`${directory}/own`), readKeyFile(`${directory}/shared`))
  fs.writeFileSync(`${directory}/short`, 'short\n')
  t.throws(() => readKeyFile(`${directory}/short`), /short does not contain a key of 32 bytes/)
})

t.test('on a full disk no key is left behind, and the next start creates it', async (t) => {
  const directory = t.testdir()
  const file = `${directory}/a.key`
  const { writeFileSync } = fs
  const onFullDisk = {
    writeFileSync: (...[path, , options]: Parameters<typeof fs.writeFileSync>) => {
      writeFileSync(path, 'half', options)
      throw Object.assign(new Error('no space'), { code: 'ENOSPC' })
    },
  }
  t.throws(() => withFs(onFullDisk, () => makeKeyFile(file)), { code: 'ENOSPC' })
  t.same(fs.readdirSync(directory), [])
  makeKeyFile(file)
  t.same(fs.readdirSync(directory), ['a.key'])
})

t.test('if two processes create a key at once, the later one keeps the earlier key', async (t) => {
  const file = `${t.testdir()}/a.key`
  const { linkSync } = fs
  let earlier: Buffer | undefined
  const whileAnotherDoes = {
    linkSync: (...paths: Parameters<typeof linkSync>) => {
      withFs({ linkSync }, () => makeKeyFile(file))
      earlier = readKeyFile(file)
      linkSync(...paths)
    },
  }
  withFs(whileAnotherDoes, () => makeKeyFile(file))
  t.ok(earlier)
  t.same(readKeyFile(file), earlier)
  t.same(fs.readdirSync(dirname(file)), ['a.key'])
})

/** Calls `run` while these functions replace those of node:fs in all modules. */
function withFs(functions: Partial<typeof fs>, run: () => void): void {
  const replaced = Object.keys(functions).map((name) => [name, Reflect.get(fs, name)] as const)
  Object.assign(fs, functions)
  syncBuiltinESMExports()
  try {
    run()
  } finally {
    Object.assign(fs, Object.fromEntries(replaced))
    syncBuiltinESMExports()
  }
}
