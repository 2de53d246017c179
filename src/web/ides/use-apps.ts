import { type UseQueryResult } from '@tanstack/react-query'
import type { AppJson } from '../../api/sessions/app-json.ts'
import { IDE_NAMES, IDE_TITLES, type IdeName } from '../../config/ide-names.ts'
import { useItems } from '../api/use-read.ts'

export function useApps(): UseQueryResult<readonly AppJson[]> {
  return useItems(['apps'], '/apps')
}

/** Returns the IDEs and apps as the options of a filter. They include `chosen`, which may be a removed app. */
export function useIdeOptions(chosen: IdeName | null): readonly { value: string; label: string }[] {
  const options = [
    ...IDE_NAMES.map((ide) => ({ value: ide, label: IDE_TITLES[ide] })),
    ...(useApps().data ?? []).map(({ name, title }) => ({ value: name, label: title })),
  ]
  const isListed = chosen === null || options.some(({ value }) => value === chosen)
  return isListed ? options : [...options, { value: chosen, label: chosen }]
}
