-- Why: a post's poster is drawn on a picture that the author has uploaded or a model has made.

create table pictures (
    post_id uuid primary key references posts on delete cascade,
    picture_id uuid not null default gen_random_uuid(), -- new with each picture
    jpeg bytea not null,                                -- encoded by us
    is_by_model boolean not null
);

-- Each copy of a post copies its picture, so one author could fill the disk. The posts with the earliest times lose
-- their pictures, and get plain posters.
create function bound_pictures() returns trigger language plpgsql as $$
begin
    delete from posts.pictures where post_id in (select post_id from posts.pictures where post_id in (
            select post_id from posts.pictures join posts.posts p using (post_id)
            where p.course_id = (select course_id from posts.posts where post_id = new.post_id) and post_id <> new.post_id
            order by p.state = 'cancelled', p.send_at desc offset 999)
        for update skip locked);
    return null;
end $$;
create trigger bound_pictures after insert on pictures for each row execute function bound_pictures();
