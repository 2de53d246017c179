import { IDE_NAMES, type BuiltInIde } from '../../config/ide-names.ts'
import { tryJson } from '../../system/fallbacks.ts'

/** The colour schemes; `auto` follows the system. */
export const COLOURS = ['auto', 'light', 'dark'] as const
export const DENSITIES = ['comfortable', 'compact'] as const
export const OPENS_IN = ['new-tab', 'same-tab'] as const

export interface Settings {
  readonly colours: (typeof COLOURS)[number]
  readonly density: (typeof DENSITIES)[number]
  readonly openIn: (typeof OPENS_IN)[number]
  /** True to show browser notifications about sessions and jobs. */
  readonly notify: boolean
  /** True to enable single-key shortcuts such as `n`. */
  readonly shortcuts: boolean
  /** The preselected IDE for a new session; null for the last chosen one. */
  readonly ide: BuiltInIde | null
  /** The id of the preselected Python; null for the last chosen one, empty for the default. */
  readonly python: string | null
  /** The id of the preselected R; null for the last chosen one, empty for the default. */
  readonly r: string | null
}

export const DEFAULT_SETTINGS: Settings = {
  colours: 'auto',
  density: 'comfortable',
  openIn: 'new-tab',
  notify: false,
  shortcuts: true,
  ide: null,
  python: null,
  r: null,
}

const MAX_ID_LENGTH = 1000

/** Parses stored settings; ignores unknown settings and invalid values. */
export function parseSettings(text: string | null): Settings {
  const stored = storedObject(text)
  const { colours, density, openIn, notify, shortcuts, ide } = DEFAULT_SETTINGS
  return {
    colours: oneOf(COLOURS, stored['colours']) ?? colours,
    density: oneOf(DENSITIES, stored['density']) ?? density,
    openIn: oneOf(OPENS_IN, stored['openIn']) ?? openIn,
    notify: booleanOr(stored['notify'], notify),
    shortcuts: booleanOr(stored['shortcuts'], shortcuts),
    ide: oneOf(IDE_NAMES, stored['ide']) ?? ide,
    python: idOrNull(stored['python']),
    r: idOrNull(stored['r']),
  }
}

function storedObject(text: string | null): Readonly<Record<string, unknown>> {
  const value = tryJson(text ?? '')
  return typeof value === 'object' && value !== null ? { ...value } : {}
}

function oneOf<T extends string>(values: readonly T[], value: unknown): T | undefined {
  return values.find((each) => each === value)
}

function booleanOr(value: unknown, otherwise: boolean): boolean {
  return typeof value === 'boolean' ? value : otherwise
}

function idOrNull(value: unknown): string | null {
  return typeof value === 'string' && value.length <= MAX_ID_LENGTH ? value : null
}
