-- The headings of an import's recognised columns, and the field that each became.
alter table imports
    add column used_headings text[] not null default '{}',
    add column used_fields text[] not null default '{}';
