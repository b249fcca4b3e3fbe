-- The school's name, logo and color, for pages, emails and the Mini App.

create table school (
    is_singleton boolean primary key default true check (is_singleton), -- single row
    name text not null default '', -- empty: Coursegate
    accent text not null default '' check (accent ~ '^(#[0-9a-f]{6})?$'),
    logo_id uuid, -- changes with the image; null: none
    logo bytea, -- PNG, at most 100 KB
    updated_at timestamptz not null default now()
);
