import { X509Certificate } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import type { Config } from '../../config.ts'
import { PROVIDER_URL } from '../../config/tables/auth-table.ts'
import { tryOr } from '../../system/fallbacks.ts'
import { Misconfigured } from '../openid/failures.ts'
import { fetchFromProvider } from '../openid/provider-fetch.ts'
import { attributeOf, elementsAt, parseXml, textOf, type XmlElement } from './xml.ts'

const TIMEOUT_MS = 10_000
/** The metadata of one provider has some 10 kB. That of a whole federation has many MB. */
const MAX_BYTES = 1_000_000
const REDIRECT_BINDING = 'urn:oasis:names:tc:SAML:2.0:bindings:HTTP-Redirect'

/** What an identity provider publishes about itself. */
export interface ProviderMetadata {
  readonly entityId: string
  /** The page to which browsers take a request. */
  readonly signInUrl: string
  /** The certificates with which it may sign, in PEM. During a rollover there are several. */
  readonly certificates: readonly string[]
}

type MetadataKeys = Pick<Config['auth'], 'saml_metadata_url' | 'saml_metadata_file'>

/** Returns the configured URL or file of the provider's metadata. */
export function metadataSource(auth: MetadataKeys): string {
  return auth.saml_metadata_url ?? auth.saml_metadata_file ?? ''
}

/** Reads the metadata from its URL or file. Throws `Misconfigured`, or the error of the network. */
export async function readMetadata(place: string): Promise<ProviderMetadata> {
  const text = await (place.startsWith('/') ? fromFile(place) : fromUrl(place))
  const document = await parseXml(text).catch(() => {
    throw new Misconfigured(`${place} is not XML. It must be the SAML metadata of the provider.`)
  })
  return metadataIn(document, place)
}

async function fromFile(file: string): Promise<string> {
  return readFile(file, 'utf8').catch((error: Error) => {
    throw new Misconfigured(`The node cannot read the metadata: ${error.message}`)
  })
}

async function fromUrl(url: string): Promise<string> {
  // Only TLS protects the certificates, and a redirect could leave it.
  const response = await fetchFromProvider(url, {
    method: 'GET',
    headers: {},
    body: undefined,
    redirect: 'manual',
    signal: AbortSignal.timeout(TIMEOUT_MS),
  })
  const { status, body, headers } = response
  if (status !== 200 || body === null) {
    await body?.cancel()
    if (status >= 500) throw new Error(`${url} responds with the status ${status}.`)
    const target = headers.get('location')
    const fix = target === null ? '' : ` It leads to ${target}. Configure the final URL.`
    throw new Misconfigured(`${url} responds with the status ${status}.${fix}`)
  }
  const chunks: Uint8Array[] = []
  let bytes = 0
  for await (const chunk of body as AsyncIterable<Uint8Array>) {
    bytes += chunk.length
    if (bytes > MAX_BYTES) {
      throw new Misconfigured(`${url} has more than 1 MB. Use the metadata of one provider.`)
    }
    chunks.push(chunk)
  }
  return Buffer.concat(chunks).toString()
}

function metadataIn(document: XmlElement, place: string): ProviderMetadata {
  const wrong = (problem: string) => new Misconfigured(`The metadata in ${place} ${problem}`)
  const groups = elementsAt(document, 'EntitiesDescriptor')
  const entities = [document, ...groups]
    .flatMap((parent) => elementsAt(parent, 'EntityDescriptor'))
    .filter((entity) => elementsAt(entity, 'IDPSSODescriptor').length > 0)
  const [entity = {}] = entities
  const entityId = attributeOf(entity, 'entityID')
  if (entities.length !== 1 || !entityId) {
    throw wrong(`describes ${entities.length} identity providers. It must describe exactly one.`)
  }
  const end = [...groups, entity]
    .map((element) => attributeOf(element, 'validUntil') ?? '')
    .find((time) => Date.parse(time) < Date.now())
  if (end !== undefined) throw wrong(`expired at ${end}. Get the current metadata.`)

  const signInUrl = elementsAt(entity, 'IDPSSODescriptor', 'SingleSignOnService')
    .filter((service) => attributeOf(service, 'Binding') === REDIRECT_BINDING)
    .map((service) => attributeOf(service, 'Location') ?? '')
    .find((url) => PROVIDER_URL.test(url) && URL.canParse(url))
  if (signInUrl === undefined) {
    throw wrong('has no SingleSignOnService with the binding HTTP-Redirect and a URL of https.')
  }
  const certificates = elementsAt(entity, 'IDPSSODescriptor', 'KeyDescriptor')
    .filter((key) => attributeOf(key, 'use') !== 'encryption')
    .flatMap((key) => elementsAt(key, 'KeyInfo', 'X509Data', 'X509Certificate'))
    .flatMap((certificate) => asPem(textOf(certificate)) ?? [])
  if (certificates.length === 0) throw wrong('has no readable certificate for signing.')
  return { entityId, signInUrl, certificates }
}

function asPem(base64: string): string | undefined {
  return tryOr(() => new X509Certificate(Buffer.from(base64, 'base64')).toString(), undefined)
}
