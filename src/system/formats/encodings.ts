/** The encodings that users can choose, by their labels in the WHATWG Encoding Standard. */
export const ENCODINGS = {
  'utf-8': { name: 'UTF-8' },
  'utf-16le': { name: 'UTF-16 LE' },
  'utf-16be': { name: 'UTF-16 BE' },
  'windows-1252': { name: 'Windows-1252', script: 'Western' },
  'iso-8859-15': { name: 'ISO 8859-15', script: 'Western' },
  macintosh: { name: 'Mac Roman', script: 'Western' },
  'windows-1250': { name: 'Windows-1250', script: 'Central European' },
  'iso-8859-2': { name: 'ISO 8859-2', script: 'Central European' },
  'windows-1257': { name: 'Windows-1257', script: 'Baltic' },
  'windows-1251': { name: 'Windows-1251', script: 'Cyrillic' },
  'iso-8859-5': { name: 'ISO 8859-5', script: 'Cyrillic' },
  'koi8-r': { name: 'KOI8-R', script: 'Cyrillic' },
  'windows-1253': { name: 'Windows-1253', script: 'Greek' },
  'windows-1254': { name: 'Windows-1254', script: 'Turkish' },
  'windows-1255': { name: 'Windows-1255', script: 'Hebrew' },
  'windows-1256': { name: 'Windows-1256', script: 'Arabic' },
  'windows-1258': { name: 'Windows-1258', script: 'Vietnamese' },
  'windows-874': { name: 'Windows-874', script: 'Thai' },
  shift_jis: { name: 'Shift JIS', script: 'Japanese' },
  'euc-jp': { name: 'EUC-JP', script: 'Japanese' },
  gb18030: { name: 'GB 18030', script: 'Simplified Chinese' },
  big5: { name: 'Big5', script: 'Traditional Chinese' },
  'euc-kr': { name: 'EUC-KR', script: 'Korean' },
} as const satisfies Record<string, { name: string; script?: string }>

export type Encoding = keyof typeof ENCODINGS

export function isEncoding(label: string): label is Encoding {
  return Object.hasOwn(ENCODINGS, label)
}
