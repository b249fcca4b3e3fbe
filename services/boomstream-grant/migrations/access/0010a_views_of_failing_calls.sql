-- The next migration drops two views. In a database of commit a4c2aed7, more views depend on them than it empties, so
-- this one sorts before it and empties them all. sql/ defines them again.
do $$
declare
    dependent record;
begin
    for dependent in
        select a.attrelid::regclass as name,
            string_agg(format('null::%s as %I', format_type(a.atttypid, a.atttypmod), a.attname), ', ' order by a.attnum) as columns
        from pg_attribute a
        where a.attrelid in (
            select ev_class from pg_rewrite r join pg_depend d on d.objid = r.oid and d.classid = 'pg_rewrite'::regclass
            where d.refobjid in (to_regclass('access.late_calls'), to_regclass('access.failing_calls')) and ev_class <> d.refobjid)
        group by 1
    loop
        execute format('create or replace view %s as select %s where false', dependent.name, dependent.columns);
    end loop;
end $$;
