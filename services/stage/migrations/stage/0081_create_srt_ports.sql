-- Why: ffmpeg can't tell SRT callers apart, so each show that wants SRT gets a port of its own.
create table srt_ports (
    port    integer primary key,
    show_id uuid not null unique references streams on delete cascade
);
