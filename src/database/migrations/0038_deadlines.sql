-- The deadline of a drain. `draining` is true meanwhile, so nodes that know no deadlines place nothing on the node.
alter table atelier.nodes
  add column deadline timestamptz,
  add column deadline_reason text,
  -- The last maintenance or reboot of its server that is over. Schedules make up for the runs that they missed in it.
  add column maintained_from timestamptz,
  add column maintained_until timestamptz;

-- The number of the last run that followed a stop for maintenance.
alter table atelier.sessions add column resumed_epoch integer;

-- A trigger, because a node that knows no deadlines may end the drain.
create function atelier.end_deadline() returns trigger language plpgsql as $$
begin
  if not new.draining or new.deadline is null then
    new.deadline := null;
    new.deadline_reason := null;
  end if;
  if old.deadline <= now() and new.deadline is distinct from old.deadline then
    new.maintained_from := old.deadline;
    new.maintained_until := now();
  end if;
  return new;
end
$$;

create trigger end_deadline before update of draining, deadline on atelier.nodes
  for each row execute function atelier.end_deadline();
