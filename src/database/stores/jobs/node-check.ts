/**
 * Checks the node in the statement itself, with a lock, so that a draining node gets no job that
 * was placed a moment earlier. On a node with a deadline, a job can wait for the end of the drain.
 * The check of `access` comes first, so that the node is not locked while that check waits.
 */
export const nodeOf = (name: string, access = 'null'): string => `with
  access as materialized (select atelier.require_access(${access})), node as materialized (
  select (draining and deadline is null) or retiring_since is not null or left_at is not null or lost_at is not null as closed
  from atelier.nodes, access where name = ${name} for share of nodes)`
