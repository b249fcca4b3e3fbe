-- A student who finishes a course gets a certificate in the school's name.

-- Images of handwritten signatures. An issued document names its image, so a new one changes no old document.
create table signature_pictures (
    sha256 text primary key, -- hex
    png bytea not null
);

create table designs (
    design_id uuid primary key,
    courses bigint[] not null check (cardinality(courses) > 0), -- all of them must be finished
    exam_id uuid references exams,
    language text not null, -- of the document
    title text not null, -- what was learned: "Python from scratch"
    text text not null, -- between name and title: "has successfully completed"
    signer text not null,
    signer_role text not null,
    signature text references signature_pictures,
    is_sold boolean not null default false,
    is_on boolean not null default false,
    since timestamptz, -- when the design was last enabled
    tells_earlier boolean not null default false, -- students who finished before `since` get a notification, too
    created_at timestamptz not null default now()
);

create table certificates (
    certificate_id uuid primary key,
    design_id uuid not null references designs,
    user_id uuid not null,
    code text not null unique, -- 12 random letters: the URL
    state text not null check (state in ('earned', 'issued', 'withdrawn')),
    missing text[] not null default '{}', -- what an earned one waits for: exam, purchase, name
    courses bigint[] not null default '{}', -- that the person had finished at `earned_at`
    stepik_user_id bigint, -- whose passes earned it
    earned_at timestamptz not null, -- when the last lesson was passed
    is_earlier boolean not null default false, -- finished before the design was enabled, or the course connected
    issued_at timestamptz, -- of the first version
    version integer not null default 0, -- the newest row of `issues`; 0: none yet
    name text, -- as typed for this certificate; null: the account's
    name_key text generated always as (accounts.search_key(name)) stored,
    is_corrected boolean not null default false, -- the holder has used the one correction
    order_id uuid, -- the purchase that it was issued for; null: it was free
    shared_at timestamptz, -- null: the page is private
    withdrawn_at timestamptz,
    withdrawn_by uuid, -- null: a refund revoked it; nil: the admin token
    withdrawn_reason text, -- for the holder and the staff, never for anonymous visitors
    unique (design_id, user_id)
);
create index certificates_by_user on certificates (user_id);
create index certificates_by_stepik_id on certificates (stepik_user_id, design_id);
create index certificates_by_issue on certificates (issued_at);
create index certificates_without_name on certificates (earned_at) where missing = '{name}';

-- The keys that sign. The highest number signs; the others still verify.
create table keys (
    number integer primary key,
    public_pem text not null,
    private_box bytea not null, -- PEM
    created_at timestamptz not null default now(),
    stolen_at timestamptz -- not null: the key is no longer served, and what it signed is re-signed
);

-- Each version as it was signed. No row changes; rows go only when their holder's account is deleted.
create table issues (
    certificate_id uuid not null references certificates on delete cascade,
    version integer not null,
    paper jsonb not null, -- domain/certificates/document_content.hpp
    name_key text generated always as (accounts.search_key(paper ->> 'name')) stored,
    credential_id uuid not null unique, -- the credential's id, which the revocation list names
    key_number integer not null references keys,
    jws text not null,
    signed_at timestamptz not null default now(),
    primary key (certificate_id, version)
);

-- The codes of certificates whose holders' accounts were deleted: their URLs respond 410.
create table erased_codes (
    code text primary key,
    was_revoked boolean not null default false
);

-- The revoked and replaced versions of erased certificates stay on the revocation list for ever. They name nobody.
create table erased_credentials (
    credential_id uuid primary key,
    reason text not null
);

create view revoked_versions as
    select certificate_id, i.credential_id, case c.state when 'withdrawn' then 'withdrawn' else 'replaced' end as reason
    from certificates c join issues i using (certificate_id) where c.state = 'withdrawn' or i.version < c.version;

create function erase_certificates(ids uuid[]) returns void language sql as $$
    select from rewards.certificates where certificate_id = any (ids) order by certificate_id for update;
    insert into rewards.erased_credentials
        select credential_id, reason from rewards.revoked_versions where certificate_id = any (ids);
    with gone as (delete from rewards.certificates where certificate_id = any (ids) returning code, version, state)
    insert into rewards.erased_codes select code, state = 'withdrawn' from gone where version > 0 on conflict do nothing
$$;

-- Staff had revoked this certificate of an erased account. Rows are kept for a year.
create table retained_revocations (
    design_id uuid not null references designs on delete cascade,
    user_id uuid not null,
    primary key (design_id, user_id)
);

-- A refund is no sanction: the certificate can be bought again.
create view staff_revocations as
    select design_id, user_id from certificates where withdrawn_by is not null
    union all select design_id, user_id from retained_revocations;
create index certificates_revoked_by_staff on certificates (design_id, user_id) where withdrawn_by is not null;

-- The certificates that an account cannot earn, because staff revoked them in another account of the person.
create view inherited_revocations as
    select p.user_id, r.design_id from accounts.v_same_person p join staff_revocations r on r.user_id = p.other_id
    where p.other_id <> p.user_id;

-- storage/certificates/issuance_queue.hpp
create table due (
    design_id uuid not null references designs on delete cascade,
    user_id uuid not null,
    is_bulk boolean not null, -- one of many at once: waits behind the other rows
    since timestamptz not null default now(), -- a row is not taken before this time
    primary key (design_id, user_id)
);
create index due_in_order on due (is_bulk, since);

-- Users who do not count as students of these courses: the school's staff, the courses' authors and teams, their
-- teachers on Stepik, and the canary. No row is null.
create function excluded_users(courses bigint[]) returns table (stepik_user_id bigint) language sql stable as $$
    select e.stepik_user_id from learning.v_enrolments e where e.course_id = any(courses) and e.is_teacher
    union
    select s.stepik_user_id from accounts.v_students s
    where s.stepik_user_id is not null and s.user_id in (
        select r.user_id from accounts.v_roles r where r.course_id is null or r.course_id = any(courses)
        union all select t.user_id from accounts.v_team_members t where t.course_id = any(courses)
        union all select c.user_id from accounts.v_test_accounts c)
$$;

-- `missing`: what an earned certificate waits for, of exam, purchase and name. The page is /certificates/<code>.
create view v_certificates as
    select c.user_id, c.design_id, d.courses, coalesce(i.paper ->> 'title', d.title) as title, d.exam_id, c.code,
           c.state, c.missing, c.earned_at, c.issued_at, c.shared_at is not null as is_shared,
           (i.paper ->> 'date')::timestamptz as completed_at
    from certificates c join designs d using (design_id)
    left join issues i using (certificate_id, version)
    where d.is_on or c.state <> 'earned' or (d.is_sold and 'purchase' <> all (c.missing));

create view certificates_personal_data as
    select c.user_id, jsonb_strip_nulls(jsonb_build_object('certificate', d.title, 'code', c.code, 'state', c.state,
        'earned_at', c.earned_at, 'name', c.name, 'shared_at', c.shared_at, 'withdrawn_at', c.withdrawn_at,
        'withdrawn_reason', c.withdrawn_reason, 'stepik_user_id', c.stepik_user_id,
        'versions', (select jsonb_agg(i.paper || jsonb_build_object('jws', i.jws) order by i.version)
            from issues i where i.certificate_id = c.certificate_id))) as data,
        null::bigint[] as courses
    from certificates c join designs d using (design_id);

create view certificates_faults as
    select 'certificates' as kind, null::bigint as course_id, null::uuid as user_id, min(since) as since,
        count(*) as n, 0::bigint as people, null::text as detail, null::jsonb as reasons
    from due where since < now() - interval '5 minutes' having count(*) > 0;

-- For the dashboard and the bot. `path` is the page of the student's next step. A POST to `publish_path` makes a
-- private certificate public.
create view v_awards as
    select user_id, courses, state, earned_at,
        case when state = 'issued' and not is_shared then '/certificates/' || code || '/share' end as publish_path,
        case when missing[1] <> 'exam' or exam_id is not null then missing[1] end as missing,
        case when state <> 'earned' then '/certificates/' || code
            when missing[1] = 'exam' and exam_id is not null then '/exams/' || exam_id else '/certificates' end as path
    from v_certificates;

create view v_award_courses as select unnest(courses) as course_id, '/certificates' as path from designs where is_on;

create view certificates_today as
    select 'certificate_issued' as kind, d.courses, c.issued_at as since, '/admin/rewards' as path,
           null::text as currency, null::bigint as amount
    from certificates c join designs d using (design_id)
    where c.issued_at > now() - interval '25 hours' and c.state = 'issued'
    union all
    -- The student has a day to type the name. After a month the line stops asking the staff.
    select 'certificate_without_name', d.courses, c.earned_at, '/admin/rewards/certificates/' || c.certificate_id,
           null, null
    from certificates c join designs d using (design_id)
    where c.missing = '{name}' and c.state = 'earned' and d.is_on
      and c.earned_at between now() - interval '30 days' and now() - interval '1 day';
