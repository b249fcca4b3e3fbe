#include "handlers/people/merge_accounts.hpp"

#include "domain/errors.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "handlers/people/student_account_permissions.hpp"
#include "handlers/people/student_page.hpp"
#include "storage/accounts/merges.hpp"
#include "storage/accounts/users.hpp"
#include "storage/people/student_search_and_timeline.hpp"

#include "coursegate/site/json_of.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

// Finds the other account by ID, email or Stepik ID. An account that `staff` may not see counts as not found.
base::uuid find_account_to_merge(
    db::transaction& tx, const staff_member& staff, const std::string& identifier)
{
    const auto digits = [](char c) { return c >= '0' && c <= '9'; };
    if (identifier.empty() || !std::all_of(identifier.begin(), identifier.end(), digits))
        return require_student(tx, scope_of(staff), identifier, "from").id;
    const auto found = find_user_by_stepik_id(tx, validate_number(identifier, "from", 1, INT64_MAX));
    if (!found || !find_student_in_scope(tx, scope_of(staff), found->id))
        throw request_error(error_kind::not_found, slug::user_not_found, "User not found.", "from");
    return found->id;
}

base::uuid authorize_merge(
    db::transaction& tx, const staff_member& staff, const base::uuid& target, const std::string& identifier)
{
    const auto source = find_account_to_merge(tx, staff, identifier);
    authorize_restore_access(tx, staff, target);
    if (!may_restore_access(tx, staff, source))
        throw request_error(error_kind::forbidden, slug::forbidden,
            "The other user has a staff role, has courses from other authors, or is not your student. Only "
            "an admin can do this, on the website.",
            "from");
    return source;
}

// Names of providers are the same in every language.
std::string merge_field_label(const page_translator& tr, merge_field field)
{
    switch (field) {
    case merge_field::email:
        return tr.text(msg("Email"));
    case merge_field::phone:
        return tr.text(msg("Phone"));
    case merge_field::password:
        return tr.text(msg("Password"));
    case merge_field::stepik:
        return "Stepik";
    case merge_field::telegram:
        return "Telegram";
    case merge_field::google:
        break;
    }
    return "Google";
}

std::string format_field_list(const page_translator& tr, const std::vector<merge_field>& fields)
{
    std::string out;
    for (const auto field : fields)
        out += (out.empty() ? "" : ", ") + merge_field_label(tr, field);
    return out;
}

// The page's error if the other account does not exist or can't be merged. Uses the error's own message if it has one.
std::string merge_error_message(const gateway& app, const visitor& viewer, const request_error& error)
{
    if (!error.user_message().text.empty())
        return site::translate_error(app.pages, viewer.language, error.user_message());
    if (error.kind() == error_kind::not_found)
        return app.pages.text(viewer.language, msg("Account not found among your students."));
    if (error.slug() == slug::forbidden)
        return app.pages.text(viewer.language,
            msg("Only an admin can merge accounts that have a staff role or courses from several authors. "
                "The account with the role is kept."));
    return app.pages.text(viewer.language, msg("This is the same account, or the account does not exist."));
}

// Empty for 0, so that the page shows no line for it.
std::string format_nonzero_count(std::size_t count)
{
    return count == 0 ? std::string() : std::to_string(count);
}

merge_authority authority_of(const staff_rights& rights)
{
    return rights.changes_all ? merge_authority::full : merge_authority::author;
}

} // namespace

nlohmann::json merge_preview(const page_translator& tr, const merge_plan& plan)
{
    nlohmann::json data;
    data["from"] = base::to_string(plan.source.id);
    data["stays"] = full_name(plan.target);
    data["leaves"] = full_name(plan.source);
    data["leaves_email"] = display_email(plan.source.email);
    data["merged_fields"] = format_field_list(tr, plan.merged_fields);
    data["dropped_fields"] = format_field_list(tr, plan.dropped_fields);
    data["lessons_unlocked"] = format_nonzero_count(plan.lessons_unlocked);
    data["lessons_locked"] = format_nonzero_count(plan.lessons_locked);
    data["sessions"] = format_nonzero_count(static_cast<std::size_t>(plan.sessions));
    return data;
}

async::task<http::response> merge_page(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_uuid(request, "id");
    query_reader query(request);
    const auto from = query.text("from").value_or("");
    query.reject_unread_fields();
    merge_plan plan;
    nlohmann::json data;
    data["path"] = student_page_path(id);
    try {
        co_await app.db.transact([&](db::transaction& tx) {
            const auto source = authorize_merge(tx, staff_member_of(viewer), id, from);
            plan = plan_merge(tx, id, source, authority_of(staff_member_of(viewer).rights));
        });
    }
    catch (const request_error& error) {
        if (error.field() == "id") // about the student whose page this is
            throw;
        data["error"] = merge_error_message(app, viewer, error);
    }
    const bool has_error = data.contains("error");
    if (!has_error) {
        const page_translator tr(app.pages, viewer);
        data["id"] = base::to_string(id);
        data.update(merge_preview(tr, plan));
        data["nonce"] = base::to_string(base::new_uuid());
    }
    co_return render_admin_page(
        app, viewer, "/admin/students", "merge", std::move(data), has_error ? 422 : 200);
}

// One transaction, including the requests to other daemons. If a crash follows COMMIT, sending the form again
// finds the merge done.
async::task<http::response> merge_form(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_uuid(request, "id");
    auto submitted = submitted_form(request);
    const auto idempotency = form_idempotency_key(viewer, request, submitted);
    const auto from = submitted.text("from");
    const auto by = actor_with_reason(viewer, request, submitted);
    submitted.reject_unread_fields();
    co_await app.db.transact([&](db::transaction& tx) {
        return run_idempotent(tx, app.keys, idempotency, [&] {
            const auto source = authorize_merge(tx, staff_member_of(viewer), id, from);
            merge_accounts(tx, by, id, source, authority_of(staff_member_of(viewer).rights));
            return stored_response{200, "{}"};
        });
    });
    co_return http::response::redirect(student_page_path(id) + "?done=1");
}

async::task<http::response> merge_route(gateway& app, api_call& call)
{
    const auto id = path_uuid(call.request, "id");
    body_reader body(call.request);
    const auto from = body.text("from");
    const bool is_dry_run = body.flag("dry_run");
    call.by.reason = body.reason();
    body.reject_unread_fields();
    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        const auto source = authorize_merge(tx, call.staff, id, from);
        const auto authority = authority_of(call.staff.rights);
        const auto plan = is_dry_run ? plan_merge(tx, id, source, authority)
                                     : merge_accounts(tx, call.by, id, source, authority);
        nlohmann::json out;
        out["user_id"] = base::to_string(id);
        out["from"] = base::to_string(source);
        out["dry_run"] = is_dry_run;
        out["merged_fields"] = site::json_of(plan.merged_fields);
        out["dropped_fields"] = site::json_of(plan.dropped_fields);
        out["lessons_unlocked"] = plan.lessons_unlocked;
        out["lessons_locked"] = plan.lessons_locked;
        out["sessions_ended"] = plan.sessions;
        return json_response(200, out);
    });
}

} // namespace coursegate::web_gateway
