#include "handlers/people/team_pages.hpp"

#include "domain/initials.hpp"
#include "handlers/catalog/course_pages.hpp"
#include "handlers/middleware/permission_labels.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "handlers/middleware/step_up_auth.hpp"
#include "handlers/people/team_invitation_page.hpp"
#include "handlers/sign_in/session_start.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/people/team_invitations.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/choice.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

struct team_view
{
    web_gateway::course course;
    bool has_seller = false;
    std::vector<team_member> members;
    std::vector<team_invitation> invitations;
    course_summary summary;
    std::vector<std::string> authors;
};

// Messages shown above the page, and the selected permissions of a rejected form.
struct team_feedback
{
    std::string done{};
    std::string error{};
    std::optional<std::set<right>> selected{};
    std::optional<base::uuid> member{}; // the member being edited; nullopt: a new invitation
};

nlohmann::json invitation_row(const page_translator& tr, const team_invitation& invitation)
{
    nlohmann::json out{{"id", base::to_string(invitation.id)},
        {"permissions_summary", permissions_summary(tr, invitation.permissions)},
        {"until", tr.format_time(invitation.expires_at)}};
    if (const auto& person = invitation.accepted_by) {
        out["person"] = person->name;
        out["verified_email"] = person->verified_email;
        out["telegram"] = person->telegram_username;
        out["stepik_id"] = person->stepik_user_id ? std::to_string(*person->stepik_user_id) : std::string();
        out["is_unverified"] =
            person->verified_email.empty() && person->telegram_username.empty() && !person->stepik_user_id;
    }
    return out;
}

void add_members_and_invitations(
    nlohmann::json& data, const page_translator& tr, const team_view& view, const team_feedback& feedback)
{
    data["sees_team"] = true;
    for (const auto& name : view.authors)
        data["authors"].push_back({{"person", name}, {"initials", initials_of(name)}});
    for (const auto& i : view.invitations)
        data[i.accepted_by ? "applicants" : "links"].push_back(invitation_row(tr, i));
    for (const auto& member : view.members) {
        const bool was_submitted = feedback.selected && feedback.member == member.user_id;
        data["members"].push_back({{"id", base::to_string(member.user_id)}, {"person", member.name},
            {"initials", initials_of(member.name)},
            {"member_email", member.email == member.name ? "" : member.email},
            {"permissions_summary", permissions_summary(tr, member.permissions)},
            {"has_joined", member.has_joined}, {"was_submitted", was_submitted},
            {"checkboxes",
                permission_checkboxes(
                    tr, was_submitted ? *feedback.selected : member.editable_permissions, view.has_seller)}});
    }
    const bool was_submitted = feedback.selected && !feedback.member;
    data["has_links"] = data.contains("links");
    data["has_applicants"] = data.contains("applicants");
    data["has_members"] = !view.members.empty();
    data["is_inviting"] = was_submitted || (view.members.empty() && view.invitations.empty());
    data["invitation_checkboxes"] = permission_checkboxes(
        tr, was_submitted ? *feedback.selected : std::set{right::students, right::homework}, view.has_seller);
    data["nonce"] = base::to_string(base::new_uuid());
}

async::task<http::response> render_team_page(
    gateway& app, const visitor& viewer, std::int64_t id, team_feedback feedback)
{
    const auto view = co_await app.db.snapshot([&](db::transaction& tx) {
        const auto seller = find_team_seller(tx, id, viewer.user_id);
        return team_view{require_course(tx, id, "course"), seller.has_value(),
            list_team_members(tx, id, seller), list_pending_team_invitations(tx, id),
            load_course_summary(tx, id), list_author_names(tx, id)};
    });
    const page_translator tr(app.pages, viewer);
    auto data = course_header_json(app, view.course, view.summary, "team", viewer);
    data["done"] = feedback.done;
    data["form_error"] = feedback.error;
    if (rights_of(viewer, right::owner).can_view(id))
        add_members_and_invitations(data, tr, view, feedback);
    for (const auto& member : view.members)
        if (member.user_id == viewer.user_id)
            data["own_membership"] = {
                {"permission_descriptions", permission_descriptions(tr, member.permissions)},
                {"has_joined", member.has_joined}};
    co_return render_admin_page(
        app, viewer, "/admin/courses", "course_team", std::move(data), feedback.error.empty() ? 200 : 422);
}

std::int64_t require_managed_course(const http::request& request, const visitor& viewer)
{
    const auto id = path_id(request, "course_id");
    require_can_edit(viewer, id);
    return id;
}

// The button of a team form. `nothing`: its invitation was no longer open.
BOOST_DEFINE_ENUM_CLASS(team_action, confirm, withdraw, save, remove, nothing)

http::response redirect_to_team(std::int64_t id, team_action done)
{
    return http::response::redirect(path_of_course(id) + "/team?done=" + std::string(base::name_of(done)));
}

std::string_view team_action_message(const std::string& done)
{
    switch (base::find_enum<team_action>(done).value_or(team_action::save)) {
    case team_action::confirm:
        return msg("Team member added.");
    case team_action::withdraw:
        return msg("Invitation revoked.");
    case team_action::remove:
        return msg("Team member removed.");
    case team_action::nothing:
        return msg("This invitation is no longer valid.");
    case team_action::save:
        break;
    }
    return msg("Saved.");
}

} // namespace

async::task<http::response> team_page(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_id(request, "course_id");
    require_can_view(viewer, id);
    team_feedback feedback;
    if (const auto done = request.query.get("done"))
        feedback.done = app.pages.text(viewer.language, team_action_message(*done));
    co_return co_await render_team_page(app, viewer, id, feedback);
}

// One transaction stores the invitation, its audit row and the encrypted response, so sending the form twice
// shows the same link.
async::task<http::response> team_invite_form(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = require_managed_course(request, viewer);
    auto submitted = submitted_form(request);
    const auto idempotency = form_idempotency_key(viewer, request, submitted);
    const auto names = submitted.checked_boxes("right-");
    submitted.reject_unread_fields();
    const auto token = generate_token();
    const auto by = viewer.as_actor(request);
    course course;
    course_summary summary;
    stored_response response;
    auto body = [&](db::transaction& tx) {
        course = require_course(tx, id, "course");
        summary = load_course_summary(tx, id);
        response = run_idempotent(tx, app.keys, idempotency, [&] {
            invite_to_team(tx, by, viewer.user_id, id, parse_permissions(names), base::sha256(token));
            return json_response(201, {{"link", app.urls.site + team_invitation_path(token)}});
        });
    };
    team_feedback feedback;
    feedback.selected = permissions_from_names(names);
    feedback.error = co_await catch_form_error_text(app.pages, viewer, app.db.transact(body));
    if (!feedback.error.empty())
        co_return co_await render_team_page(app, viewer, id, feedback);

    const page_translator tr(app.pages, viewer);
    const auto link = nlohmann::json::parse(response.body).at("link").get<std::string>();
    const auto text =
        tr.text(msg("Join my team for “{course}”. Open this link within two days, sign in, and accept the "
                    "invitation:"),
            {{"course", course.name()}});
    auto data = course_header_json(app, course, summary, "team", viewer);
    data["link"] = link;
    data["permissions_summary"] = permissions_summary(tr, *feedback.selected);
    data["mailto_url"] = "mailto:?subject=" + base::percent_encode(tr.text(msg("Team invitation"))) +
                         "&body=" + base::percent_encode(text + "\r\n" + link);
    data["copies"] = true;
    co_return render_admin_page(app, viewer, "/admin/courses", "team_link", std::move(data));
}

// One transaction, with the notification in the outbox. Sending the form again finds no open invitation.
async::task<http::response> review_team_invitation_form(
    gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = require_managed_course(request, viewer);
    const auto invitation_id = path_uuid(request, "id");
    auto submitted = submitted_form(request);
    const auto button = submitted.text("intent");
    submitted.reject_unread_fields();
    const auto action = site::validate_choice_among<team_action>(
        button, "intent", {team_action::confirm, team_action::withdraw});
    if (action == team_action::confirm)
        require_fresh_sign_in(viewer);
    const auto by = viewer.as_actor(request);
    bool was_open = false;
    auto body = [&](db::transaction& tx) {
        was_open = action == team_action::confirm
                       ? confirm_team_invitation(tx, by, viewer.user_id, id, invitation_id)
                       : revoke_team_invitation(tx, by, id, invitation_id);
    };
    team_feedback feedback;
    feedback.error = co_await catch_form_error_text(app.pages, viewer, app.db.transact(body));
    if (!feedback.error.empty())
        co_return co_await render_team_page(app, viewer, id, feedback);
    co_return redirect_to_team(id, was_open ? action : team_action::nothing);
}

// One transaction. Sending the form again changes nothing.
async::task<http::response> team_member_form(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = require_managed_course(request, viewer);
    const auto user_id = path_uuid(request, "id");
    auto submitted = submitted_form(request);
    const auto button = submitted.text("intent");
    const auto names = submitted.checked_boxes("right-");
    submitted.reject_unread_fields();
    const auto action =
        site::validate_choice_among<team_action>(button, "intent", {team_action::save, team_action::remove});
    if (action == team_action::save)
        require_fresh_sign_in(viewer);
    const auto by = viewer.as_actor(request);
    auto body = [&](db::transaction& tx) {
        if (action == team_action::save)
            set_member_permissions(
                tx, by, viewer.user_id, id, user_id, parse_permissions(names), non_member_policy::reject);
        else
            remove_team_member(tx, by, id, user_id);
    };
    team_feedback feedback;
    feedback.selected = permissions_from_names(names);
    feedback.member = user_id;
    feedback.error = co_await catch_form_error_text(app.pages, viewer, app.db.transact(body));
    if (!feedback.error.empty())
        co_return co_await render_team_page(app, viewer, id, feedback);
    co_return redirect_to_team(id, action);
}

// One transaction.
async::task<http::response> leave_team_form(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_id(request, "course_id");
    require_can_view(viewer, id);
    submitted_form(request).reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_await app.db.transact([&](db::transaction& tx) { remove_team_member(tx, by, id, viewer.user_id); });
    const page_translator tr(app.pages, viewer);
    const auto left_page = app.pages.message_page(tr.text(msg("You have left the team")),
        tr.text(msg("To rejoin, ask the author for a new invitation.")), "/dashboard", tr.page_reader);
    co_return app.pages.wrap_in_layout(left_page, {}, tr.page_reader);
}

} // namespace coursegate::web_gateway
