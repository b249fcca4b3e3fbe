-- Views and functions over the tables of migrations/tickets/0006_clicks.sql.

-- The visitor waits for this call, so it gives up on a lock soon. Anybody can invent tags, so those after the first 200
-- count as none.
create or replace function count_click(of_show uuid, tag text, by_mark integer) returns void
language plpgsql set lock_timeout = '500ms' as $$
begin
    insert into tickets.click_fingerprints (show_id, fingerprint) values (of_show, by_mark) on conflict do nothing;
    if found then
        insert into tickets.clicks as c (show_id, tracking_tag)
        select of_show, case when count(*) < 200 or bool_or(tracking_tag = tag) then tag else '' end
        from tickets.clicks where show_id = of_show
        on conflict (show_id, tracking_tag) do update set clicks = c.clicks + 1;
    end if;
end $$;
