import { equal } from 'node:assert/strict'
import { fileURLToPath } from 'node:url'
import { execa } from 'execa'
import { type Browser, chromium, type Page } from 'playwright-core'
import type { ApiUser } from '../../test/fixtures/api.ts'

const MAIN = fileURLToPath(new URL('../../src/main.js', import.meta.url))

interface UserDeps {
  readonly name: string
  readonly uid: number
  readonly home: string
  readonly api: ApiUser
  readonly token: string
}

/** A signed-in user with a shell, the API, the command line and a browser. */
export class User {
  readonly #deps: UserDeps
  #browser: Browser | undefined
  #page: Page | undefined

  constructor(deps: UserDeps) {
    this.#deps = deps
  }

  get home(): string {
    return this.#deps.home
  }

  /** The tab that `open` has made. */
  get page(): Page {
    if (this.#page === undefined) throw new Error('no tab is open')
    return this.#page
  }

  /** Runs a line of bash in the home, and returns its output. */
  async shell(line: string): Promise<string> {
    return (await execa('bash', ['--norc', '-eo', 'pipefail', '-c', line], this.#options())).stdout
  }

  /** Runs a program without a shell, and returns the size of its output. */
  async run(program: string, ...args: readonly string[]): Promise<number> {
    const child = execa(program, args, { ...this.#options(), buffer: { stdout: false } })
    let bytes = 0
    child.stdout.on('data', (chunk: Buffer) => (bytes += chunk.length))
    await child
    return bytes
  }

  command(...args: readonly string[]): Promise<number> {
    return this.run(process.execPath, MAIN, ...args)
  }

  /** Gives the user what root has written into the home, and puts it on the disk. */
  async own(): Promise<void> {
    const { uid, home } = this.#deps
    await execa('chown', ['-R', `${uid}:${uid}`, home])
    await execa('sync', ['--file-system', home])
  }

  async call<T>(method: string, path: string, body?: object): Promise<T> {
    const response = await this.#deps.api.request<T>(method, `/api/v1${path}`, body)
    if (response.status >= 300) throw new Error(`${path}: ${JSON.stringify(response.body)}`)
    return response.body
  }

  /** Sends a request with curl, as scripts do for files, and returns the size of the answer. */
  curl(path: string, ...args: readonly string[]): Promise<number> {
    const { address, cookie } = this.#deps.api
    return this.run('curl', '-fsS', '-H', `cookie: ${cookie}`, ...args, `${address}/api/v1${path}`)
  }

  /** Opens a page in a new tab, whose browser has Atelier's scripts in its cache. */
  async open(path: string): Promise<Page> {
    const { api } = this.#deps
    this.#browser ??= await chromium.launch({
      executablePath: '/usr/bin/chromium',
      args: ['--no-sandbox', '--disable-gpu'],
    })
    const [name = '', value = ''] = api.cookie.split('=')
    const context =
      this.#page?.context() ??
      (await this.#browser.newContext({ baseURL: api.address, reducedMotion: 'reduce' }))
    context.setDefaultTimeout(90_000)
    await context.addCookies([{ name, value, url: api.address }])
    await this.#page?.close()
    this.#page = await context.newPage()
    await this.#page.goto(path, { waitUntil: 'commit' })
    return this.#page
  }

  /** Ends the browser, because even its empty windows use the processor. */
  async closeBrowser(): Promise<void> {
    await this.#browser?.close()
    this.#browser = this.#page = undefined
  }

  /** Leaves the page, so that it does no work while the plain tool is timed. */
  async leave(): Promise<void> {
    await this.#page?.goto('about:blank')
  }

  async requireFiles(folder: string, count: number): Promise<void> {
    equal(await this.shell(`find ${folder} -type f | wc -l`), String(count))
  }

  #options() {
    const { uid, home, api, token } = this.#deps
    const env = {
      HOME: home,
      PATH: process.env['PATH'],
      ATELIER_ADDRESS: api.address,
      ATELIER_TOKEN: token,
    }
    return { uid, gid: uid, cwd: home, env, extendEnv: false }
  }
}
