-- Views and functions over the tables of migrations/accounts/0009_operations.sql.

-- Why the WAL is not being archived, as a phrase (texts/phrase.hpp); no row if it is, or if backups are not set up.
-- A hanging archiver reports no failure, and a crash resets the statistics, so the evidence is the oldest segment that
-- waits. deploy/package/backup lets the database's owner list them. In plpgsql, so that readers plan none of this.
create or replace function wal_archive_error() returns table (since timestamptz, reason jsonb)
language plpgsql stable security definer rows 1 set search_path = '' as $$
begin
    if not exists (select from accounts.backups where kind = 'archive') then
        return;
    end if;
    if current_setting('archive_mode') = 'off' or current_setting('archive_timeout') = '0'
        or current_setting('archive_command') not like '%pgbackrest%archive-push%'
        or not has_function_privilege('pg_ls_archive_statusdir()', 'execute') then
        return query select null::timestamptz, jsonb_build_object('text', 'WAL archiving is switched off or misconfigured.');
        return;
    end if;
    return query select min(f.modification), jsonb_build_object('text', 'New changes are not reaching the WAL archive, and are filling the disk.')
    from pg_ls_archive_statusdir() f where f.name like '%.ready'
    having min(f.modification) < now() - interval '2 minutes'
        or count(*) > 0 and (select last_failed_time > coalesce(last_archived_time, '-infinity') from pg_stat_archiver);
end $$;

create or replace view v_boomstream_pause as select paused_at, paused_by, reason from boomstream_pause;
