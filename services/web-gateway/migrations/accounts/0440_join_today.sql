-- Why: Today shows what waits in every slice, without knowing which slices exist (libs/slices/README.md).
-- Code before this migration still works: it only adds a view.

-- `coursegate-ctl migrate` replaces this view by the sum of the slices' own.
create view v_today as
    select null::text as slice, null::text as kind, null::bigint[] as courses, null::timestamptz as since,
           null::text as path, null::text as currency, null::bigint as amount
    where false;
