-- How many people have opened a show's page, by the ?from= tag of their link. The rows identify nobody.

create table clicks (
    show_id uuid not null references shows on delete cascade,
    came_by text not null,
    clicks integer not null default 1,
    primary key (show_id, came_by)
);

-- Keeps a visitor from counting twice within a day; see site::visitor_mark().
create table click_marks (
    show_id uuid not null references shows on delete cascade,
    mark integer not null,
    hour timestamptz not null default date_trunc('hour', now(), 'UTC'),
    primary key (show_id, mark)
);

-- The visitor waits for this call, so it gives up on a lock soon. Anybody can invent tags, so those after the first 200
-- count as none.
create function count_click(of_show uuid, tag text, by_mark integer) returns void
language plpgsql set lock_timeout = '500ms' as $$
begin
    insert into tickets.click_marks (show_id, mark) values (of_show, by_mark) on conflict do nothing;
    if found then
        insert into tickets.clicks as c (show_id, came_by)
        select of_show, case when count(*) < 200 or bool_or(came_by = tag) then tag else '' end
        from tickets.clicks where show_id = of_show
        on conflict (show_id, came_by) do update set clicks = c.clicks + 1;
    end if;
end $$;
