-- The tasks of a job array, as its cluster has reported them.
alter table atelier.jobs add column tasks jsonb;

-- For how many jobs a row counts. An array counts for its tasks that have not ended, or for those of them that may run at once.
create function atelier.job_weight(job atelier.jobs, only_running boolean) returns integer language sql stable as $$
  select least(
    case when only_running then (job.batch #>> '{applied,array,atOnce}')::integer end,
    coalesce((job.batch #>> '{applied,array,tasks}')::integer, 1)
      - (select pg_catalog.count(*)::integer from pg_catalog.jsonb_array_elements(job.tasks) as task
         where task ->> 'state' in ('Finished', 'Failed', 'Killed', 'Canceled')))
$$;

create or replace function atelier.count_jobs(of_user text, before text default null) returns integer language plpgsql volatile as $$
declare
  place record;
begin
  perform pg_catalog.pg_advisory_xact_lock(pg_catalog.hashtext('atelier.jobs'), pg_catalog.hashtext(of_user));
  select created_at, id into place from atelier.jobs where id = before;
  return (select coalesce(pg_catalog.sum(atelier.job_weight(jobs, before is not null)), 0) from atelier.jobs
          where user_name = of_user and state not in ('Finished', 'Failed', 'Killed', 'Canceled')
            and (before is null or submitted_at is not null
                 or (not stands_aside and (created_at, id) < (place.created_at, place.id))));
end
$$;
