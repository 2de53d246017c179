/** An element as xml2js parses it: attributes in `$`, text in `_`, and a list for each name of children, without prefixes. */
export type XmlElement = Readonly<Record<string, unknown>>

/** Parses a document in the same form as the SAML library. Its only child is the root element. Throws if it is no XML. */
export async function parseXml(text: string): Promise<XmlElement> {
  const { parseStringPromise, processors } = await import('./libraries.ts')
  const options = { explicitCharkey: true, tagNameProcessors: [processors.stripPrefix] }
  return ((await parseStringPromise(text, options)) as XmlElement | null) ?? {}
}

/** Returns the elements at the end of a path of names. */
export function elementsAt(element: XmlElement, ...path: readonly string[]): readonly XmlElement[] {
  return path.reduce<readonly XmlElement[]>(
    (parents, name) =>
      parents
        .flatMap((parent): unknown => parent[name] ?? [])
        // An empty element is parsed as text.
        .map((child) => (typeof child === 'object' ? (child as XmlElement) : {})),
    [element],
  )
}

export function attributeOf(element: XmlElement, name: string): string | undefined {
  return (element['$'] as Readonly<Record<string, string>> | undefined)?.[name]
}

/** Returns the text of an element, without the white space around it. */
export function textOf(element: XmlElement): string {
  const text = element['_']
  return typeof text === 'string' ? text.trim() : ''
}
