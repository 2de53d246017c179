-- The id that an external cluster, such as Slurm, has given to the job.
alter table atelier.sessions add column cluster_job_id text;
alter table atelier.jobs add column cluster_job_id text;
