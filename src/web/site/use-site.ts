import type { SiteJson } from '../../api/site/site-json.ts'
import { useRead } from '../api/use-read.ts'

const PLAIN: SiteJson = {
  name: 'Atelier',
  logoUrl: null,
  colour: null,
  helpUrl: null,
  signInText: null,
  hasTerms: false,
}

/** Reads the name and look of the site. They are those of Atelier until `isKnown`, and if the request fails. */
export function useSite(): SiteJson & { readonly isKnown: boolean } {
  const { data = PLAIN, isPending } = useRead<SiteJson>(['site'], '/site', { retry: false })
  return { ...data, isKnown: !isPending }
}
