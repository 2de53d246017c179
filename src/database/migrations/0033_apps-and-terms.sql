-- The app of the site that a session runs. `ide` is then 'vscode', because nodes of earlier versions reach the session as
-- they reach VS Code, and fail on a name that they do not know. Their statements use the name `app` for something else.
alter table atelier.sessions add column site_app jsonb;

create function atelier.ide_of(run atelier.sessions) returns text language sql immutable as $$
  select coalesce(run.site_app ->> 'name', run.ide)
$$;

create or replace function atelier.write_session_history(run atelier.sessions, end_state text, end_reason text, ended timestamptz)
returns void language sql as $$
  insert into atelier.session_history
    (id, session, epoch, user_name, name, ide, node, profile, created_at, active_at, ended_at, state, reason,
     cpu_seconds, peak_memory_bytes, gpus)
  select run.id || '.' || run.epoch, run.id, run.epoch, run.user_name, run.name, atelier.ide_of(run), run.node, run.profile,
    coalesce(run.begun_at, run.created_at), run.active_at, ended, end_state, end_reason,
    used.cpu_seconds, used.peak_memory_bytes, (run.options ->> 'gpus')::integer
  from (values (1)) as one
  left join atelier.usage as used on used.kind = 'session' and used.id = run.id and used.epoch = run.epoch
  on conflict (id) do update set state = excluded.state, reason = excluded.reason, ended_at = excluded.ended_at
    where session_history.state = 'Lost' and excluded.state <> 'Lost'
$$;

create or replace function atelier.audit_session_run(action text, run atelier.sessions, more jsonb) returns void
language sql as $$
  select atelier.audit(action, run.user_name, jsonb_build_object(
    'session', run.id, 'run', run.epoch, 'name', run.name, 'ide', atelier.ide_of(run), 'node', run.node,
    'cluster', run.cluster) || more)
$$;

-- The version of the terms of use that the user has accepted last.
alter table atelier.users add column accepted_terms text;
