alter table atelier.nodes
  -- Why its server cannot start work, as a sentence. Null if its checks pass.
  add column start_problem text,
  -- The last run that failed to start here and then started elsewhere: an id of session_history.
  add column failed_run text,
  -- When such runs last put the node behind all others. A start that succeeds there clears both columns.
  add column demoted_at timestamptz,
  add column available_memory_bytes bigint,
  -- When its server was declared dead or fenced. These three columns count only if they are not older than lost_at,
  -- because a returning node of an earlier release does not clear them.
  add column dead_at timestamptz,
  add column fence_tried_at timestamptz,
  add column fence_problem text,
  -- The current boot of its server. An exact copy of the server has the same installation, but another boot.
  add column server_boot text,
  -- The installations, or boots of this installation, that were refused this name, each with the time of its first refusal.
  add column refused_installations jsonb not null default '{}';

alter table atelier.sessions
  -- The run that may try another node if its start fails.
  add column movable_epoch integer,
  -- The start that failed on another node: its epoch, node and reason.
  add column failed_start jsonb,
  -- How many of its runs in a row have ended with the failure of their server.
  add column server_failures integer not null default 0;

-- The node on which the job could not start before it moved.
alter table atelier.jobs add column failed_on text;

-- The session stays Starting while it moves, so keep_session_history cannot see that a run has failed.
create function atelier.keep_failed_start() returns trigger language plpgsql as $$
begin
  perform atelier.write_session_history(old, 'Failed', new.failed_start ->> 'reason', pg_catalog.now());
  return null;
end
$$;

create trigger keep_failed_start after update of failed_start on atelier.sessions for each row
  when (new.failed_start is not null and new.epoch <> old.epoch)
  execute function atelier.keep_failed_start();
