type View = 'picture' | 'notebook' | 'table' | 'markdown' | 'page' | 'text'

const VIEWS: Readonly<Record<string, View>> = {
  avif: 'picture',
  bmp: 'picture',
  gif: 'picture',
  ico: 'picture',
  jpeg: 'picture',
  jpg: 'picture',
  png: 'picture',
  svg: 'picture',
  webp: 'picture',
  ipynb: 'notebook',
  csv: 'table',
  parquet: 'table',
  pq: 'table',
  psv: 'table',
  tab: 'table',
  tsv: 'table',
  xlsm: 'table',
  xlsx: 'table',
  md: 'markdown',
  htm: 'page',
  html: 'page',
}

/** Returns how to show a file, by the extension of its name. Everything unknown may be text. */
export function chooseView(name: string): View {
  const extension = extensionOf(name)
  return (Object.hasOwn(VIEWS, extension) && VIEWS[extension]) || 'text'
}

/** Returns the extension of a file name in lower case, without the dot. */
export function extensionOf(name: string): string {
  return /\.([a-z\d]+)$/i.exec(name)?.[1]?.toLowerCase() ?? ''
}
