#include "storage/lifecycle/transfers.hpp"

#include "storage/accounts/roles.hpp"
#include "storage/accounts/teams.hpp"
#include "storage/audit_log.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/catalog/key_owners.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/site/role.hpp"
#include "coursegate/site/text_validation.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <utility>

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(course_transfer, (), (course_id, email, author_id, expires_at))

namespace {

using texts::msg;

constexpr std::string_view renewing_text = msg(
    "This course cannot be transferred while it has renewing subscriptions, because they never move to another seller.");

// The reasons in catalog.v_transfer_obstacles. The first that applies is shown.
constexpr std::pair<std::string_view, std::string_view> obstacle_texts[] = {
    {"on_sale",
        msg("This course cannot be transferred while its products or tickets are on sale, because orders and payment accounts never move.")},
    {"renewing", renewing_text},
    {"renewing_bundle", renewing_text},
    {"upcoming_event",
        msg("This course cannot be transferred while it has an upcoming event. Cancel the event, or wait until it ends.")},
    {"season_pass",
        msg("This course cannot be transferred while a season pass for the whole shop covers it. Stop selling the pass, then refund the sold ones or wait until they expire.")},
    {"channels",
        msg("This course cannot be transferred while it has Telegram channels or groups, because the new author would control them. Disconnect them first.")},
    {"shop_access",
        msg("This transfer would give the whole shop to a co-author or team member of its other courses. Ask an administrator to remove that person there, or to give them the same role in this course.")},
};

// The offer names an email address. The user $2 matches it only if they have verified that address, or an admin has
// entered it.
constexpr db::statement select_transfer{"catalog.select_transfer", R"(
    select * from catalog.transfers t where course_id = $1 and expires_at > now()
      and ($2::uuid is null or author_id is distinct from $2 and exists (select from accounts.users u
        where u.id = $2 and (lower(u.google_email) = lower(t.email) or lower(u.email) = lower(t.email)
          and (u.email_verified_at is not null or u.created_by = 'admin-token'
            or u.created_by like 'user/%' and not accounts.acts_as_author(u.created_by))))))"};

constexpr db::statement select_transfer_obstacles{"catalog.select_transfer_obstacles", R"(
    select array(select distinct reason from catalog.v_transfer_obstacles where course_id = $1) as reasons,
      exists (select from accounts.user_roles where course_id = $1 and user_id <> $2::uuid) as has_other_authors)"};

constexpr db::statement select_obstacle_slices{"catalog.select_obstacle_slices",
    "select distinct slice from catalog.v_transfer_obstacles where course_id = $1 and reason = any ($2::text[])"};

constexpr db::statement upsert_transfer{"catalog.upsert_transfer", R"(
    insert into catalog.transfers (course_id, email, author_id, expires_at) values ($1, $2, $3, now() + interval '7 days')
    on conflict (course_id) do update set email = excluded.email, author_id = excluded.author_id, expires_at = excluded.expires_at)"};

constexpr db::statement delete_transfer{
    "catalog.delete_transfer", "delete from catalog.transfers where course_id = $1"};

constexpr db::statement update_transferred{"catalog.update_transferred", R"(
    with marked as (update catalog.courses set transferred_at = now() where course_id = $1),
    guests as (update accounts.users set guest_course_ids = array_remove(guest_course_ids, $1) where $1 = any (guest_course_ids))
    select user_id from accounts.user_roles where course_id = $1 and user_id <> $2)"};

constexpr db::statement delete_expired_transfers{"catalog.delete_expired_transfers",
    "delete from catalog.transfers where course_id in (select course_id from catalog.transfers where expires_at < now() limit $1)"};

void require_transferable(
    db::transaction& tx, std::int64_t course_id, const std::optional<base::uuid>& author_id)
{
    if (const auto obstacle = transfer_obstacle(tx, course_id, author_id); !obstacle.empty())
        throw validation_error("course_id", obstacle);
}

void audit_transfer(db::transaction& tx, const actor& by, std::string_view action, std::int64_t course_id)
{
    write_audit(tx, by, action, "course/" + std::to_string(course_id), nullptr, nullptr);
}

} // namespace

std::optional<course_transfer> find_transfer(
    db::transaction& tx, std::int64_t course_id, const std::optional<base::uuid>& recipient)
{
    return db::read_first<course_transfer>(tx.exec(select_transfer, course_id, recipient));
}

std::string_view transfer_obstacle(
    db::transaction& tx, std::int64_t course_id, const std::optional<base::uuid>& author_id)
{
    if (require_course(tx, course_id, "course_id").source == course_source::environment)
        return msg(
            "This course cannot be transferred, because its API keys are set in the server configuration.");
    const auto found = tx.exec(select_transfer_obstacles, course_id, author_id);
    const auto reasons = db::get<std::vector<std::string>>(found[0], "reasons");
    for (const auto& [reason, text] : obstacle_texts)
        if (std::ranges::count(reasons, reason) > 0)
            return text;
    if (db::get<bool>(found[0], "has_other_authors"))
        return msg("This course has several authors, so only an administrator can transfer it.");
    return {};
}

std::vector<std::string> slices_with_obstacle(
    db::transaction& tx, std::int64_t course_id, std::string_view obstacle)
{
    std::vector<std::string> reasons;
    // Only an administrator can remove shop_access.
    for (const auto& [reason, text] : obstacle_texts)
        if (text == obstacle && reason != "shop_access") // open set
            reasons.emplace_back(reason);
    if (reasons.empty())
        return {};
    return db::column<std::string>(tx.exec(select_obstacle_slices, course_id, reasons), "slice");
}

void offer_transfer(db::transaction& tx, const actor& by, std::int64_t course_id,
    const std::optional<base::uuid>& author_id, const std::string& email)
{
    lock_course(tx, course_id);
    require_transferable(tx, course_id, author_id);
    tx.exec(upsert_transfer, course_id, email, author_id);
    audit_transfer(tx, by, "course.offer_transfer", course_id);
}

void cancel_transfer(db::transaction& tx, const actor& by, std::int64_t course_id)
{
    lock_course(tx, course_id);
    if (tx.exec(delete_transfer, course_id).affected_rows() > 0)
        audit_transfer(tx, by, "course.cancel_transfer", course_id);
}

void complete_transfer(db::transaction& tx, const base::keyring& keys, const actor& by,
    const course_transfer& offer, const base::uuid& recipient, course_settings entered)
{
    require_transferable(tx, offer.course_id, offer.author_id);
    const auto course = require_course(tx, offer.course_id, "course_id");
    if (entered.stepik_client_id == course.stepik_client_id &&
        !load_own_keys(tx, keys, by, course).stepik_client_id)
        throw validation_error("stepik_client_id",
            msg("This is the Stepik application of the current author. Create your own."));
    // A Boomstream project may have only one key, which then changes hands with the project.
    const bool is_same_key =
        load_course_keys(tx, keys, course.id).boomstream_api_key == entered.boomstream_api_key.value();
    entered.contact = ""; // students must not be sent to the former author
    put_course(tx, keys, by, entered, course.source);
    const role_assignment author{std::string(role::author), course.id};
    assign_role(tx, keys, by, recipient, author);
    remove_team_member(tx, by, course.id, recipient);
    tx.exec(delete_transfer, course.id);
    for (const auto& former :
        db::column<base::uuid>(tx.exec(update_transferred, course.id, recipient), "user_id"))
    {
        remove_role(tx, by, former, author);
        remove_team_member(tx, by, course.id, former);
        notify_former_author(tx, by, former, course.id,
            is_same_key
                ? msg("The transfer was accepted. The course no longer uses your Stepik application. The new author entered the same Boomstream key, so tell them before you change it.")
                : msg("The transfer was accepted. The course no longer uses your Stepik and Boomstream keys."));
    }
    audit_transfer(tx, by, "course.transfer", course.id);
}

int purge_transfers(db::transaction& tx, int limit)
{
    return static_cast<int>(tx.exec(delete_expired_transfers, limit).affected_rows());
}

} // namespace coursegate::web_gateway
