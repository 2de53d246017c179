-- The groups that the owner had when a run began; null until a node has looked them up.
alter table atelier.sessions add column billed_groups text[];
alter table atelier.session_history add column billed_groups text[];
alter table atelier.jobs add column billed_groups text[];

-- The user to whom a run is billed, if its row has passed to another user.
alter table atelier.session_history add column billed_to text;
alter table atelier.jobs add column billed_to text;

create index session_history_unbilled on atelier.session_history (user_name) where billed_groups is null;
create index jobs_unbilled on atelier.jobs (user_name) where billed_groups is null;

create function atelier.forget_billed_groups() returns trigger language plpgsql as $$
begin
  new.billed_groups := null;
  return new;
end
$$;

create trigger forget_billed_groups before update of epoch on atelier.sessions
  for each row when (new.epoch <> old.epoch) execute function atelier.forget_billed_groups();

create or replace function atelier.write_session_history(run atelier.sessions, end_state text, end_reason text, ended timestamptz)
returns void language sql as $$
  insert into atelier.session_history
    (id, session, epoch, user_name, name, ide, node, profile, created_at, active_at, ended_at, state, reason,
     cpu_seconds, peak_memory_bytes, gpus, billed_groups)
  select run.id || '.' || run.epoch, run.id, run.epoch, run.user_name, run.name, atelier.ide_of(run), run.node, run.profile,
    coalesce(run.begun_at, run.created_at), run.active_at, ended, end_state, end_reason,
    used.cpu_seconds, used.peak_memory_bytes, (run.options ->> 'gpus')::integer, run.billed_groups
  from (values (1)) as one
  left join atelier.usage as used on used.kind = 'session' and used.id = run.id and used.epoch = run.epoch
  on conflict (id) do update set state = excluded.state, reason = excluded.reason, ended_at = excluded.ended_at
    where session_history.state = 'Lost' and excluded.state <> 'Lost'
$$;

-- When the data of the name's owner was erased. The empty row stays while the name's sign-outs do.
alter table atelier.users add column erased_at timestamptz;

-- Also permits the changes of erase_audit_entries.
create or replace function atelier.guard_audit_log() returns trigger language plpgsql as $$
begin
  if tg_op = 'UPDATE' and current_setting('atelier.is_erasing', true) = 'on' then
    return null;
  end if;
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

-- Replaces the personal fields of entries. Without the seal of src/audit/chain.ts, a check reports them as changed.
create function atelier.erase_audit_entries(entries json) returns void language plpgsql as $$
begin
  perform set_config('atelier.is_erasing', 'on', true);
  update atelier.audit_log
  set user_name = entry."user", actor = entry.actor, address = entry.address, details = entry.details, key = entry.key
  from json_to_recordset(entries) as entry (number bigint, "user" text, actor text, address text, details jsonb, key text)
  where audit_log.number = entry.number;
  perform set_config('atelier.is_erasing', '', true);
end
$$;
