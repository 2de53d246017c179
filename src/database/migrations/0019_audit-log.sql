-- The audit log. Nodes number its entries and chain them with a keyed hash, as in src/audit/chain.ts.
create table atelier.audit_log (
  number bigint primary key check (number between 1 and 1e15),
  id uuid not null,
  at timestamptz(3) not null,
  stored_at timestamptz(3) not null,
  node text,
  action text not null,
  user_name text,
  actor text,
  address text,
  details jsonb not null check (jsonb_typeof(details) = 'object'),
  key text not null,
  previous text not null,
  hash text not null
);

create index audit_log_by_id on atelier.audit_log (id);
create index audit_log_by_time on atelier.audit_log (at);
create index audit_log_by_age on atelier.audit_log (stored_at, number);
create index audit_log_of_action on atelier.audit_log (action, number);
create index audit_log_of_user on atelier.audit_log (user_name, number);
create index audit_log_of_actor on atelier.audit_log (actor, number);

-- Refuses every change, except the deletion of entries that an entry of the retention has announced.
create function atelier.guard_audit_log() returns trigger language plpgsql as $$
begin
  if tg_op = 'DELETE' then
    if not exists (
      select from deleted where number > coalesce(
        (select (details ->> 'through')::bigint from atelier.audit_log
         where action = 'audit.pruned' and node is not null order by number desc limit 1), 0)
    ) then
      return null;
    end if;
  end if;
  raise exception 'the audit log is append-only' using errcode = 'insufficient_privilege';
end
$$;

create trigger refuse_changes before update or truncate on atelier.audit_log
  for each statement execute function atelier.guard_audit_log();
create trigger refuse_deletions after delete on atelier.audit_log referencing old table as deleted
  for each statement execute function atelier.guard_audit_log();

-- Entries of triggers and commands, which have no key. A node moves them to the log.
create table atelier.audit_inbox (
  place bigint generated always as identity primary key,
  id uuid not null unique default gen_random_uuid(),
  at timestamptz(3) not null default now() check (at between '2000-01-01' and '9999-01-01'),
  action text not null,
  user_name text,
  actor text,
  details jsonb not null default '{}' check (jsonb_typeof(details) = 'object')
);

create function atelier.audit(action text, user_name text, details jsonb) returns void language sql as $$
  insert into atelier.audit_inbox (action, user_name, details) values ($1, $2, jsonb_strip_nulls($3))
$$;

-- Triggers record what follows in the transaction of the change itself. So each change has exactly one entry, whichever
-- node, version or statement makes it.

create function atelier.audit_session_run(action text, run atelier.sessions, more jsonb) returns void
language sql as $$
  select atelier.audit(action, run.user_name, jsonb_build_object(
    'session', run.id, 'run', run.epoch, 'name', run.name, 'ide', run.ide, 'node', run.node, 'cluster', run.cluster) || more)
$$;

-- A lost session may return, so its run ends only when it is stopped, removed or started again.
create function atelier.audit_session() returns trigger language plpgsql as $$
declare
  is_same_run constant boolean := tg_op = 'UPDATE' and new.epoch = old.epoch;
  was_running constant boolean := tg_op <> 'INSERT' and old.state not in ('Stopped', 'Failed');
  is_running constant boolean := tg_op <> 'DELETE' and new.state not in ('Stopped', 'Failed');
begin
  if was_running and not is_same_run then
    perform atelier.audit_session_run('session.ended', old, jsonb_build_object(
      'state', case when old.state = 'Lost' then 'Lost' else 'Stopped' end,
      'reason', case when tg_op = 'DELETE' then 'It was removed.' else 'It was started again.' end));
  elsif was_running and not is_running then
    perform atelier.audit_session_run('session.ended', new, jsonb_build_object('state', new.state, 'reason', new.reason));
  elsif was_running and new.state = 'Lost' and old.state <> 'Lost' then
    perform atelier.audit_session_run('session.lost', new, '{}');
  end if;
  if is_running and not (was_running and is_same_run) then
    perform atelier.audit_session_run('session.started', new, jsonb_build_object('profile', new.profile));
  end if;
  return null;
end
$$;

create trigger audit_session after insert or update of state, epoch or delete on atelier.sessions
  for each row execute function atelier.audit_session();

-- An app is shared during one run. The end of the run needs no entry of its own here.
create function atelier.audit_sharing() returns trigger language plpgsql as $$
begin
  perform atelier.audit(
    case when later is null then 'app.unshared' else 'app.shared' end, new.user_name,
    jsonb_build_object(
      'session', new.id, 'port', coalesce(later, earlier) -> 'port',
      'with', case when later -> 'users' = 'null' then '"everyone"' else later -> 'users' end))
  from (select value as earlier from jsonb_path_query(old.shared_apps, '$[*] ? (@.epoch == $run)', jsonb_build_object('run', new.epoch)) as value) as was
  full join (select value as later from jsonb_path_query(new.shared_apps, '$[*] ? (@.epoch == $run)', jsonb_build_object('run', new.epoch)) as value) as becomes
    on earlier -> 'port' = later -> 'port'
  where earlier is distinct from later;
  return null;
end
$$;

create trigger audit_sharing after update of shared_apps on atelier.sessions
  for each row execute function atelier.audit_sharing();

-- Arguments and environment are left out, because they may contain secrets.
create function atelier.audit_job_step(action text, job atelier.jobs, more jsonb) returns void language sql as $$
  select atelier.audit(action, job.user_name, jsonb_build_object(
    'job', job.id, 'name', job.name, 'node', job.node, 'cluster', job.cluster) || more)
$$;

create function atelier.audit_job() returns trigger language plpgsql as $$
declare
  ends constant text[] := array['Finished', 'Failed', 'Killed', 'Canceled'];
begin
  if tg_op = 'INSERT' then
    if new.state <> all (ends) then
      perform atelier.audit_job_step('job.submitted', new, jsonb_build_object(
        'kind', new.kind, 'script', new.script, 'command', new.command, 'schedule', new.schedule, 'session', new.session));
    end if;
  elsif old.state = any (ends) then
    return null;
  elsif tg_op = 'DELETE' then
    perform atelier.audit_job_step('job.ended', old, jsonb_build_object('state', old.state, 'reason', 'It was removed.'));
  else
    if old.started_at is null and new.started_at is not null then
      perform atelier.audit_job_step('job.started', new, jsonb_build_object('host', new.host));
    end if;
    if new.state = any (ends) then
      perform atelier.audit_job_step('job.ended', new, jsonb_build_object('state', new.state, 'exitCode', new.exit_code));
    elsif new.state = 'Lost' and old.state <> 'Lost' then
      perform atelier.audit_job_step('job.lost', new, '{}');
    end if;
  end if;
  return null;
end
$$;

create trigger audit_job after insert or update of state, started_at or delete on atelier.jobs
  for each row execute function atelier.audit_job();

create function atelier.audit_token() returns trigger language plpgsql as $$
begin
  if tg_op = 'INSERT' then
    perform atelier.audit('token.created', new.user_name, jsonb_build_object(
      'id', new.id, 'name', new.name, 'scopes', new.scopes,
      'expiresAt', to_char(new.expires_at at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"')));
  elsif old.expires_at is null or old.expires_at > now() then
    perform atelier.audit('token.revoked', old.user_name, jsonb_build_object('id', old.id, 'name', old.name));
  end if;
  return null;
end
$$;

create trigger audit_token after insert or delete on atelier.api_tokens
  for each row execute function atelier.audit_token();
