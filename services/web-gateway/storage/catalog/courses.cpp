#include "storage/catalog/courses.hpp"
#include "storage/catalog/key_owners.hpp"

#include "domain/errors.hpp"
#include "storage/audit_log.hpp"
#include "storage/catalog/media.hpp"
#include "storage/catalog/player_statuses.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/events/access_ended.hpp"
#include "coursegate/events/course_connected.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/site/text_validation.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(outlasting_student, (), (user_id, name, email, access_until))
BOOST_DESCRIBE_STRUCT(course, (),
    (title, state, default_subscription, access_until, contact, source, stepik_client_id, has_boomstream_key,
        sweep_interval_seconds, connected_at, updated_at, stepik_keys_updated_at, boomstream_key_updated_at,
        free_lessons_subscription_code, archived_at, unlock_on_review))

namespace {

constexpr db::statement select_courses{"catalog.select_courses", R"(
    select *, boomstream_api_key_ciphertext is not null as has_boomstream_key from catalog.courses order by course_id)"};

constexpr db::statement select_course{"catalog.select_course", R"(
    select *, boomstream_api_key_ciphertext is not null as has_boomstream_key from catalog.courses where course_id = $1)"};

constexpr db::statement select_course_for_change{"catalog.select_course_for_change", R"(
    select *, boomstream_api_key_ciphertext is not null as has_boomstream_key from catalog.courses
    where course_id = $1 for update)"};

constexpr db::statement select_boomstream_keys{"catalog.select_boomstream_keys", R"(
    select course_id, boomstream_api_key_ciphertext from catalog.courses
    where boomstream_api_key_ciphertext is not null order by course_id)"};

constexpr db::statement insert_course{"catalog.insert_course", R"(
    insert into catalog.courses (course_id, title, state, source, stepik_client_id, stepik_client_secret_ciphertext,
        boomstream_api_key_ciphertext, default_subscription, access_until, sweep_interval_seconds, stepik_keys_updated_at,
        boomstream_key_updated_at, contact, unlock_on_review)
    values ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14) on conflict do nothing
    returning *, boomstream_api_key_ciphertext is not null as has_boomstream_key)"};

constexpr db::statement update_course{"catalog.update_course", R"(
    update catalog.courses set title = $2, state = $3, source = $4, stepik_client_id = $5,
      stepik_client_secret_ciphertext = $6, boomstream_api_key_ciphertext = $7, default_subscription = $8,
      access_until = $9,
      sweep_interval_seconds = $10, stepik_keys_updated_at = $11, boomstream_key_updated_at = $12, contact = $13,
      unlock_on_review = $14, updated_at = now()
    where course_id = $1 returning *, boomstream_api_key_ciphertext is not null as has_boomstream_key)"};

// Counts the people who would lose videos earlier if the course's access ended at $2. A student's own expiry date
// overrides the course's, except that a purchase lasts until the later of the two.
constexpr db::statement count_students_losing_access{"catalog.count_students_losing_access", R"(
    select count(distinct g.user_id)::int as people
    from access.v_grants g join catalog.courses c using (course_id) left join accounts.student_expiries own using (user_id, course_id)
    where course_id = $1 and g.state = 'confirmed' and coalesce(c.access_until > now(), true)
      and (own.access_until is null or g.entitled_by is not null and own.access_until < $2)
      and g.user_id not in (select user_id from accounts.course_closures where course_id = $1))"};

constexpr db::statement select_outlasting{"catalog.select_outlasting", R"(
    select u.id as user_id, accounts.visible_name(u.id, array[$1::bigint], '') as name, u.email, own.access_until
    from accounts.student_expiries own join accounts.users u on u.id = own.user_id
    where own.course_id = $1 and own.access_until > greatest($2::timestamptz, now()) order by own.access_until desc, u.email)"};

constexpr db::statement claim_expired_courses{"catalog.claim_expired_courses", R"(
    update catalog.courses set published_access_expiry = access_until
    where access_until <= now() and published_access_expiry is distinct from access_until returning course_id, access_until)"};

constexpr db::statement select_encrypted_keys{"catalog.select_encrypted_keys",
    "select stepik_client_secret_ciphertext, boomstream_api_key_ciphertext from catalog.courses where course_id = $1"};

constexpr db::statement lock_course_row{
    "catalog.lock_course_row", "select 1 from catalog.courses where course_id = $1 for update"};

constexpr db::statement update_archived{"catalog.update_archived", R"(
    update catalog.courses set archived_at = case when $2::boolean then now() end,
      state = case when $2 then 'paused' else 'connected' end, updated_at = now()
    where course_id = $1 and (archived_at is not null) <> $2)"};

constexpr std::string_view courses_table = "catalog.courses";

course read_course(const pqxx::row& row)
{
    auto out = db::read<course>(row);
    out.id = db::get<std::int64_t>(row, "course_id");
    return out;
}

// A course's row with its encrypted keys, before or after an update.
struct course_with_keys
{
    web_gateway::course course;
    std::string secret_ciphertext;
    std::optional<std::string> api_key_ciphertext;
};

std::optional<course_with_keys> load_course_for_update(db::transaction& tx, std::int64_t id)
{
    const auto rows = tx.exec(select_course_for_change, id);
    if (rows.empty())
        return std::nullopt;
    course_with_keys out;
    out.course = read_course(rows[0]);
    out.secret_ciphertext = db::get_bytes(rows[0], "stepik_client_secret_ciphertext");
    if (!rows[0]["boomstream_api_key_ciphertext"].is_null())
        out.api_key_ciphertext = db::get_bytes(rows[0], "boomstream_api_key_ciphertext");
    return out;
}

std::string encrypt_key(
    const base::keyring& keys, const char* column, std::int64_t course_id, const base::secret& value)
{
    const auto row = std::to_string(course_id);
    return keys.encrypt({courses_table, column, row}, value);
}

// Whether the ciphertext decrypts to this secret. One that can't be decrypted counts as different.
bool decrypts_to(const base::keyring& keys, const char* column, std::int64_t course_id,
    const std::string& ciphertext, const base::secret& value)
{
    const auto row = std::to_string(course_id);
    const auto decrypted = keys.decrypt({courses_table, column, row}, ciphertext);
    return decrypted.has_value() && *decrypted == value;
}

nlohmann::json audit_snapshot(const course_with_keys& stored)
{
    const auto& course = stored.course;
    nlohmann::json out{{"title", course.title}, {"state", base::name_of(course.state)},
        {"source", base::name_of(course.source)}, {"stepik_client_id", course.stepik_client_id}};
    out["sweep_interval_seconds"] =
        course.sweep_interval_seconds ? nlohmann::json(*course.sweep_interval_seconds) : nlohmann::json();
    out["default_subscription"] =
        course.default_subscription ? nlohmann::json(*course.default_subscription) : nlohmann::json();
    out["access_until"] =
        course.access_until ? nlohmann::json(base::to_iso8601(*course.access_until)) : nlohmann::json();
    out["boomstream_api_key"] = stored.api_key_ciphertext ? "set" : "none";
    out["contact"] = course.contact;
    out["unlock_on_review"] = course.unlock_on_review;
    return out;
}

// Applies the settings to the stored course. Unchanged keys keep their ciphertext.
course_with_keys apply_settings(const base::keyring& keys, const course_with_keys& before,
    const course_settings& desired, course_source source)
{
    auto out = before;
    auto& course = out.course;
    course.id = desired.id;
    course.source = source;
    course.title = desired.title.value_or(course.title);
    course.state = desired.state.value_or(course.state);
    course.stepik_client_id = desired.stepik_client_id.value_or(course.stepik_client_id);
    course.default_subscription = desired.default_subscription.value_or(course.default_subscription);
    course.access_until = desired.access_until.value_or(course.access_until);
    course.sweep_interval_seconds = desired.sweep_interval_seconds.value_or(course.sweep_interval_seconds);
    course.contact = desired.contact.value_or(course.contact);
    course.unlock_on_review = desired.unlock_on_review.value_or(course.unlock_on_review);
    constexpr auto secret_column = "stepik_client_secret_ciphertext";
    constexpr auto key_column = "boomstream_api_key_ciphertext";
    if (const auto& secret = desired.stepik_client_secret;
        secret && !decrypts_to(keys, secret_column, desired.id, before.secret_ciphertext, *secret))
        out.secret_ciphertext = encrypt_key(keys, secret_column, desired.id, *secret);
    if (desired.boomstream_api_key) {
        const auto& key = *desired.boomstream_api_key;
        if (!key)
            out.api_key_ciphertext.reset();
        else if (!before.api_key_ciphertext ||
                 !decrypts_to(keys, key_column, desired.id, *before.api_key_ciphertext, *key))
            out.api_key_ciphertext = encrypt_key(keys, key_column, desired.id, *key);
    }
    if (out.secret_ciphertext != before.secret_ciphertext ||
        course.stepik_client_id != before.course.stepik_client_id)
        course.stepik_keys_updated_at = base::now();
    if (out.api_key_ciphertext != before.api_key_ciphertext)
        course.boomstream_key_updated_at = out.api_key_ciphertext ? std::optional(base::now()) : std::nullopt;
    return out;
}

db::param ciphertext_param(const std::optional<std::string>& ciphertext)
{
    return ciphertext ? db::bytea_param(*ciphertext) : db::param(std::nullopt);
}

pqxx::result write_course(db::transaction& tx, const db::statement& statement, const course_with_keys& stored)
{
    const auto& course = stored.course;
    return tx.exec(statement, course.id, course.title, course.state, course.source, course.stepik_client_id,
        db::bytea_param(stored.secret_ciphertext), ciphertext_param(stored.api_key_ciphertext),
        course.default_subscription, course.access_until, course.sweep_interval_seconds,
        course.stepik_keys_updated_at, course.boomstream_key_updated_at, course.contact,
        course.unlock_on_review);
}

std::string course_audit_target(const course& course)
{
    return "course/" + std::to_string(course.id);
}

bool ends_earlier(const course& before, const course& after)
{
    return after.access_until && (!before.access_until || *after.access_until < *before.access_until);
}

request_error unconfirmed_expiry_error(int people)
{
    const auto count = std::to_string(people);
    return invalid("students_losing_access",
        "With this expiry date, " + count + (people == 1 ? " person loses" : " people lose") +
            " access earlier than before. Nothing was changed. Send \"students_losing_access\": " + count +
            " to confirm; \"dry_run\": true returns the count without making changes.");
}

void publish_course_connected(db::transaction& tx, const actor& by, const course& course)
{
    events::course_connected connected;
    connected.course_id = course.id;
    connected.source = course.source;
    outbox::add(tx, service_name, connected, cause_of(by));
}

void require_stepik_application(const course_settings& desired)
{
    const auto missing = [](const char* field) {
        return request_error(error_kind::invalid, slug::missing_field,
            "Course not found. To connect a new course, provide the client ID and secret of its Stepik "
            "application.",
            field);
    };
    if (!desired.stepik_client_id)
        throw missing("stepik_client_id");
    if (!desired.stepik_client_secret)
        throw missing("stepik_client_secret");
}

} // namespace

const db::due_condition course_access_has_ended{std::chrono::seconds(1), R"(
    exists (select from catalog.courses where access_until <= now() and published_access_expiry is distinct from access_until))"};

put_course_result put_course(db::transaction& tx, const base::keyring& keys, const actor& by,
    const course_settings& desired, course_source source, bool dry_run)
{
    auto before = load_course_for_update(tx, desired.id);
    if (!before) {
        require_stepik_application(desired);
        course_with_keys blank;
        blank.course.state = course_state::connected;
        const auto created = apply_settings(keys, blank, desired, source);
        if (dry_run)
            return {.course = created.course, .created = true, .changed = true};
        const auto inserted = write_course(tx, insert_course, created);
        if (!inserted.empty()) {
            const put_course_result out{.course = read_course(inserted[0]), .created = true, .changed = true};
            record_key_owner(tx, keys, by, desired);
            inherit_player_status(tx, keys, desired.id);
            if (out.course.default_subscription)
                register_subscriptions(tx, desired.id, {*out.course.default_subscription});
            write_audit(
                tx, by, "course.connect", course_audit_target(out.course), nullptr, audit_snapshot(created));
            publish_course_connected(tx, by, out.course);
            return out;
        }
        // Another request connected the course between the two statements, so go on as a change of that
        // course.
        before = load_course_for_update(tx, desired.id);
        if (!before)
            throw std::runtime_error(
                "course " + std::to_string(desired.id) + " was created and deleted during the transaction");
    }

    if (desired.stepik_client_id && *desired.stepik_client_id != before->course.stepik_client_id &&
        !desired.stepik_client_secret)
        throw request_error(error_kind::invalid, slug::missing_field,
            "A client secret is required when changing the Stepik application.", "stepik_client_secret");

    if (before->course.archived_at && desired.state == course_state::connected)
        throw validation_error("state", texts::msg("This course is archived. Restore it first."));
    if (!dry_run)
        record_key_owner(tx, keys, by, desired);

    const auto after = apply_settings(keys, *before, desired, source);
    const bool new_secret = after.secret_ciphertext != before->secret_ciphertext;
    const bool new_key = after.api_key_ciphertext != before->api_key_ciphertext;
    auto before_view = audit_snapshot(*before);
    auto after_view = audit_snapshot(after);
    if (new_secret)
        after_view["stepik_client_secret"] = "changed";
    if (new_key && after.api_key_ciphertext && before->api_key_ciphertext)
        after_view["boomstream_api_key"] = "changed";

    put_course_result out;
    out.course = before->course;
    out.changed = before_view != after_view;
    if (!out.changed)
        return out;
    if (const auto& end = after.course.access_until; ends_earlier(before->course, after.course)) {
        out.students_losing_access =
            db::get<int>(tx.exec(count_students_losing_access, desired.id, *end)[0], "people");
        out.students_outlasting =
            db::read_all<outlasting_student>(tx.exec(select_outlasting, desired.id, *end));
    }
    if (dry_run) {
        out.course = after.course;
        return out;
    }
    if (out.students_losing_access > desired.students_losing_access)
        throw unconfirmed_expiry_error(out.students_losing_access);
    out.course = read_course(write_course(tx, update_course, after)[0]);
    if (new_key)
        inherit_player_status(tx, keys, desired.id);
    if (out.course.default_subscription)
        register_subscriptions(tx, desired.id, {*out.course.default_subscription});
    write_audit(tx, by, "course.change", course_audit_target(out.course), before_view, after_view);
    for (const auto* without_event : {"title", "contact"}) {
        before_view.erase(without_event);
        after_view.erase(without_event);
    }
    if (before_view != after_view)
        publish_course_connected(tx, by, out.course);
    return out;
}

course set_archived(db::transaction& tx, const actor& by, std::int64_t course_id, bool is_archived)
{
    const bool is_changed = tx.exec(update_archived, course_id, is_archived).affected_rows() > 0;
    auto out = require_course(tx, course_id, "course_id");
    if (is_changed) {
        write_audit(tx, by, is_archived ? "course.archive" : "course.restore", course_audit_target(out),
            nullptr, nullptr);
        publish_course_connected(tx, by, out);
    }
    return out;
}

void request_sweep(db::transaction& tx, const actor& by, std::int64_t course_id)
{
    const auto c = require_course(tx, course_id, "course_id");
    write_audit(tx, by, "course.sweep", course_audit_target(c), nullptr, nullptr);
    publish_course_connected(tx, by, c);
}

void publish_access_ended(db::transaction& tx)
{
    for (const auto& row : tx.exec(claim_expired_courses)) {
        events::access_ended ended;
        ended.course_id = db::get<std::int64_t>(row, "course_id");
        ended.access_until = db::get<base::time_point>(row, "access_until");
        outbox::add(tx, service_name, ended);
    }
}

std::vector<course> list_courses(db::transaction& tx)
{
    std::vector<course> out;
    for (const auto& r : tx.exec(select_courses))
        out.push_back(read_course(r));
    return out;
}

std::optional<course> find_course(db::transaction& tx, std::int64_t course_id)
{
    const auto rows = tx.exec(select_course, course_id);
    if (rows.empty())
        return std::nullopt;
    return read_course(rows[0]);
}

course require_course(db::transaction& tx, std::int64_t course_id, const std::string& field)
{
    const auto found = find_course(tx, course_id);
    if (!found)
        throw request_error(error_kind::not_found, slug::course_not_found,
            "Course " + std::to_string(course_id) + " is not connected.", field);
    return *found;
}

course_keys load_course_keys(db::transaction& tx, const base::keyring& keys, std::int64_t course_id)
{
    course_keys out;
    const auto rows = tx.exec(select_encrypted_keys, course_id);
    if (rows.empty())
        return out;
    const auto row = std::to_string(course_id);
    const auto decrypt_column = [&](const char* column) -> std::optional<base::secret> {
        if (rows[0][column].is_null())
            return std::nullopt;
        const auto decrypted = keys.decrypt({courses_table, column, row}, db::get_bytes(rows[0], column));
        return decrypted.has_value() ? std::optional(*decrypted) : std::nullopt;
    };
    out.stepik_client_secret = decrypt_column("stepik_client_secret_ciphertext");
    out.boomstream_api_key = decrypt_column("boomstream_api_key_ciphertext");
    return out;
}

std::vector<std::int64_t> courses_with_same_key(
    db::transaction& tx, const base::keyring& keys, std::int64_t course_id)
{
    const auto own_key = load_course_keys(tx, keys, course_id).boomstream_api_key;
    if (!own_key)
        return {course_id};
    constexpr auto column = "boomstream_api_key_ciphertext";
    std::vector<std::int64_t> out;
    for (const auto& row : tx.exec(select_boomstream_keys))
        if (const auto id = db::get<std::int64_t>(row, "course_id");
            decrypts_to(keys, column, id, db::get_bytes(row, column), *own_key))
            out.push_back(id);
    return out;
}

void lock_course(db::transaction& tx, std::int64_t course_id)
{
    tx.exec(lock_course_row, course_id);
}

} // namespace coursegate::web_gateway
