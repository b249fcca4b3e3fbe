#include "handlers/catalog/connect_course.hpp"

#include "domain/catalog/rule_validation.hpp"
#include "handlers/catalog/course_pages.hpp"
#include "handlers/catalog/key_change.hpp"
#include "handlers/catalog/subscription_pages.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "storage/accounts/roles.hpp"
#include "storage/accounts/teams.hpp"
#include "storage/catalog/connection_tests.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/catalog/media.hpp"
#include "storage/lifecycle/course_copies.hpp"
#include "storage/stepik_progress.hpp"

#include "coursegate/courses/access_trail.hpp"
#include "coursegate/site/limit_reached.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/role.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>
#include <utility>

namespace coursegate::web_gateway {
namespace {

constexpr std::size_t max_own_courses = 50; // the most that an author may connect without an admin

// The form input. Secrets are never rendered back into a page.
struct credentials_input
{
    std::int64_t course_id = 0;
    std::string client_id;
    std::string client_secret;
    std::string api_key;
    std::string subscription;
    bool save_anyway = false;
    std::optional<std::int64_t> copy_from{};
    bool may_drop_paywall = false;
    std::string first_unlock_date{};
    bool consents_to_test = true;
};

credentials_input parse_credentials_form(const http::request& request)
{
    auto submitted = submitted_form(request);
    credentials_input out;
    out.course_id = submitted.id("course");
    out.client_id = submitted.text("client_id");
    out.client_secret = submitted.text("client_secret");
    out.api_key = submitted.text("api_key");
    out.subscription = submitted.text("subscription");
    out.save_anyway = submitted.text_or("save_anyway", "") == "on";
    if (!submitted.text_or("copy_from", "").empty())
        out.copy_from = submitted.id("copy_from");
    out.may_drop_paywall = submitted.text_or("copy_without_paywall", "") == "on";
    out.first_unlock_date = submitted.text_or("first_unlock_date", "");
    out.consents_to_test = submitted.text_or("test_connection", "") == "on";
    submitted.reject_unread_fields();
    return out;
}

// An empty field keeps the stored value. Throws `request_error` naming the field.
course_settings settings_from_input(const credentials_input& entered)
{
    course_settings out;
    out.id = entered.course_id;
    if (!entered.client_id.empty())
        out.stepik_client_id = validate_key(entered.client_id, "client_id");
    if (!entered.client_secret.empty())
        out.stepik_client_secret = base::secret(validate_key(entered.client_secret, "client_secret"));
    if (!entered.api_key.empty())
        out.boomstream_api_key = std::optional(base::secret(validate_key(entered.api_key, "api_key")));
    if (!entered.subscription.empty())
        out.default_subscription =
            std::optional(validate_subscription_code(entered.subscription, "subscription"));
    return out;
}

struct stored_connection
{
    std::optional<web_gateway::course> course{};
    course_keys keys;
    std::vector<web_gateway::course> copy_sources{}; // for a new course
    bool has_paywalled_source = false;
    std::vector<key_holder> key_holders{};
    bool has_dated_source = false;
};

// Combines the stored keys with the typed ones, for the check at Stepik and Boomstream. Nothing: too few keys
// to check.
std::optional<course_credentials> credentials_to_verify(
    const course_settings& desired, const stored_connection& existing)
{
    const bool is_same_application =
        existing.course &&
        (!desired.stepik_client_id || *desired.stepik_client_id == existing.course->stepik_client_id);
    course_credentials out;
    out.stepik.course_id = desired.id;
    if (desired.stepik_client_id)
        out.stepik.client_id = *desired.stepik_client_id;
    else if (existing.course)
        out.stepik.client_id = existing.course->stepik_client_id;
    if (desired.stepik_client_secret)
        out.stepik.client_secret = *desired.stepik_client_secret;
    else if (is_same_application && existing.keys.stepik_client_secret)
        out.stepik.client_secret = *existing.keys.stepik_client_secret;
    if (out.stepik.client_id.empty() || out.stepik.client_secret.empty())
        return std::nullopt;
    out.boomstream_api_key =
        desired.boomstream_api_key ? *desired.boomstream_api_key : existing.keys.boomstream_api_key;
    if (desired.default_subscription)
        out.subscription = *desired.default_subscription;
    else if (existing.course)
        out.subscription = existing.course->default_subscription;
    return out;
}

// Verifies only the provider whose keys change, so that an outage of one does not block a new key for the other. If
// neither changes, both are verified.
void skip_unchanged_providers(
    course_credentials& keys, const course_settings& desired, const stored_connection& existing)
{
    if (!existing.course)
        return;
    const bool changes_stepik = changes_stepik_keys(desired, *existing.course, existing.keys);
    const bool changes_boomstream = changes_boomstream_key(desired, existing.keys) ||
                                    keys.subscription != existing.course->default_subscription;
    keys.checks_stepik = changes_stepik || !changes_boomstream;
    keys.checks_boomstream = changes_boomstream || !changes_stepik;
}

void add_other_key_holders(nlohmann::json& data, const page_translator& tr, const stored_connection& existing)
{
    std::map<key_provider, std::string> titles;
    for (const auto& holder : existing.key_holders)
        if (holder.course_id != existing.course->id) {
            auto& list = titles[holder.provider];
            list += (list.empty() ? "" : ", ") + holder.course_title;
        }
    for (const auto& [provider, list] : titles)
        data[provider == key_provider::stepik ? "stepik_holders" : "boomstream_holders"] = tr.text(
            msg("A new key also replaces this one in your other courses, if it works there: {courses}."),
            {{"courses", list}});
}

http::response render_connect_page(gateway& app, const visitor& viewer, const credentials_input& entered,
    const stored_connection& existing, const std::vector<std::string>& errors, bool may_override,
    int status = 200)
{
    const page_translator tr(app.pages, viewer);
    nlohmann::json data;
    data["course_id"] = entered.course_id;
    data["applications"] = courses::stepik_site() + "/oauth2/applications/";
    data["client_id"] = entered.client_id;
    data["subscription"] = entered.subscription;
    data["shows_subscription"] = !errors.empty() && !entered.subscription.empty();
    data["consents_to_test"] = entered.consents_to_test;
    data["errors"] = errors;
    data["has_errors"] = !errors.empty();
    data["may_save_anyway"] = may_override;
    data["is_new"] = !existing.course;
    data["has_paywalled_source"] = existing.has_paywalled_source;
    data["may_drop_paywall"] = entered.may_drop_paywall;
    data["has_dated_source"] = existing.has_dated_source;
    data["first_unlock_date"] = entered.first_unlock_date;
    for (const auto& c : existing.copy_sources)
        data["copy"]["sources"].push_back(
            {{"id", c.id}, {"option", c.name()}, {"chosen", c.id == entered.copy_from}});
    if (existing.course) {
        data["path"] = path_of_course(entered.course_id);
        data["course_title"] = existing.course->name();
        data["by_environment"] = existing.course->source == course_source::environment;
        add_other_key_holders(data, tr, existing);
        data["has_api_key"] = existing.course->has_boomstream_key;
        if (const auto& updated_at = existing.course->stepik_keys_updated_at)
            data["stepik_keys_updated_at"] =
                tr.text(msg("Added on {day}."), {{"day", tr.format_day(*updated_at)}});
        if (const auto& updated_at = existing.course->boomstream_key_updated_at)
            data["boomstream_key_updated_at"] =
                tr.text(msg("Added on {day}."), {{"day", tr.format_day(*updated_at)}});
    }
    return render_admin_page(app, viewer, "/admin/courses", "connect_course", std::move(data), status);
}

stored_connection load_connection(db::transaction& tx, const base::keyring& keys, std::int64_t course_id)
{
    stored_connection out;
    out.course = find_course(tx, course_id);
    out.keys = load_course_keys(tx, keys, course_id);
    return out;
}

// Whether an author is trying to connect a course that is not theirs yet, which we call a claim. Throws `request_error`
// for other people who may not change the course.
bool is_claiming_course(const visitor& viewer, std::int64_t course_id)
{
    const auto may = rights_of(viewer);
    if (!may.own_courses.empty() && !may.can_edit(course_id))
        return true;
    require_can_edit(may, course_id);
    return false;
}

// For a claim nothing stored is loaded, because the course may be another author's.
async::task<stored_connection> load_visible_connection(
    gateway& app, const visitor& viewer, std::int64_t course_id, bool claims)
{
    co_return co_await app.db.snapshot([&](db::transaction& tx) {
        auto out = claims ? stored_connection{} : load_connection(tx, app.keys, course_id);
        if (out.course)
            out.key_holders = list_key_holders(tx, viewer.user_id, course_id);
        std::vector<std::int64_t> source_ids;
        if (!out.course)
            for (auto& course : list_courses(tx))
                if (rights_of(viewer).can_edit(course.id)) {
                    source_ids.push_back(course.id);
                    out.copy_sources.push_back(std::move(course));
                }
        out.has_paywalled_source = has_paywalled_course(tx, source_ids);
        out.has_dated_source = has_dated_course(tx, source_ids);
        return out;
    });
}

// Makes the visitor the author of the course that this transaction has just stored. Throws `request_error`, which
// rolls the course back, if it was here before or has an author: ownership on Stepik never displaces an existing
// author.
void claim_course(db::transaction& tx, gateway& app, const visitor& viewer, const actor& by,
    const put_course_result& stored)
{
    if (!stored.created || find_team_seller(tx, stored.course.id, std::nullopt)) {
        constexpr auto taken =
            msg("Another author has already connected this course. Ask them to invite you to the team, or "
                "ask an admin to add you as a co-author.");
        request_error error(error_kind::conflict, slug::duplicate, std::string(taken), "course");
        error.set_user_message({std::string(taken), {}});
        throw error;
    }
    if (viewer.authors_of.size() >= max_own_courses)
        throw limit_reached("course",
            {std::string(msg("You have reached the limit of {max} courses. Contact an admin to add more.")),
                {{"max", std::to_string(max_own_courses)}}});
    assign_role(tx, app.keys, by, viewer.user_id, {std::string(role::author), stored.course.id});
}

// Whether the keys are new or have not passed a test yet. A test in another course with the same keys counts. Call it
// after the keys are saved.
bool needs_connection_test(
    db::transaction& tx, const course_settings& desired, const stored_connection& before)
{
    if (!require_course(tx, desired.id, "course").has_boomstream_key)
        return false;
    if (before.course && (changes_stepik_keys(desired, *before.course, before.keys) ||
                             changes_boomstream_key(desired, before.keys)))
        return true;
    const auto last = probe_status_of(tx, desired.id);
    return !last.is_running && !last.summary.is_passed();
}

// The value of ?done=, which selects the message on the course's page.
std::string outcome_of(const credential_check& check)
{
    if (!may_be_saved(check.problems, /*is_confirmed=*/false))
        return "settings"; // saved because the author insists: don't claim that the keys work
    const bool has_warning = std::ranges::count(check.problems, credential_problem::learners_not_visible) > 0;
    return has_warning ? "connected_noted" : "connected";
}

std::string_view field_error_message(const std::string& field)
{
    return field == "subscription"
               ? msg("A subscription code can have up to 64 letters, digits, hyphens and underscores.")
               : msg("A key can contain only letters, digits and symbols, without spaces.");
}

} // namespace

async::task<credential_check> verify_course_settings(gateway& app, const course_settings& desired)
{
    const auto existing = co_await app.db.snapshot(
        [&](db::transaction& tx) { return load_connection(tx, app.keys, desired.id); });
    auto keys = credentials_to_verify(desired, existing);
    if (!keys)
        throw request_error(error_kind::invalid, slug::missing_field,
            "The client ID and client secret of your Stepik application are required.",
            "stepik_client_secret");
    const bool names_stepik = desired.stepik_client_id || desired.stepik_client_secret;
    const bool names_boomstream = desired.boomstream_api_key || desired.default_subscription;
    keys->checks_stepik = names_stepik || !names_boomstream;
    keys->checks_boomstream = names_boomstream || !names_stepik;
    co_return co_await verify_credentials(app.checks, std::move(*keys));
}

async::task<http::response> connect_course_page(gateway& app, http::request& request, const visitor& viewer)
{
    query_reader query(request);
    credentials_input entered;
    const auto course_id = query.id("course");
    query.reject_unread_fields();
    if (!course_id)
        co_return http::response::redirect("/admin/courses?connect=1");
    entered.course_id = *course_id;
    const auto existing = co_await load_visible_connection(
        app, viewer, entered.course_id, is_claiming_course(viewer, entered.course_id));
    if (existing.course) {
        entered.client_id = existing.course->stepik_client_id;
        entered.subscription = existing.course->default_subscription.value_or("");
    }
    const std::vector<std::string> no_errors;
    co_return render_connect_page(app, viewer, entered, existing, no_errors, /*may_override=*/false);
}

// The check only reads. A crash before COMMIT saves nothing. After COMMIT the course is stored, its event is
// in the outbox, and sending the form again changes nothing.
async::task<http::response> connect_course_form(gateway& app, http::request& request, const visitor& viewer)
{
    const auto entered = parse_credentials_form(request);
    const bool claims = is_claiming_course(viewer, entered.course_id);
    const auto existing = co_await load_visible_connection(app, viewer, entered.course_id, claims);
    const page_translator tr(app.pages, viewer);
    std::vector<std::string> errors;
    course_settings desired;
    course_source source{};
    try {
        desired = settings_from_input(entered);
        source = credentials_source(desired, app.environment_course);
    }
    catch (const request_error& error) {
        viewer.refused_field = error.field();
        errors.push_back(
            tr.text(error.slug() == slug::set_by_environment
                        ? msg("The API keys of this course can only be changed in the server configuration.")
                        : field_error_message(error.field())));
    }
    if (!errors.empty())
        co_return render_connect_page(app, viewer, entered, existing, errors, /*may_override=*/false, 422);
    const bool copies = entered.copy_from && !existing.course; // a form that is sent again copies nothing
    if (copies) {
        require_can_edit(rights_of(viewer), *entered.copy_from, "copy_from");
        desired = co_await app.db.snapshot([&](db::transaction& tx) {
            return with_copied_settings(tx, app.keys, viewer.as_actor(request), *entered.copy_from, desired);
        });
    }
    auto keys = credentials_to_verify(desired, existing);
    if (!keys) {
        errors.push_back(tr.text(msg("Enter the client ID and client secret of your Stepik application.")));
        co_return render_connect_page(app, viewer, entered, existing, errors, /*may_override=*/false, 422);
    }
    skip_unchanged_providers(*keys, desired, existing);
    const auto check = co_await verify_credentials(app.checks, *keys);
    const bool lacks_proof = claims && !check.is_managed; // "save anyway" does not skip the ownership check
    if (lacks_proof || !may_be_saved(check.problems, entered.save_anyway)) {
        for (const auto f : check.problems)
            errors.push_back(tr.text(problem_message(f)));
        if (lacks_proof && may_be_saved(check.problems, /*is_confirmed=*/false))
            errors.push_back(tr.text(msg(
                "Stepik could not confirm that you own this course. Create the application as the owner or "
                "an administrator of the course on Stepik.")));
        co_return render_connect_page(app, viewer, entered, existing, errors,
            !lacks_proof && may_be_saved(check.problems, /*is_confirmed=*/true), 422);
    }
    if (existing.course && !entered.save_anyway)
        errors = co_await videos_missing_from(app, tr, *keys);
    if (!errors.empty())
        co_return render_connect_page(app, viewer, entered, existing, errors, /*may_override=*/true, 422);
    if (!existing.course || existing.course->title.empty())
        if (!check.title.empty() && check.title.size() <= 200)
            desired.title = check.title;
    const auto by = viewer.as_actor(request);
    auto updates = co_await verify_key_updates(app, viewer, desired, /*verifies_own_course=*/false);
    errors.push_back(
        co_await catch_form_error_text(app.pages, viewer, app.db.transact([&](db::transaction& tx) {
            save_key_updates(tx, app, viewer, by, desired.id, updates);
            const auto saved = put_course(tx, app.keys, by, desired, source);
            if (claims)
                claim_course(tx, app, viewer, by, saved);
            if (copies)
                start_course_copy(tx, by, *entered.copy_from, saved.course, saved.created,
                    entered.may_drop_paywall, entered.first_unlock_date);
            const auto& code = saved.course.default_subscription;
            if (code && check.subscription_kind)
                put_subscription(tx, by, saved.course, *code, *check.subscription_kind);
            if (entered.consents_to_test && needs_connection_test(tx, desired, existing))
                request_probe(tx, by, desired.id, /*learner_email=*/"");
        })));
    if (!errors.front().empty())
        co_return render_connect_page(app, viewer, entered, existing, errors, /*may_override=*/false, 422);
    if (!updates.empty())
        co_return render_key_updates(app, viewer, *existing.course, updates);
    co_return http::response::redirect(path_of_course(entered.course_id) + "?done=" + outcome_of(check));
}

} // namespace coursegate::web_gateway
