-- Views and functions over the tables of migrations/posts/0003_clicks.sql.

-- Every /p/<code>. `is_published`: readers can have the link. Before that, only the author's previews have it.
create or replace view links as
    select code, post_id, text_variant_number, channel_id, 'telegram' as platform, url,
        state in ('requested', 'sent', 'unconfirmed') or sent_at is not null as is_published
    from placements
    union all
    select code, post_id, text_variant_number, null, platform, null, true from text_exports;

-- The visitor's redirect waits for this call, so it has a short lock timeout.
create or replace function count_click(of_code text, by_mark integer) returns void language plpgsql set lock_timeout = '500ms' as $$
begin
    with link as (select code, post_id from posts.links where code = of_code and is_published),
    marked as (insert into posts.click_fingerprints select code, by_mark, date_trunc('hour', now(), 'UTC') from link
        on conflict do nothing returning hour)
    insert into posts.clicks as c (code, hour, post_id, clicks) select code, hour, post_id, 1 from link, marked
    on conflict (code, hour) do update set clicks = c.clicks + 1;
end $$;
