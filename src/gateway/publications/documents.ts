import { readFile } from 'node:fs/promises'
import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http'
import { join } from 'node:path'
import { type AppCodes, plainSignIn } from '../../auth/app-passes.ts'
import { comesFromUs } from '../../auth/clients.ts'
import type { Reader, SignIns } from '../../auth/sign-ins.ts'
import { asAtelierError, AtelierError } from '../../errors.ts'
import type { Client } from '../../nodes/peers/sealed-hops.ts'
import { appHostOf } from '../../publications/apps/app-host.ts'
import type { PublicationAccess } from '../../publications/publication-access.ts'
import {
  type Publication,
  publicationPage,
  publicationPath,
  type Version,
} from '../../publications/publication.ts'
import type { VersionFiles } from '../../publications/version-files.ts'
import type { Visits } from '../../publications/visits.ts'
import { ownAddress } from '../../sessions/web-apps/app-address.ts'
import { tryOr } from '../../system/fallbacks.ts'
import { SIGN_IN_PATH } from '../app-sign-in.ts'
import { redirectResponse, sendError, sendResponse } from '../proxy/error-responses.ts'
import { isNavigation } from '../proxy/navigation.ts'
import type { DocumentPasses } from './document-passes.ts'
import { findInsertion, HEAD_BYTES, notebookPage } from './own-pages.ts'
import { documentHeaders, sendFile, typeOf } from './send-file.ts'

const DOCUMENT_URL = /^\/p\/([a-z0-9-]{1,50})(?:\/\.view\/([\w.-]+))?(\/[^?#]*)?(\?[^#]*)?$/
const NOTEBOOK_URL = /^\/p\/\.notebook\/([\w-]+\.\w+)$/

interface DocumentsDeps {
  readonly access: Pick<PublicationAccess, 'require' | 'follow'>
  readonly files: Pick<VersionFiles, 'list' | 'read'>
  readonly visits: Visits
  readonly signIns: Pick<SignIns, 'reader' | 'readerWith' | 'used' | 'follow'>
  readonly passes: DocumentPasses
  readonly codes: Pick<AppCodes, 'create'>
  readonly clientOf: (request: IncomingMessage) => Client
  readonly domain: () => string | undefined
  /** The output folder of the build of the pages. */
  readonly webDirectory: string
  readonly onError: (error: unknown) => void
}

/** A request of a reader for a path of a publication. */
interface Reading {
  readonly request: IncomingMessage
  readonly response: ServerResponse
  readonly publication: Publication
  readonly reader: Reader
  /** The path below the publication, as it was sent. */
  readonly path: string
  readonly query: string
  readonly hasPass: boolean
}

/**
 * Serves the lasting addresses of publications, `/p/<id>/…`. A page is in a sandbox and sends no cookie, so the browser
 * opens it at `/p/<id>/.view/<pass>/…`, where its relative links carry the pass.
 */
export class Documents {
  readonly #deps: DocumentsDeps

  constructor(deps: DocumentsDeps) {
    this.#deps = deps
  }

  /** Returns a listener that serves publications, and passes all other requests to `control`. */
  before(control: RequestListener): RequestListener {
    return (request, response) => {
      if (!request.url?.startsWith('/p/')) return control(request, response)
      this.#respond(request, response).catch((thrown: unknown) => {
        if (asAtelierError(thrown).code === 'INTERNAL') this.#deps.onError(thrown)
        sendError(request, response, thrown)
      })
    }
  }

  async #respond(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { url = '', method } = request
    if (method !== 'GET' && method !== 'HEAD') throw new AtelierError('METHOD_NOT_ALLOWED')
    const [, id, pass, path, query = ''] = DOCUMENT_URL.exec(url) ?? []
    if (id === undefined) return this.#sendNotebookFile(request, response)
    const reader = await (pass === undefined
      ? this.#byCookie(request)
      : this.#byPass(request, id, pass))
    if (reader === undefined && !isNavigation(request))
      throw new AtelierError('PUBLICATION_NOT_FOUND')
    if (reader === undefined && pass === undefined) throw new AtelierError('NOT_SIGNED_IN')
    // The cookie decides at the plain address, as after a new sign-in or for a colleague who got this link.
    if (reader === undefined || path === undefined)
      return sendResponse(
        request,
        response,
        redirectResponse(302, publicationPath(id, (path ?? '/') + query)),
      )
    const publication = await this.#deps.access.require(id, reader.user)
    const reading = {
      request,
      response,
      publication,
      reader,
      path,
      query,
      hasPass: pass !== undefined,
    }
    const { current } = publication
    if (current?.form === 'app') return this.#openApp(reading)
    if (current === null || (path === '/' && current.form !== 'pages'))
      return redirect(reading, publicationPage(id))
    return this.#sendDocument(reading, current)
  }

  async #byCookie(request: IncomingMessage): Promise<Reader | undefined> {
    if (!comesFromUs(request, 'request')) throw new AtelierError('PUBLICATION_NOT_FOUND')
    return this.#deps.signIns.reader(request)
  }

  /** A tab opens only with the cookie too, so that an address that was passed on lets nobody in. */
  async #byPass(request: IncomingMessage, id: string, sealed: string): Promise<Reader | undefined> {
    const { passes, signIns, clientOf } = this.#deps
    const pass = passes.open(sealed)
    if (pass?.publication !== id || pass.address !== clientOf(request).address) return undefined
    const isTab = request.headers['sec-fetch-dest'] === 'document'
    const reader = await (isTab
      ? signIns.reader(request)
      : signIns.readerWith(pass.signIn, request))
    return reader?.signIn.id === pass.signIn.id ? reader : undefined
  }

  #openApp(reading: Reading): void {
    const { clientOf, codes, domain } = this.#deps
    const { request, publication, reader, path, query, hasPass } = reading
    const { id } = publication
    if (!isNavigation(request)) throw new AtelierError('PUBLICATION_NOT_FOUND')
    // A pass must never become a sign-in at the app.
    if (hasPass) return redirect(reading, publicationPath(id, path + query))
    const { host } = request.headers
    const { scheme } = clientOf(request)
    const address = ownAddress(appHostOf(id), { scheme, host }, domain())
    if (address === undefined) throw new AtelierError('APP_ADDRESS_MISSING')
    const home = new URL(`${scheme}://${host}`).origin
    const code = codes.create({ publication: id }, { signIn: reader.signIn, home }, path + query)
    redirect(reading, `${address}${SIGN_IN_PATH}?code=${code}`)
  }

  async #sendDocument(reading: Reading, version: Version): Promise<void> {
    const { files, passes, signIns, access, visits, clientOf } = this.#deps
    const { request, response, publication, reader, path, query, hasPass } = reading
    const list = await files.list(version.id)
    const wanted = tryOr(() => decodeURIComponent(path.slice(1)), '\0')
    const file = list.get(wanted === '' ? version.entry : wanted.replace(/\/$/, '/index.html'))
    if (file === undefined) {
      if (list.has(`${wanted}/index.html`))
        return redirect(reading, publicationPath(publication.id, `${path}/${query}`))
      throw new AtelierError(
        'NOT_FOUND',
        'This publication has no such file. Its owner may have published another version.',
      )
    }
    const { address } = clientOf(request)
    const isNotebook = query === '?show' && /\.ipynb$/i.test(file.path)
    const isPage =
      isNavigation(request) && (isNotebook || typeOf(file.path).startsWith('text/html'))
    if (isPage && !hasPass) {
      signIns.used(reader.signIn)
      const pass = passes.seal({
        publication: publication.id,
        address,
        signIn: plainSignIn(reader.signIn),
      })
      return redirect(reading, publicationPath(publication.id, `/.view/${pass}${path}${query}`))
    }
    if (isPage || file.path === version.entry) visits.note(publication, reader.user, address)
    if (isPage && isNotebook) {
      const headers = documentHeaders('text/html; charset=utf-8', false)
      return sendResponse(request, response, {
        status: 200,
        headers,
        body: notebookPage(publication.name),
      })
    }
    const end = () => response.destroy()
    const leaves = [signIns.follow(reader, end), access.follow(publication, reader.user, end)]
    response.once('close', () => leaves.forEach((leave) => leave()))
    const showsDate = file.path === version.entry && version.source !== null
    const { offset, size } = file
    const head =
      isPage &&
      (await Array.fromAsync(files.read(version.id, offset, offset + Math.min(size, HEAD_BYTES))))
    const insertion = head
      ? findInsertion(Buffer.concat(head), showsDate ? version.job?.endedAt : undefined)
      : undefined
    await sendFile(files, reading, { version: version.id, file, isForPage: hasPass, insertion })
  }

  async #sendNotebookFile(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const [, name] = NOTEBOOK_URL.exec(request.url ?? '') ?? []
    if (name === undefined) throw new AtelierError('PUBLICATION_NOT_FOUND')
    const path = join(this.#deps.webDirectory, 'notebook', name)
    const content = await readFile(path).catch(() => Promise.reject(new AtelierError('NOT_FOUND')))
    response.writeHead(200, {
      ...documentHeaders(typeOf(name), true),
      'cache-control': 'public, max-age=3600',
    })
    response.end(content)
  }
}

function redirect({ request, response }: Reading, location: string): void {
  sendResponse(request, response, redirectResponse(302, location))
}
