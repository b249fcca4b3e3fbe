-- Why: what people make us store has limits. Files are summed when a file comes. Texts are too many for that, so a timer
-- measures them. The files of cancelled tasks go.
-- Code before this migration still works: it only adds a table.

create table text_sizes (
    package_id uuid primary key references packages on delete cascade,
    bytes      bigint not null -- of the package's tasks and results, rows included
);

delete from files f using tasks t where t.task_id = f.task_id and t.state = 'cancelled';
