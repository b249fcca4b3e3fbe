#include "handlers/catalog/key_change.hpp"

#include "domain/catalog/rule_validation.hpp"
#include "handlers/catalog/course_pages.hpp"
#include "handlers/middleware/staff_auth.hpp"

#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/text_validation.hpp"

#include <boost/asio/experimental/awaitable_operators.hpp>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <set>

namespace coursegate::web_gateway {
namespace {

// No verification starts later, so that the last ones end within the 30 s of a request.
constexpr std::chrono::seconds verification_time{15};

bool is_set_by_environment(const gateway& app, const course_settings& settings)
{
    try {
        credentials_source(settings, app.environment_course);
        return false;
    }
    catch (const request_error&) {
        return true;
    }
}

// Includes the course of `desired`. Each update starts with the problem "unavailable", which stays if time runs out
// before it is verified.
std::vector<key_update> list_key_updates(
    db::transaction& tx, const gateway& app, const visitor& viewer, const course_settings& desired)
{
    const auto holders = list_key_holders(tx, viewer.user_id, desired.id);
    if (holders.empty())
        return {};
    const auto edited = require_course(tx, desired.id, "course_id");
    const auto stored = load_course_keys(tx, app.keys, desired.id);
    std::vector<key_update> out;
    for (const auto& holder : holders) {
        key_update update{holder};
        update.settings.id = holder.course_id;
        if (holder.course_id == desired.id) // it may be moving to another project
            update.holder.subscription = desired.default_subscription.value_or(edited.default_subscription);
        switch (holder.provider) {
        case key_provider::stepik:
            if (!desired.stepik_client_secret || !changes_stepik_keys(desired, edited, stored))
                continue;
            update.settings.stepik_client_id = desired.stepik_client_id.value_or(edited.stepik_client_id);
            update.settings.stepik_client_secret = desired.stepik_client_secret;
            update.problem = credential_problem::stepik_unavailable;
            break;
        case key_provider::boomstream:
            if (!changes_boomstream_key(desired, stored) || !desired.boomstream_api_key->has_value())
                continue;
            update.settings.boomstream_api_key = desired.boomstream_api_key;
            update.problem = credential_problem::boomstream_unavailable;
            break;
        }
        if (rights_of(viewer, right::owner).can_edit(holder.course_id) &&
            !is_set_by_environment(app, update.settings))
            out.push_back(std::move(update));
    }
    return out;
}

course_credentials credentials_of(const key_update& update)
{
    course_credentials out;
    out.stepik.course_id = update.holder.course_id;
    out.stepik.client_id = update.settings.stepik_client_id.value_or("");
    out.stepik.client_secret = update.settings.stepik_client_secret.value_or(base::secret());
    out.boomstream_api_key = update.settings.boomstream_api_key.value_or(std::nullopt);
    out.subscription = update.holder.subscription;
    out.checks_stepik = update.holder.provider == key_provider::stepik;
    return out;
}

// One of the concurrent workers of verify_all(). They share `next`, the index of the next update to verify.
async::task<void> verify_remaining(course_checks& checks, std::vector<key_update>& updates, std::size_t& next,
    std::chrono::steady_clock::time_point until)
{
    while (next < updates.size() && std::chrono::steady_clock::now() < until) {
        auto& update = updates[next++];
        const auto tried = co_await verify_credentials(checks, credentials_of(update));
        update.problem.reset();
        for (const auto problem : tried.problems)
            if (!update.problem && probe::severity_of(problem) != problem_severity::warning)
                update.problem = problem;
    }
}

async::task<void> verify_all(course_checks& checks, std::vector<key_update>& updates)
{
    using namespace boost::asio::experimental::awaitable_operators;
    std::size_t next = 0;
    const auto until = std::chrono::steady_clock::now() + verification_time;
    const auto verify = [&] { return verify_remaining(checks, updates, next, until); };
    co_await (verify() && verify() && verify() && verify());
}

} // namespace

bool changes_stepik_keys(const course_settings& desired, const course& course, const course_keys& stored)
{
    return desired.stepik_client_id.value_or(course.stepik_client_id) != course.stepik_client_id ||
           (desired.stepik_client_secret && desired.stepik_client_secret != stored.stepik_client_secret);
}

bool changes_boomstream_key(const course_settings& desired, const course_keys& stored)
{
    return desired.boomstream_api_key && *desired.boomstream_api_key != stored.boomstream_api_key;
}

async::task<std::vector<key_update>> verify_key_updates(
    gateway& app, const visitor& viewer, const course_settings& desired, bool verifies_own_course)
{
    std::vector<key_update> own_updates, others;
    if (!desired.stepik_client_secret && !desired.boomstream_api_key)
        co_return others;
    auto all = co_await app.db.snapshot(
        [&](db::transaction& tx) { return list_key_updates(tx, app, viewer, desired); });
    for (auto& update : all)
        (update.holder.course_id == desired.id ? own_updates : others).push_back(std::move(update));
    if (verifies_own_course && !own_updates.empty()) {
        co_await verify_all(app.checks, own_updates);
        for (const auto& update : own_updates)
            if (update.problem)
                throw validation_error(update.holder.provider == key_provider::stepik ? "stepik_client_secret"
                                                                                      : "boomstream_api_key",
                    problem_message(*update.problem));
    }
    if (!others.empty())
        co_await verify_all(app.checks, others);
    co_return others;
}

void save_key_updates(db::transaction& tx, const gateway& app, const visitor& viewer, const actor& by,
    std::int64_t course_id, std::vector<key_update>& updates)
{
    if (updates.empty())
        return;
    std::set<std::int64_t> course_ids{course_id}; // ordered, so that two changes cannot deadlock
    for (const auto& update : updates)
        course_ids.insert(update.holder.course_id);
    for (const auto id : course_ids)
        lock_course(tx, id);
    const auto holders = list_key_holders(tx, viewer.user_id, course_id);
    std::erase_if(updates, [&](const key_update& update) {
        return std::ranges::none_of(holders, [&](const key_holder& holder) {
            return holder.course_id == update.holder.course_id && holder.provider == update.holder.provider;
        });
    });
    for (const auto& update : updates)
        if (!update.problem)
            put_course(tx, app.keys, by, update.settings,
                credentials_source(update.settings, app.environment_course));
}

http::response render_key_updates(
    gateway& app, const visitor& viewer, const course& changed, const std::vector<key_update>& updates)
{
    const page_translator tr(app.pages, viewer);
    nlohmann::json data{{"course_title", changed.name()}, {"course_path", path_of_course(changed.id)}};
    for (const auto& update : updates)
        data[update.problem ? "kept" : "saved"]["courses"].push_back(nlohmann::json{
            {"other_id", update.holder.course_id}, {"other_title", update.holder.course_title},
            {"provider", update.holder.provider == key_provider::stepik ? "Stepik" : "Boomstream"},
            {"problem_message", update.problem ? tr.text(problem_message(*update.problem)) : std::string()}});
    return render_admin_page(app, viewer, "/admin/courses", "keys_changed", std::move(data));
}

} // namespace coursegate::web_gateway
