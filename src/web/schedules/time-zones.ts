/** The current names of the time zones that Chromium lists under an earlier one. */
const RENAMED = new Map([
  ['Africa/Asmera', 'Africa/Asmara'],
  ['America/Godthab', 'America/Nuuk'],
  ['Asia/Calcutta', 'Asia/Kolkata'],
  ['Asia/Katmandu', 'Asia/Kathmandu'],
  ['Asia/Rangoon', 'Asia/Yangon'],
  ['Asia/Saigon', 'Asia/Ho_Chi_Minh'],
  ['Atlantic/Faeroe', 'Atlantic/Faroe'],
  ['Europe/Kiev', 'Europe/Kyiv'],
  ['Pacific/Enderbury', 'Pacific/Kanton'],
  ['Pacific/Ponape', 'Pacific/Pohnpei'],
  ['Pacific/Truk', 'Pacific/Chuuk'],
])
const EARLIER = new Map([...RENAMED].map(([earlier, current]) => [current, earlier]))

/** Returns the names of all time zones, with these ones first. */
export function listTimeZones(first: readonly string[]): string[] {
  const all = Intl.supportedValuesOf('timeZone').map((zone) => RENAMED.get(zone) ?? zone)
  return [...new Set([...first, 'UTC', ...all.toSorted()])]
}

/** True if the current or the earlier name of a time zone contains the text, such as "new york" or "São Paulo". */
export function matchesTimeZone(zone: string, text: string): boolean {
  return [zone, EARLIER.get(zone) ?? zone].some((name) => toWords(name).includes(toWords(text)))
}

function toWords(text: string): string {
  const plain = text.normalize('NFD').replaceAll(/\p{M}/gu, '')
  return plain
    .toLowerCase()
    .replaceAll(/[\s_-]+/g, ' ')
    .trim()
}
