-- Why: a draft that nobody approves never goes out, so the people who may approve it are told once.

-- Null: they have been told.
alter table posts add column ask_approval_at timestamptz default now() + interval '5 minutes';
create index posts_to_ask_about on posts (ask_approval_at) where state = 'draft' and ask_approval_at is not null;

-- Nobody is told while the author still writes. A draft that has changed, or has lost its approval, waits anew.
create function put_off_asking() returns trigger language plpgsql as $$
begin
    new.ask_approval_at := now() + interval '5 minutes';
    return new;
end $$;
create trigger put_off_asking before update on posts for each row
    when (new.state = 'draft' and (old.state <> 'draft' or new.revision <> old.revision))
    execute function put_off_asking();

-- A draft without a channel can't be approved, so it waits for nobody.
create view v_waiting_posts as
    select post_id, course_id, subject_title as title, send_at from posts p
    where state = 'held' or state = 'draft' and exists (select from placements l where l.post_id = p.post_id);
