#include "storage/people/imports.hpp"

#include "domain/errors.hpp"
#include "storage/accounts/identities.hpp"
#include "storage/accounts/unverified_stepik_ids.hpp"
#include "storage/accounts/users.hpp"
#include "storage/audit_log.hpp"
#include "storage/people/incomplete_accounts.hpp"
#include "storage/people/student_expiry.hpp"

#include "coursegate/base/text.hpp"
#include "coursegate/db/rows.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/site/visitor.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

#include <map>
#include <set>
#include <stdexcept>

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(import_view, (),
    (import_id, file_name, unused_columns, used_headings, used_fields, encoding, separator, state, created_at,
        total, waiting, created, known, fills, filled, refused, people, linked))
BOOST_DESCRIBE_STRUCT(new_user, (), (email, first_name, last_name, stepik_user_id, phone, locale))
BOOST_DESCRIBE_STRUCT(
    import_row, (), (line, email, first_name, last_name, outcome, fills, link_status, user_id, identities))

namespace {

using texts::msg;

constexpr db::statement insert_import{"accounts.insert_import",
    "insert into accounts.imports (import_id, user_id, file_name, unused_columns, encoding, separator, course_id,"
    " used_headings, used_fields) values ($1, $2, $3, $4, $5, $6, $7, $8, $9)"};

// Arrays of equal length, one row per index; 0 and empty stand for NULL.
constexpr db::statement insert_rows{"accounts.insert_rows", R"(
    insert into accounts.import_rows (import_id, line, email, first_name, last_name, stepik_user_id,
        code_ciphertext, locale, outcome, error_column, error_reason, phone, error_message, fills)
    select $1, line, email, first_name, last_name, nullif(stepik_user_id, 0),
      case when octet_length(code_ciphertext) > 0 then code_ciphertext end, locale, outcome, error_column, error_reason,
      nullif(phone, ''), nullif(error_message, '')::jsonb,
      coalesce(string_to_array(nullif(fills, ''), ','), '{}')
    from unnest($2::bigint[], $3::text[], $4::text[], $5::text[], $6::bigint[], $7::bytea[], $8::text[],
        $9::text[], $10::text[], $11::text[], $12::text[], $13::text[], $14::text[]) as t (line, email, first_name, last_name,
        stepik_user_id, code_ciphertext, locale, outcome, error_column, error_reason, phone, error_message, fills))"};

// As insert_rows. An ID is kept only for a new account, and only if nobody has verified it here.
constexpr db::statement update_legacy_rows{"accounts.update_legacy_rows", R"(
    update accounts.import_rows r set access_until = nullif(t.access_until, '')::timestamptz, access_effect = t.access_effect,
      telegram_id = case when r.outcome = 'new' and not exists (select from accounts.users u
        where u.telegram_id = t.telegram_id and u.telegram_verified_at is not null) then nullif(t.telegram_id, 0) end,
      google_sub = case when r.outcome = 'new' and not exists (select from accounts.users u
        where u.google_sub = t.google_sub) then nullif(t.google_sub, '') end
    from unnest($2::bigint[], $3::text[], $4::text[], $5::bigint[], $6::text[])
      as t (line, access_until, access_effect, telegram_id, google_sub)
    where r.import_id = $1 and r.line = t.line and r.outcome <> 'refused')"};

constexpr db::statement select_stepik_owners{"accounts.select_stepik_owners",
    "select stepik_user_id, email from accounts.users where stepik_user_id = any ($1::bigint[]) and stepik_verified_at is not null"};

// Per user. Started imports stay for a day, so this is a daily limit. delete_older_previews bounds the others.
constexpr std::int64_t max_started_rows = 100'000;

constexpr db::statement count_started_rows{"accounts.count_started_rows", R"(
    select count(*) as started from accounts.imports i join accounts.import_rows using (import_id)
    where i.user_id = $1 and i.state <> 'previewed')"};

// A person who corrects a table uploads it several times, so only the newest $2 previews are kept.
constexpr db::statement delete_older_previews{"accounts.delete_older_previews", R"(
    delete from accounts.imports where import_id in (select import_id from accounts.imports
      where user_id = $1 and state = 'previewed' order by import_id desc offset $2))"};

constexpr db::statement select_import{"accounts.select_import",
    "select * from accounts.import_summaries where user_id = $1 and import_id = $2"};

constexpr db::statement select_own_imports{"accounts.select_own_imports", R"(
    select * from accounts.import_summaries where user_id = $1 and ($2::uuid is null or import_id < $2)
    order by import_id desc limit $3)"};

// u: the account that the importer has made for the row. link_status: the status of the Stepik link; lookups older than
// the account's last change are ignored. The CASE around creator_has_access() only keeps the planner from calling it
// for all accounts. $5: only unlinked rows. $6: rows with a warning first.
constexpr db::statement select_import_rows{"accounts.select_import_rows", R"(
    select r.*, u.id as user_id, s.link_status, array_remove(array[case when r.telegram_id is not null then 'telegram' end,
      case when r.google_sub is not null then 'google' end], null) as identities
    from accounts.imports i join accounts.import_rows r using (import_id)
    left join accounts.users u on lower(u.email) = lower(r.email) and u.created_by = 'user/' || i.user_id
      and r.outcome in ('created', 'filled', 'known') and i.state <> 'previewed'
      and case when r.line is not null then accounts.creator_has_access(u) end
    cross join lateral (select case when u.id is null then null when u.stepik_user_id is not null then 'linked'
      else coalesce((select f.outcome from accounts.stepik_matches f
          where f.user_id = u.id and f.outcome <> 'linked' and f.found_at >= u.updated_at),
        (select case when bool_or(l.outcome = 'several' and l.looked_up_at >= u.updated_at) then 'several'
            when bool_or(l.outcome = 'unclear' and l.looked_up_at >= u.updated_at) then 'unclear'
            when bool_and(coalesce(l.outcome = 'not_found' and l.looked_up_at >= u.updated_at, false)) then 'not_found' end
          from learning.v_email_lookups l where l.user_id = u.id), 'awaited') end as link_status) s
    where i.import_id = $1 and r.line > $3
      and ($2::text is null or r.outcome = $2) and (not $5::boolean or s.link_status <> 'linked')
    order by $6::boolean and r.error_column = '', r.line limit $4)"};

constexpr db::statement select_staff_lines{"accounts.select_staff_lines", R"(
    select distinct r.line from accounts.import_rows r join accounts.imports i using (import_id)
    join accounts.users u on lower(u.email) = lower(r.email) and u.created_by = 'user/' || i.user_id
    join accounts.user_roles s on s.user_id = u.id where r.import_id = $1)"};

constexpr db::statement update_started{"accounts.update_started",
    "update accounts.imports set state = 'running', started_at = now(), request_id = $3, address = $4,"
    " is_started_by_operator = $5"
    " where user_id = $1 and import_id = $2 and state = 'previewed' returning file_name"};

constexpr db::statement lock_running{"accounts.lock_running",
    "select import_id, user_id, file_name, request_id, address, course_id, is_started_by_operator from accounts.imports"
    " where state = 'running' order by started_at limit 1 for update skip locked"};

constexpr db::statement select_waiting_import_rows{"accounts.select_waiting_import_rows", R"(
    select line, email, first_name, last_name, stepik_user_id, code_ciphertext, locale, phone, outcome, error_column,
      error_reason, access_until, telegram_id, google_sub
    from accounts.import_rows
    where import_id = $1 and outcome in ('new', 'fills') order by line limit $2)"};

constexpr db::statement update_row{"accounts.update_row",
    "update accounts.import_rows set outcome = $3, error_column = $4, error_reason = $5, code_ciphertext = $6,"
    " error_message = case when error_column = $4 then error_message end"
    " where import_id = $1 and line = $2"};

constexpr db::statement update_done{"accounts.update_done",
    "update accounts.imports set state = 'done', finished_at = now() where import_id = $1"};

constexpr db::statement delete_old_imports{"accounts.delete_old_imports",
    "delete from accounts.imports where import_id in (select import_id from accounts.imports"
    " where created_at < now() - interval '1 day' and state <> 'running' limit $1)"};

std::string encrypt_access_code(
    const base::keyring& keys, const base::uuid& import_id, int line, const base::secret& code)
{
    const auto row = base::to_string(import_id) + "/" + std::to_string(line);
    return keys.encrypt({"accounts.import_rows", "code_ciphertext", row}, code);
}

base::secret decrypt_access_code(
    const base::keyring& keys, const base::uuid& import_id, int line, const std::string& ciphertext)
{
    const auto row = base::to_string(import_id) + "/" + std::to_string(line);
    auto code = keys.decrypt({"accounts.import_rows", "code_ciphertext", row}, ciphertext);
    if (!code.has_value())
        throw std::runtime_error("the code of import row " + row + " could not be decrypted with SECRET_KEY");
    return std::move(*code);
}

// Stores a row's error untranslated, so that each reader gets it in their language: ["text", [["letter", "а"]]].
std::string serialize_row_error(const input::error_message& message)
{
    return message.empty() ? std::string()
                           : nlohmann::json{message.text, nlohmann::json(message.values)}.dump();
}

input::error_message deserialize_row_error(const std::optional<std::string>& text)
{
    input::error_message out;
    if (text) {
        const auto all = nlohmann::json::parse(*text);
        all.at(0).get_to(out.text);
        all.at(1).get_to(out.values);
    }
    return out;
}

// The import's values that already belong to accounts visible to the importer.
struct existing_accounts
{
    std::map<std::string, incomplete_account> accounts; // by lower-case email
    std::map<std::int64_t, stepik_id_status> stepik_ids;
    std::map<base::uuid, stored_expiry> expiries; // of `accounts`, if the import has a course
};

existing_accounts load_existing_accounts(db::transaction& tx, const staff_member& by,
    const new_import& upload, const std::vector<student_row>& rows)
{
    std::vector<std::string> emails;
    std::vector<std::int64_t> ids;
    for (const auto& student : rows) {
        if (student.error)
            continue;
        emails.push_back(student.values.email);
        if (student.values.stepik_user_id)
            ids.push_back(*student.values.stepik_user_id);
    }
    existing_accounts out;
    out.accounts = find_accounts_by_emails(tx, by, emails, !upload.legacy_rows.empty());
    if (upload.course_id) {
        std::vector<base::uuid> users;
        for (const auto& [email, account] : out.accounts)
            users.push_back(account.user.id);
        out.expiries = load_student_expiries(tx, users, *upload.course_id);
    }
    out.stepik_ids = classify_stepik_ids(tx, by.name, ids);
    return out;
}

struct row_plan
{
    import_outcome outcome;
    row_error error{};
    std::string fills{}; // "phone,last_name"
};

// Leaves out a Stepik ID that another user has. With an end of access, the row is refused instead: that end would miss
// the account that watches the videos.
void drop_taken_stepik_id(const existing_accounts& existing, const new_import& upload, student_row& student)
{
    if (student.error || !student.values.stepik_user_id ||
        existing.stepik_ids.at(*student.values.stepik_user_id) != stepik_id_status::duplicate)
        return;
    if (const auto known = existing.accounts.find(base::to_lower(student.values.email));
        known != existing.accounts.end() &&
        !missing_field_updates(known->second, student.values).stepik_user_id)
        return;
    row_error taken{"stepik_user_id", std::string(slug::duplicate)};
    student.values.stepik_user_id.reset();
    if (upload.course_id)
        student.error = std::move(taken);
    else
        student.add_warning(std::move(taken));
}

row_plan plan_import_row(const existing_accounts& existing, const student_row& student)
{
    if (student.error)
        return {import_outcome::refused, *student.error};
    row_plan out{import_outcome::new_, student.warning.value_or(row_error{})};
    if (const auto known = existing.accounts.find(base::to_lower(student.values.email));
        known != existing.accounts.end())
    {
        const auto changes = missing_field_updates(known->second, student.values);
        out.outcome = changes.empty() ? import_outcome::known : import_outcome::fills;
        for (const auto& field : changed_field_names(changes))
            out.fills += (out.fills.empty() ? "" : ",") + field;
    }
    return out;
}

// A student of the legacy system may have signed in with Stepik under another address. Rejecting the row would leave
// that account without its expiry, so the row names that account instead, and changes nothing else in it.
std::vector<student_row> match_stepik_owners(
    db::transaction& tx, const staff_member& by, const new_import& upload)
{
    auto rows = upload.table.rows;
    if (!upload.course_id)
        return rows;
    std::set<std::string> seen_emails;
    std::map<std::int64_t, student_row*> by_id;
    std::vector<std::int64_t> ids;
    for (auto& student : rows) {
        seen_emails.insert(base::to_lower(student.values.email));
        if (!student.error && student.values.stepik_user_id) {
            by_id[*student.values.stepik_user_id] = &student;
            ids.push_back(*student.values.stepik_user_id);
        }
    }
    for (const auto& owner : tx.exec(select_stepik_owners, ids)) {
        const auto id = db::get<std::int64_t>(owner, "stepik_user_id");
        new_user values;
        values.email = db::get<std::string>(owner, "email");
        if (seen_emails.contains(base::to_lower(values.email)))
            continue;
        const auto seen = find_accounts_by_emails(tx, by, {values.email}, /*with_all_created=*/true);
        if (!seen.empty() && seen.begin()->second.user.stepik_user_id == id)
            by_id.at(id)->values = std::move(values);
    }
    return rows;
}

imported_access plan_row_access(
    const existing_accounts& existing, const new_import& upload, const student_row& student)
{
    if (!upload.course_id)
        return {};
    std::optional<stored_expiry> stored;
    if (const auto known = existing.accounts.find(base::to_lower(student.values.email));
        known != existing.accounts.end())
        stored = existing.expiries.at(known->second.user.id);
    return plan_imported_access(stored, upload.legacy_rows.at(student.line).access_until, base::now());
}

void save_legacy_rows(db::transaction& tx, const existing_accounts& existing, const new_import& upload,
    const std::vector<student_row>& rows)
{
    std::vector<std::int64_t> lines, telegram_ids;
    std::vector<std::string> ends, effects, google_subs;
    for (const auto& student : rows) {
        const auto& legacy = upload.legacy_rows.at(student.line);
        lines.push_back(student.line);
        ends.push_back(legacy.access_until ? base::to_iso8601(*legacy.access_until) : "");
        effects.emplace_back(base::name_of(plan_row_access(existing, upload, student).effect));
        telegram_ids.push_back(legacy.telegram_id);
        google_subs.push_back(legacy.google_sub);
    }
    tx.exec(update_legacy_rows, upload.import_id, lines, ends, effects, telegram_ids, google_subs);
}

new_user new_user_from_row(const base::keyring& keys, const base::uuid& import_id, const pqxx::row& row)
{
    auto out = db::read<new_user>(row);
    if (!row["code_ciphertext"].is_null())
        out.first_code = decrypt_access_code(
            keys, import_id, db::get<int>(row, "line"), db::get_bytes(row, "code_ciphertext"));
    return out;
}

// Fills in what the account still lacks. Changes nothing if somebody else was faster, or the account is gone.
import_outcome fill_missing_fields(
    db::transaction& tx, const actor& by, const staff_member& importer, const new_user& params)
{
    const auto found = find_accounts_by_emails(tx, importer, {params.email}, /*with_all_created=*/false);
    if (found.empty())
        return import_outcome::known;
    const auto changes = missing_field_updates(found.begin()->second, params);
    if (changes.empty())
        return import_outcome::known;
    apply_user_changes(tx, by, found.begin()->second.user.id, changes);
    return import_outcome::filled;
}

std::vector<identity> declared_identities(const pqxx::row& import, const pqxx::row& row)
{
    std::vector<identity> out;
    if (!db::get<bool>(
            import, "is_started_by_operator")) // the owner can start the operator's preview on the site
        return out;
    for (const auto& [provider, column] : {std::pair{identity_provider::telegram, "telegram_id"},
             std::pair{identity_provider::google, "google_sub"}})
        if (const auto subject = db::get_optional<std::string>(row, column)) {
            out.emplace_back().provider = provider;
            out.back().subject = *subject;
        }
    return out;
}

// Creates or fills the account, or stores why not. Changes that others made since the preview count. The expiry
// commits with the account, so nothing is granted in between.
void apply_import_row(db::transaction& tx, const base::keyring& keys, const actor& by,
    const staff_member& importer, const pqxx::row& import, const pqxx::row& row)
{
    const auto import_id = db::get<base::uuid>(import, "import_id");
    const auto line = db::get<int>(row, "line");
    const auto identities = declared_identities(import, row);
    auto params = new_user_from_row(keys, import_id, row);
    params.is_code_given = params.first_code || identities.empty(); // a generated code would never expire
    row_plan plan{import_outcome::created,
        {db::get<std::string>(row, "error_column"), db::get<std::string>(row, "error_reason")}};
    std::optional<db::param> kept_code;
    try {
        if (db::get<import_outcome>(row, "outcome") == import_outcome::fills)
            plan.outcome = fill_missing_fields(tx, by, importer, params);
        else {
            const auto created = create_user(tx, keys, by, params);
            for (const auto& identity : identities)
                link_imported_identity(tx, by, created.user.id, identity);
            if (created.generated_code)
                kept_code =
                    db::bytea_param(encrypt_access_code(keys, import_id, line, *created.generated_code));
        }
    }
    catch (const request_error& error) { // thrown before anything was written
        if (error.field() == "email")
            plan = {import_outcome::known};
        else
            plan = {import_outcome::refused, {error.field(), error.slug()}};
    }
    if (const auto course_id = db::get_optional<std::int64_t>(import, "course_id");
        course_id && plan.outcome != import_outcome::refused)
    {
        const auto until = db::get_optional<base::time_point>(row, "access_until");
        for (const auto& [email, account] :
            find_accounts_by_emails(tx, importer, {params.email}, /*with_all_created=*/true))
            if (import_student_expiry(tx, by, account.user.id, *course_id, until) &&
                plan.outcome == import_outcome::known)
                plan.outcome = import_outcome::filled;
    }
    tx.exec(update_row, import_id, line, plan.outcome, plan.error.column, plan.error.reason,
        kept_code ? *kept_code : db::param(nullptr));
}

} // namespace

const db::due_condition import_is_running{
    std::chrono::seconds(1), "exists (select from accounts.imports where state = 'running')"};

void save_import_preview(
    db::transaction& tx, const base::keyring& keys, const actor& by, const new_import& upload)
{
    if (db::get<std::int64_t>(tx.exec(count_started_rows, upload.user_id)[0], "started") >= max_started_rows)
        throw site::invalid("table",
            input::error_message{
                std::string(texts::msg(
                    "You have reached the daily import limit of {n} rows. Please try again tomorrow.")),
                {{"n", std::to_string(max_started_rows)}}});
    const auto importer = load_importer(tx, upload.user_id);
    if (upload.course_id)
        site::require_can_edit(importer.rights, *upload.course_id, "legacy.course_id");
    auto rows = match_stepik_owners(tx, importer, upload);
    const auto existing = load_existing_accounts(tx, importer, upload, rows);
    std::vector<std::int64_t> lines;
    std::vector<std::int64_t> stepik_ids;
    std::vector<std::string> emails, first_names, last_names, code_ciphertexts, locales, outcomes, columns,
        reasons, phones, error_messages, fills;
    for (auto& student : rows) {
        drop_taken_stepik_id(existing, upload, student);
        auto plan = plan_import_row(existing, student);
        if ((plan.outcome == import_outcome::known || plan.outcome == import_outcome::fills) &&
            plan_row_access(existing, upload, student).is_changed)
            plan = {import_outcome::fills, plan.error,
                plan.fills + (plan.fills.empty() ? "" : ",") + "access_until"};
        const bool is_new = plan.outcome == import_outcome::new_;
        lines.push_back(student.line);
        emails.push_back(student.error ? student.email : student.values.email);
        first_names.push_back(student.values.first_name);
        last_names.push_back(student.values.last_name);
        stepik_ids.push_back(student.values.stepik_user_id.value_or(0));
        // A code that will not be used is not kept.
        code_ciphertexts.push_back(
            is_new && student.values.first_code
                ? encrypt_access_code(keys, upload.import_id, student.line, *student.values.first_code)
                : std::string());
        locales.push_back(student.values.locale);
        outcomes.emplace_back(base::name_of(plan.outcome));
        columns.push_back(plan.error.column);
        reasons.push_back(plan.error.reason);
        phones.push_back(student.values.phone.value_or(""));
        error_messages.push_back(serialize_row_error(plan.error.detail));
        fills.push_back(plan.fills);
    }
    const auto separator =
        upload.table.separator == 0 ? std::string() : std::string(1, upload.table.separator);
    tx.exec(insert_import, upload.import_id, upload.user_id, upload.file_name, upload.table.unused,
        upload.table.encoding, separator, upload.course_id, upload.table.used_headings,
        upload.table.used_fields);
    tx.exec(insert_rows, upload.import_id, lines, emails, first_names, last_names, stepik_ids,
        db::bytea_array_param(code_ciphertexts), locales, outcomes, columns, reasons, phones, error_messages,
        fills);
    if (!upload.legacy_rows.empty())
        save_legacy_rows(tx, existing, upload, rows);
    tx.exec(delete_older_previews, upload.user_id, max_import_previews);
    write_audit(tx, by, "import.upload",
        audit_user_name(upload.user_id) + "/import/" + base::to_string(upload.import_id), nullptr,
        {{"file", upload.file_name}, {"rows", lines.size()}});
}

std::optional<import_view> find_import(
    db::transaction& tx, const base::uuid& user_id, const base::uuid& import_id)
{
    return db::read_first<import_view>(tx.exec(select_import, user_id, import_id));
}

std::vector<import_view> list_imports(
    db::transaction& tx, const base::uuid& user_id, const std::optional<base::uuid>& before, int limit)
{
    return db::read_all<import_view>(tx.exec(select_own_imports, user_id, before, limit));
}

std::vector<import_row> list_import_rows(db::transaction& tx, const base::keyring& keys,
    const base::uuid& import_id, const import_row_filter& filter, int after, int limit)
{
    std::vector<import_row> out;
    for (const auto& row : tx.exec(select_import_rows, import_id, filter.outcome, after, limit,
             filter.is_unlinked, filter.has_warnings_first))
    {
        auto item = db::read<import_row>(row);
        item.access_effect = base::find_enum<import_effect>(db::get<std::string>(row, "access_effect"));
        // In the list of unlinked students, the state of the link matters more than what was left out.
        if (auto column = db::get<std::string>(row, "error_column"); !column.empty() && !filter.is_unlinked)
            item.error = row_error{std::move(column), db::get<std::string>(row, "error_reason"),
                deserialize_row_error(db::get_optional<std::string>(row, "error_message"))};
        if (item.outcome == import_outcome::created && !row["code_ciphertext"].is_null())
            item.generated_code =
                decrypt_access_code(keys, import_id, item.line, db::get_bytes(row, "code_ciphertext"));
        out.push_back(std::move(item));
    }
    return out;
}

std::set<int> staff_account_lines(db::transaction& tx, const base::uuid& import_id)
{
    std::set<int> out;
    for (const auto& r : tx.exec(select_staff_lines, import_id))
        out.insert(db::get<int>(r, "line"));
    return out;
}

bool start_import(
    db::transaction& tx, const actor& by, const base::uuid& user_id, const base::uuid& import_id)
{
    const auto started = tx.exec(
        update_started, user_id, import_id, by.request_id, by.address, by.principal == site::admin_token);
    if (started.empty())
        return false;
    const auto view = find_import(tx, user_id, import_id);
    write_audit(tx, by, "import.start", audit_user_name(user_id) + "/import/" + base::to_string(import_id),
        nullptr,
        {{"file", db::get<std::string>(started[0], "file_name")}, {"new", view->waiting},
            {"known", view->known}, {"fills", view->fills}, {"refused", view->refused}});
    return true;
}

bool process_import_batch(db::transaction& tx, const base::keyring& keys, int max_rows)
{
    const auto found = tx.exec(lock_running);
    if (found.empty())
        return false;
    const auto import_id = db::get<base::uuid>(found[0], "import_id");
    actor by;
    by.principal = audit_user_name(db::get<base::uuid>(found[0], "user_id"));
    by.request_id = db::get<std::string>(found[0], "request_id");
    by.address = db::get<std::string>(found[0], "address");
    by.reason = "import of " + db::get<std::string>(found[0], "file_name");
    const auto importer = load_importer(tx, db::get<base::uuid>(found[0], "user_id"));
    const auto rows = tx.exec(select_waiting_import_rows, import_id, max_rows);
    for (const auto& r : rows)
        apply_import_row(tx, keys, by, importer, found[0], r);
    if (static_cast<int>(rows.size()) < max_rows)
        tx.exec(update_done, import_id);
    return true;
}

int purge_imports(db::transaction& tx, int limit)
{
    return static_cast<int>(tx.exec(delete_old_imports, limit).affected_rows());
}

} // namespace coursegate::web_gateway
