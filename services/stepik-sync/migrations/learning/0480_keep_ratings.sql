-- Why: a product's page shows how learners rate its course on Stepik.
-- Code before this migration still works: it adds two columns with defaults, and a view.

alter table courses
    add column rating  double precision not null default 0, -- the reviews' average, 1 to 5; 0: none
    add column reviews int              not null default 0;

create view v_ratings as select course_id, rating, reviews from courses where rating > 0 and reviews > 0;
