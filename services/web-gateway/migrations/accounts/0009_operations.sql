-- What operators use, and the views that combine the rows of all slices.

-- Stops all changes at Boomstream. boomstream-grant reads it in each transaction that claims calls, so it works without
-- the broker.
create table boomstream_pause (
    is_on boolean primary key default true check (is_on), -- one row at most
    paused_at timestamptz not null default now(),
    paused_by text not null, -- as the audit log names them
    reason text not null
);

-- Dead letters that were retried, so that the operator sees the outcome of each.
create table redrives (
    redrive_id uuid primary key,
    queue text not null,
    who text not null, -- as the audit log has it
    at timestamptz not null default now(),
    sent text[] not null, -- IDs of messages
    done_before text[] not null -- already processed: not resent, and no longer dead letters
);
create index redrives_by_age on redrives (at);

-- `coursegate-ctl backup` records its last results here, and the metrics show them.
create table backups (
    -- proof: a test restore. archive: this row only says that the WAL should be archived; see wal_archive_fault().
    what text primary key check (what in ('backup', 'proof', 'archive')),
    tried_at timestamptz not null default now(),
    succeeded_at timestamptz, -- the last one that did
    problem text not null -- of the last attempt; empty: it succeeded
);

-- Why the WAL is not being archived, as a phrase (texts/phrase.hpp); no row if it is, or if backups are not set up.
-- A hanging archiver reports no failure, and a crash resets the statistics, so the evidence is the oldest segment that
-- waits. deploy/package/backup lets the database's owner list them. In plpgsql, so that readers plan none of this.
create function wal_archive_fault() returns table (since timestamptz, reason jsonb)
language plpgsql stable security definer rows 1 set search_path = '' as $$
begin
    if not exists (select from accounts.backups where what = 'archive') then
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

create view v_boomstream_pause as select paused_at, paused_by, reason from boomstream_pause;
