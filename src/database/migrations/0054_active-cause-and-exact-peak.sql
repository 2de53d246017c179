-- What last kept the session active without its user, and since when. It holds only until the next use.
alter table atelier.sessions add column active_cause jsonb;

-- True if the kernel has recorded the job's peak memory. Otherwise the peak is that of the samples.
alter table atelier.jobs add column is_peak_exact boolean;
