-- The kernel that the user has chosen for a notebook.
alter table atelier.jobs add column kernel text;
-- True if the job's schedule follows the first line of a Python script.
alter table atelier.jobs add column follows_first_line boolean;
-- How the job differs from what was asked, as a list of sentences.
alter table atelier.jobs add column warnings jsonb;
