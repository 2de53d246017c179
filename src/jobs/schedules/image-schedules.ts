import { clusterOf } from '../../placement/chosen-resources.ts'

/** A schedule, with what decides the image of its runs. */
export interface ScheduleChoices {
  readonly id: string
  readonly name: string
  readonly user: string
  /** Null for the default Launcher cluster. */
  readonly cluster: string | null
  readonly image: string | null
  /** The profile that it names. Without one, that of its last run, which has got the user's default. */
  readonly profile: string | null
}

type Profiles = Readonly<
  Record<string, { readonly image?: string | undefined; readonly cluster?: string | undefined }>
>

/** Returns the schedules whose runs use an image of the site. `clusters` are those that run such images. */
export function schedulesUsing(
  image: string,
  schedules: readonly ScheduleChoices[],
  { profiles, clusters }: { profiles: Profiles; clusters: readonly (string | null)[] },
): readonly ScheduleChoices[] {
  return schedules.filter((schedule) => {
    const profile = schedule.profile === null ? undefined : profiles[schedule.profile]
    return (
      (schedule.image ?? profile?.image) === image &&
      clusters.includes(clusterOf({ cluster: schedule.cluster ?? profile?.cluster ?? null }))
    )
  })
}
