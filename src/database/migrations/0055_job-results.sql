-- Where a notebook or report stores its results, whether it produces HTML, and how many results its schedule keeps.
alter table atelier.jobs add column results jsonb;
