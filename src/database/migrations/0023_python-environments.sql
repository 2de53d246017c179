-- The Python and R that a session runs, as its log named them when it last became ready.
alter table atelier.sessions add column programs jsonb;
-- The Python environment that the job's schedule keeps; see src/jobs/schedules/kept-environment.ts.
alter table atelier.jobs add column kept_environment text;
