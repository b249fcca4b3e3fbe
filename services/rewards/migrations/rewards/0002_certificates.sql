-- A student who finishes a course gets a certificate in the school's name.

-- Images of handwritten signatures. An issued document names its image, so a new one changes no old document.
create table signature_pictures (
    sha256 text primary key, -- hex
    png bytea not null
);

create table certificate_templates (
    template_id uuid primary key,
    courses bigint[] not null check (cardinality(courses) > 0), -- all of them must be finished
    exam_id uuid references exams,
    language text not null, -- of the document
    title text not null, -- what was learned: "Python from scratch"
    text text not null, -- between name and title: "has successfully completed"
    signer text not null,
    signer_role text not null,
    signature text references signature_pictures,
    is_sold boolean not null default false,
    is_enabled boolean not null default false,
    since timestamptz, -- when the template was last enabled
    notifies_past_graduates boolean not null default false, -- students who finished before `since` get a notification, too
    created_at timestamptz not null default now()
);

create table certificates (
    certificate_id uuid primary key,
    template_id uuid not null references certificate_templates,
    user_id uuid not null,
    code text not null unique, -- 12 random letters: the URL
    state text not null check (state in ('earned', 'issued', 'withdrawn')),
    missing text[] not null default '{}', -- what an earned one waits for: exam, purchase, name
    courses bigint[] not null default '{}', -- that the person had finished at `earned_at`
    stepik_user_id bigint, -- whose passes earned it
    earned_at timestamptz not null, -- when the last lesson was passed
    is_past_graduate boolean not null default false, -- finished before the template was enabled, or the course connected
    issued_at timestamptz, -- of the first version
    version integer not null default 0, -- the newest row of `certificate_versions`; 0: none yet
    name text, -- as typed for this certificate; null: the account's
    name_search_key text generated always as (accounts.search_key(name)) stored,
    is_name_corrected boolean not null default false, -- the holder has used the one correction
    order_id uuid, -- the purchase that it was issued for; null: it was free
    shared_at timestamptz, -- null: the page is private
    revoked_at timestamptz,
    revoked_by uuid, -- null: a refund revoked it; nil: the admin token
    revocation_reason text, -- for the holder and the staff, never for anonymous visitors
    unique (template_id, user_id)
);
create index certificates_by_user on certificates (user_id);
create index certificates_by_stepik_id on certificates (stepik_user_id, template_id);
create index certificates_by_issue on certificates (issued_at);
create index certificates_without_name on certificates (earned_at) where missing = '{name}';

-- The keys that sign. The highest number signs; the others still verify.
create table keys (
    number integer primary key,
    public_pem text not null,
    private_key_ciphertext bytea not null, -- PEM
    created_at timestamptz not null default now(),
    compromised_at timestamptz -- not null: the key is no longer served, and what it signed is re-signed
);

-- Each version as it was signed. No row changes; rows go only when their holder's account is deleted.
create table certificate_versions (
    certificate_id uuid not null references certificates on delete cascade,
    version integer not null,
    document jsonb not null, -- domain/certificates/document_content.hpp
    name_search_key text generated always as (accounts.search_key(document ->> 'name')) stored,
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

-- Staff had revoked this certificate of an erased account. Rows are kept for a year.
create table retained_revocations (
    template_id uuid not null references certificate_templates on delete cascade,
    user_id uuid not null,
    primary key (template_id, user_id)
);

create index certificates_revoked_by_staff on certificates (template_id, user_id) where revoked_by is not null;

-- storage/certificates/issuance_queue.hpp
create table issuance_queue (
    template_id uuid not null references certificate_templates on delete cascade,
    user_id uuid not null,
    is_bulk boolean not null, -- one of many at once: waits behind the other rows
    since timestamptz not null default now(), -- a row is not taken before this time
    primary key (template_id, user_id)
);
create index issuance_queue_in_order on issuance_queue (is_bulk, since);
