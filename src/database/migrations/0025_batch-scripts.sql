-- What the #SBATCH lines of the job's script meant at its submission; see src/jobs/batch/job-batch.ts.
alter table atelier.jobs add column batch jsonb;
