-- The measured memory of a run, added up over time. The row now stays as long as the history does.
alter table atelier.usage add column memory_byte_seconds double precision not null default 0;

-- What the server of a node has; null for nodes of earlier versions.
alter table atelier.nodes add column processors integer, add column memory_bytes bigint;

-- The GPUs that the run has requested.
alter table atelier.session_history add column gpus integer;

update atelier.session_history set gpus = (sessions.options ->> 'gpus')::integer
from atelier.sessions where sessions.id = session_history.session and sessions.options ? 'gpus';

create or replace function atelier.write_session_history(run atelier.sessions, end_state text, end_reason text, ended timestamptz)
returns void language sql as $$
  insert into atelier.session_history
    (id, session, epoch, user_name, name, ide, node, profile, created_at, active_at, ended_at, state, reason,
     cpu_seconds, peak_memory_bytes, gpus)
  select run.id || '.' || run.epoch, run.id, run.epoch, run.user_name, run.name, run.ide, run.node, run.profile,
    coalesce(run.begun_at, run.created_at), run.active_at, ended, end_state, end_reason,
    used.cpu_seconds, used.peak_memory_bytes, (run.options ->> 'gpus')::integer
  from (values (1)) as one
  left join atelier.usage as used on used.kind = 'session' and used.id = run.id and used.epoch = run.epoch
  on conflict (id) do update set state = excluded.state, reason = excluded.reason, ended_at = excluded.ended_at
    where session_history.state = 'Lost' and excluded.state <> 'Lost'
$$;
