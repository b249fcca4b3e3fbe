#include "storage/catalog/key_owners.hpp"

#include "storage/audit_log.hpp"
#include "storage/catalog/courses.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/events/notification_requested.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/texts/catalogue.hpp"

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(key_holder, (), (course_id, course_title, provider, subscription))

namespace {

// $3 and $4: whether the Stepik keys and the Boomstream key were entered. former_author_id is cleared once each key is
// either new or belongs to a current author.
constexpr db::statement update_key_owners{"catalog.update_key_owners", R"(
    with authors as (select user_id from accounts.user_roles where course_id = $1)
    update catalog.courses set stepik_keys_owner_id = case when $3::boolean then $2::uuid else stepik_keys_owner_id end,
      boomstream_key_owner_id = case when $4::boolean then $2 else boomstream_key_owner_id end,
      former_author_id = case when ($3 or stepik_keys_owner_id in (table authors))
        and ($4 or boomstream_key_owner_id in (table authors) or boomstream_api_key_ciphertext is null)
        then null else former_author_id end
    where course_id = $1)"};

// $2 and $4: whether to write $3 and $5.
constexpr db::statement update_key_hmacs{"catalog.update_key_hmacs", R"(
    update catalog.courses set stepik_secret_hmac = case when $2::boolean then $3::bytea else stepik_secret_hmac end,
      boomstream_key_hmac = case when $4::boolean then $5::bytea else boomstream_key_hmac end
    where course_id = $1)"};

constexpr db::statement select_courses_without_hmacs{"catalog.select_courses_without_hmacs", R"(
    select course_id from catalog.courses
    where stepik_secret_hmac is null or boomstream_key_hmac is null and boomstream_api_key_ciphertext is not null
    order by course_id for no key update)"};

constexpr db::statement select_key_holders{"catalog.select_key_holders", R"(
    select c.course_id, coalesce(nullif(c.title, ''), c.course_id::text) as course_title, o.provider,
      coalesce((select min(coalesce(m.subscription_code, c.default_subscription)) from catalog.lesson_media m
        where m.course_id = c.course_id), c.default_subscription) as subscription
    from catalog.personal_keys k join catalog.personal_keys o using (provider, first_course_id)
    join catalog.courses c on c.course_id = o.course_id
    where k.course_id = $1 and k.owner_id = $2 order by c.course_id, o.provider desc)"};

constexpr db::statement select_key_owners{"catalog.select_key_owners",
    "select stepik_keys_owner_id, boomstream_key_owner_id from catalog.courses where course_id = $1"};

// Keys that an admin has entered are taken to be those of the course's first author.
// A null $2 means all courses of the person $1.
constexpr db::statement update_released_courses{"catalog.update_released_courses", R"(
    update catalog.courses c set former_author_id = $1 from accounts.user_roles r
    where r.user_id = $1 and r.course_id = c.course_id and coalesce(c.course_id = $2::bigint, true) and c.source <> 'environment'
      and exists (select from (select c.stepik_keys_owner_id union all
          select c.boomstream_key_owner_id where c.boomstream_api_key_ciphertext is not null) k (owner_id)
        where owner_id = $1 or not exists (select from accounts.user_roles o
          where o.course_id = c.course_id and (o.user_id = owner_id or o.given_at < r.given_at)))
    returning c.course_id)"};

// A null $2 means all courses of the person $1.
constexpr db::statement cancel_unfinished_changes{"catalog.cancel_unfinished_changes", R"(
    with own as (select course_id from accounts.user_roles where user_id = $1 and coalesce(course_id = $2::bigint, true)),
      offers as (delete from catalog.transfers where author_id = $1 and course_id in (table own))
    update catalog.courses set pending_copy_from = null where pending_copy_from in (table own))"};

// Nothing for the admin token and the environment.
std::optional<base::uuid> acting_user_id(const actor& by)
{
    constexpr std::string_view prefix = "user/";
    if (!by.principal.starts_with(prefix))
        return std::nullopt;
    return base::parse_uuid(by.principal.substr(prefix.size())).value();
}

db::param hmac_param(const base::keyring& keys, const std::optional<base::secret>& key)
{
    return key ? db::bytea_param(keys.hmac("course_key", key->expose())) : db::param(std::nullopt);
}

} // namespace

void record_key_owner(
    db::transaction& tx, const base::keyring& keys, const actor& by, const course_settings& entered)
{
    const bool has_secret = entered.stepik_client_secret.has_value();
    const bool has_api_key = entered.boomstream_api_key.has_value();
    if (!has_secret && !has_api_key)
        return;
    tx.exec(update_key_owners, entered.id, acting_user_id(by), has_secret, has_api_key);
    tx.exec(update_key_hmacs, entered.id, has_secret, hmac_param(keys, entered.stepik_client_secret),
        has_api_key, hmac_param(keys, entered.boomstream_api_key.value_or(std::nullopt)));
}

void add_missing_key_hmacs(db::transaction& tx, const base::keyring& keys)
{
    for (const auto id : db::column<std::int64_t>(tx.exec(select_courses_without_hmacs), "course_id")) {
        const auto stored = load_course_keys(tx, keys, id);
        tx.exec(update_key_hmacs, id, stored.stepik_client_secret.has_value(),
            hmac_param(keys, stored.stepik_client_secret), stored.boomstream_api_key.has_value(),
            hmac_param(keys, stored.boomstream_api_key));
    }
}

std::vector<key_holder> list_key_holders(
    db::transaction& tx, const base::uuid& user_id, std::int64_t course_id)
{
    return db::read_all<key_holder>(tx.exec(select_key_holders, course_id, user_id));
}

course_settings load_own_keys(
    db::transaction& tx, const base::keyring& keys, const actor& by, const course& course)
{
    const auto owners = tx.exec(select_key_owners, course.id);
    const auto is_own = [&](const char* column) {
        return db::get_optional<base::uuid>(owners[0], column) == acting_user_id(by);
    };
    const auto stored = load_course_keys(tx, keys, course.id);
    course_settings out;
    if (stored.stepik_client_secret && is_own("stepik_keys_owner_id")) {
        out.stepik_client_id = course.stepik_client_id;
        out.stepik_client_secret = stored.stepik_client_secret;
    }
    if (stored.boomstream_api_key && is_own("boomstream_key_owner_id"))
        out.boomstream_api_key.emplace(stored.boomstream_api_key);
    return out;
}

std::vector<std::int64_t> release_authored_courses(
    db::transaction& tx, const base::uuid& user_id, std::optional<std::int64_t> course_id)
{
    auto out = db::column<std::int64_t>(tx.exec(update_released_courses, user_id, course_id), "course_id");
    tx.exec(cancel_unfinished_changes, user_id, course_id);
    return out;
}

void notify_former_author(db::transaction& tx, const actor& by, const base::uuid& user_id,
    std::int64_t course_id, std::string_view outcome)
{
    const events::notification_requested notification(events::sender::school(), user_id,
        "former_author/" + base::to_string(base::new_uuid()),
        texts::msg("You are no longer an author of “{course}”"), outcome,
        {{"course", require_course(tx, course_id, "course").name()}});
    outbox::add(tx, service_name, notification, cause_of(by));
}

} // namespace coursegate::web_gateway
