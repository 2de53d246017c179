import { tryOr } from '../../system/fallbacks.ts'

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

/** Returns the time zone that a text names: by its name, its city, or a part of only one name. */
export function findTimeZone(text: string): string | undefined {
  const all = listTimeZones([])
  const only = (zones: readonly string[]) => (zones.length === 1 ? zones[0] : undefined)
  const named = all.filter((zone) => `/${toWords(zone)}`.endsWith(`/${toWords(text)}`))
  // Schedules may have names that browsers know but do not list, such as US/Eastern.
  if (named.length !== 1 && isKnown(text.trim())) return text.trim()
  return only(named) ?? only(all.filter((zone) => matchesTimeZone(zone, text)))
}

function isKnown(timeZone: string): boolean {
  return tryOr(() => Boolean(new Intl.DateTimeFormat('en', { timeZone })), false)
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
