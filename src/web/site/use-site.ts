import { useQuery } from '@tanstack/react-query'
import type { SiteJson } from '../../api/site/site-json.ts'
import { useServices } from '../api/services.tsx'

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
  const { api } = useServices()
  const { data = PLAIN, isPending } = useQuery({
    queryKey: ['site'],
    queryFn: ({ signal }) => api.request<SiteJson>('GET', '/site', { signal }),
    retry: false,
  })
  return { ...data, isKnown: !isPending }
}
