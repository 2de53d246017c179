import { isDeepStrictEqual } from 'node:util'
import { isFinal } from '../../../src/placement/session-state.ts'
import { eventsOf, type History, type NodeView, type View } from '../history.ts'
import { type Calm, calmsOf, type Finding, type Ide, idesOf, waitedIn } from './facts.ts'

/** How soon after the beginning of a calm all nodes must agree, in ms. */
export const AGREE_MS = 10_000

const SHARED = ['sessions', 'jobs', 'nodes', 'tokens'] as const

/** All nodes agree within 10 s of calm, and no process, socket or file is left over. */
export function checkAgreement(history: History): readonly Finding[] {
  const ides = idesOf(history)
  const inCalms = calmsOf(history).flatMap((calm) => {
    const last = calm.views.at(-1)
    const stuck = last === undefined ? [] : unsettled(last, ides).map(at(last.at))
    return [...lateAgreement(history, calm), ...stuck]
  })
  const left = eventsOf(history, 'leftovers').flatMap(({ at, items }) =>
    items.map((item) => ({ at, subject: item, text: 'It is left over.' })),
  )
  return [...inCalms, ...left]
}

type Problem = Omit<Finding, 'at'>

function at(time: number): (problem: Problem) => Finding {
  return (problem) => ({ ...problem, at: time })
}

/** Returns the first view of a calm in which the nodes agree. */
export function agreementOf({ views }: Calm): View | undefined {
  return views.find((view) => disagreements(view).length === 0)
}

/** Only time in which the nodes could run counts, so that a busy machine causes no finding. */
function lateAgreement(history: History, calm: Calm): readonly Finding[] {
  const agreed = agreementOf(calm)?.began ?? Infinity
  const ran = (ended: number) => ended - calm.began - waitedIn(history, { ...calm, ended })
  const late = calm.views.find(({ began }) => began < agreed && ran(began) >= AGREE_MS)
  if (late === undefined) return []
  const took =
    agreed === Infinity ? 'never' : `only after ${((agreed - calm.began) / 1000).toFixed(1)} s`
  return disagreements(late)
    .slice(0, 1)
    .map(({ subject, text }) => ({
      at: late.at,
      subject,
      text: `The nodes agreed ${took}. ${text}`,
    }))
}

/** Returns how the nodes differ from each other, or from the fact that all of them work. */
export function disagreements({ by }: View): readonly Problem[] {
  const views = Object.entries(by)
  const [firstName, first] = views[0] ?? ['', '']
  return views.flatMap(([node, seen]): readonly Problem[] => {
    if (typeof seen === 'string') return [{ subject: node, text: `It does not answer: ${seen}` }]
    const different = typeof first === 'string' ? [] : differences(first, seen)
    return [
      ...different.map(({ subject, text }) => ({
        subject,
        text: `${firstName} and ${node} differ: ${text}`,
      })),
      ...troubles(seen).map(({ subject, text }) => ({ subject, text: `At ${node}, ${text}` })),
    ]
  })
}

function differences(one: NodeView, other: NodeView): readonly Problem[] {
  return SHARED.flatMap((part) => {
    const [a, b] = [itemsOf(one[part]), itemsOf(other[part])]
    return [...new Set([...a.keys(), ...b.keys()])]
      .filter((key) => !isDeepStrictEqual(a.get(key), b.get(key)))
      .map((key) => ({
        subject: key,
        text: `${JSON.stringify(a.get(key))} and ${JSON.stringify(b.get(key))}`,
      }))
  })
}

function itemsOf(part: NodeView[(typeof SHARED)[number]]): ReadonlyMap<string, unknown> {
  if (!Array.isArray(part)) return new Map(Object.entries(part))
  return new Map(part.map((item: { id?: string; name: string }) => [item.id ?? item.name, item]))
}

function troubles({ nodes, sessions, jobs, answers }: NodeView): readonly Problem[] {
  return [
    ...nodes
      .filter(({ state }) => state !== 'alive')
      .map(({ name, state }) => ({ subject: name, text: `it is ${state}.` })),
    ...[...sessions, ...jobs]
      .filter(({ state }) => state === 'Lost')
      .map(({ id }) => ({ subject: id, text: 'it is Lost.' })),
    ...Object.entries(answers)
      .filter(([, status]) => status !== 200)
      .map(([id, status]) => ({ subject: id, text: `it is open but answers ${status}.` })),
  ]
}

/** Returns what is still on its way: sessions and jobs between two states, and IDEs that should have ended. */
export function unsettled({ by, began }: View, ides: readonly Ide[]): readonly Problem[] {
  const seen = Object.values(by).find((each) => typeof each !== 'string')
  if (seen === undefined) return []
  const hasOpenNode = seen.nodes.some(({ draining }) => !draining)
  const running = ides.filter((ide) => ide.began < began && ide.ended > began)
  const isWanted = (ide: Ide) =>
    seen.sessions.some(({ id, state, node }) => {
      return id === ide.session && node === ide.server && !isFinal(state)
    }) && !running.some(({ session, epoch }) => session === ide.session && epoch > ide.epoch)
  return [
    ...[...seen.sessions, ...seen.jobs]
      .filter(({ state }) => ['Starting', 'Stopping', 'Pending'].includes(state))
      .map(({ id, state, reason }) => ({ subject: id, text: `It stays ${state}: ${reason}` })),
    ...seen.sessions
      .filter(({ state, willResume }) => state === 'Stopped' && willResume && hasOpenNode)
      .map(({ id, reason }) => ({ subject: id, text: `It does not start again: ${reason}` })),
    ...running
      .filter((ide) => !isWanted(ide))
      .map(({ session, pid, server }) => ({
        subject: session,
        text: `Its IDE (pid ${pid}, ${server}) is left over.`,
      })),
  ]
}
