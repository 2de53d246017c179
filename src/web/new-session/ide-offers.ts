import type { AppJson } from '../../api/sessions/app-json.ts'
import type { IdeName } from '../../config/ide-names.ts'
import type { IdeStatus } from '../../ides/ide.ts'
import { formatCount } from '../../system/formats/format-count.ts'

export interface IdeOffer extends Omit<IdeStatus, 'name'> {
  readonly name: IdeName
  readonly app?: AppJson
}

/** With more choices than this, the dialog has a search, and the recent ones come first. */
export const FEW_OFFERS = 8

export function offerOfApp(app: AppJson): IdeOffer {
  return {
    name: app.name,
    title: app.title,
    state: 'installed',
    version: null,
    step: null,
    percent: null,
    message: null,
    mend: null,
    app,
  }
}

/** Returns the offers that contain each word of a search. `recent` has names, the latest first. */
export function foundOffers(
  offers: readonly IdeOffer[],
  search: string,
  recent: readonly IdeName[],
): readonly IdeOffer[] {
  const words = search.toLowerCase().split(/\s+/)
  const rank = ({ name }: IdeOffer) =>
    recent.includes(name) ? recent.indexOf(name) : recent.length
  return offers
    .filter(({ name, title, app }) => {
      const text = `${name} ${title} ${app?.description ?? ''}`.toLowerCase()
      return words.every((word) => text.includes(word))
    })
    .toSorted((a, b) => rank(a) - rank(b))
}

/** Says which resources an app needs; null if it takes any. */
export function describeNeeds({ title, least: { cpus, memoryMib, gpus } }: AppJson): string | null {
  const needs = [
    cpus && formatCount(cpus, 'processor'),
    memoryMib && `${Number((memoryMib / 1024).toFixed(2))} GiB of memory`,
    gpus && `${gpus} ${gpus === 1 ? 'GPU' : 'GPUs'}`,
  ].filter((need) => typeof need === 'string')
  return needs.length === 0
    ? null
    : `${title} needs at least ${new Intl.ListFormat('en').format(needs)}.`
}
