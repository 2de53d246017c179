-- The queue, sweeps, steps and retries. Each attempt of a job is a row of its own, so it runs at most once and keeps its output.
alter table atelier.jobs
  add column requests_limits boolean,
  add column lacks text,
  add column parent text,
  add column sweep text,
  add column sweep_row jsonb,
  add column after jsonb,
  add column first_job text,
  add column repeats text,
  add column retries integer,
  add column attempt integer,
  add column not_before timestamptz,
  add column retry_job text,
  add column is_stopped_by_limit boolean;

create index jobs_of_sweep on atelier.jobs (sweep, created_at, id) where sweep is not null;
create index jobs_by_first_job on atelier.jobs (first_job) where first_job is not null;
create index jobs_waiting on atelier.jobs (node, created_at desc) where submitted_at is null and state = 'Pending';
create index jobs_submitted on atelier.jobs (node)
  where submitted_at is not null and state not in ('Finished', 'Failed', 'Killed', 'Canceled');
create index jobs_living_arrays on atelier.jobs (user_name)
  where batch is not null and state not in ('Finished', 'Failed', 'Killed', 'Canceled');

-- Both functions hold the lock of `count_jobs`, which release 0.5.0 calls.
create function atelier.count_unfinished_jobs(of_user text) returns integer language plpgsql as $$
begin
  perform pg_catalog.pg_advisory_xact_lock(pg_catalog.hashtext('atelier.jobs'), pg_catalog.hashtext(of_user));
  return (select pg_catalog.count(*) from atelier.jobs
          where user_name = of_user and state not in ('Finished', 'Failed', 'Killed', 'Canceled'))
    + (select coalesce(pg_catalog.sum(atelier.job_weight(jobs, false) - 1), 0) from atelier.jobs
       where user_name = of_user and batch is not null and state not in ('Finished', 'Failed', 'Killed', 'Canceled'));
end
$$;

create function atelier.count_running_jobs(of_user text) returns integer language plpgsql as $$
begin
  perform pg_catalog.pg_advisory_xact_lock(pg_catalog.hashtext('atelier.jobs'), pg_catalog.hashtext(of_user));
  return (select coalesce(pg_catalog.sum(atelier.job_weight(jobs, true)), 0) from atelier.jobs
          where user_name = of_user and submitted_at is not null and state not in ('Finished', 'Failed', 'Killed', 'Canceled'));
end
$$;

-- Only the last attempt of a job calls its webhook.
create or replace function atelier.add_webhook_delivery() returns trigger language plpgsql as $$
begin
  insert into atelier.webhook_deliveries (job, user_name, url)
  select new.id, new.user_name, new.webhook where new.retry_job is null on conflict (job) do nothing;
  return null;
end
$$;

alter table atelier.schedules add column follows text;
create index schedules_following on atelier.schedules (follows) where follows is not null;

-- A success makes the schedules due that follow its schedule. A job from "Run again" counts for the schedule of its first job.
create function atelier.start_followers() returns trigger language plpgsql as $$
begin
  update atelier.schedules set next_at = pg_catalog.date_trunc('milliseconds', pg_catalog.clock_timestamp()), version = version + 1
  where enabled and user_name = new.user_name
    and follows = coalesce(new.schedule, (select schedule from atelier.jobs where id = new.first_job));
  return null;
end
$$;

create trigger jobs_succeeded after update of state on atelier.jobs for each row
  when (new.state = 'Finished' and new.exit_code = 0 and old.state <> 'Finished' and coalesce(new.schedule, new.first_job) is not null)
  execute function atelier.start_followers();
