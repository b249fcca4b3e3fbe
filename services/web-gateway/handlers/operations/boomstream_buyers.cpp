#include "handlers/operations/boomstream_buyers.hpp"

#include "handlers/middleware/admin_menu.hpp"
#include "handlers/middleware/json_serializers.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/operations/boomstream_buyers.hpp"
#include "storage/people/student_search_and_timeline.hpp"
#include "storage/work_requests.hpp"

#include "coursegate/events/enums.hpp"
#include "coursegate/site/choice.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/pagination.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/texts/phrase.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>

namespace coursegate::web_gateway {
namespace {

using events::buyer_resolution;

constexpr int max_buyers_shown = 200;
constexpr int max_imported = 500; // by one press of the button

struct buyer_decision
{
    buyer_resolution resolution{};
    std::optional<base::uuid> buyer{}; // only this one
};

struct imported_buyer
{
    std::optional<base::uuid> buyer_id{};
    std::optional<base::uuid> user_id{};
    base::uuid request_id{};
};

// Requests, audit rows and events are one transaction: a crash before COMMIT requests nothing, and after COMMIT
// boomstream-grant gets the requests. A repeated request finds the buyer imported and changes nothing.
std::vector<imported_buyer> import_or_ignore_buyers(db::transaction& tx, const actor& by,
    const student_scope& scope, std::int64_t course_id, const buyer_decision& decision)
{
    std::vector<imported_buyer> out;
    if (decision.resolution == buyer_resolution::leave) {
        if (decision.buyer)
            throw invalid("buyer", "Buyers can only be ignored all at once.");
        out.push_back({{}, {}, request_ignore_buyers(tx, by, course_id)});
        return out;
    }
    const auto found = external_buyers_of(tx, scope, course_id, /*skip=*/0, max_imported, decision.buyer);
    if (decision.buyer && (found.empty() || !found.front().user_id))
        throw request_error(error_kind::not_found, slug::user_not_found,
            "Buyer not found, or no student has their email address.", "buyer");
    if (decision.buyer && !found.front().can_import())
        throw invalid("buyer", std::string(msg("No lesson in this course uses this subscription.")));
    const bool keeps = decision.resolution == buyer_resolution::keep;
    for (const auto& buyer : found)
        if (buyer.can_import() && (!keeps || buyer.are_lessons_known()))
            out.push_back({buyer.id, buyer.user_id,
                request_buyer_import(tx, by, course_id, buyer.id, *buyer.user_id, keeps)});
    if (out.empty() && std::ranges::any_of(found, &external_buyer::can_import))
        throw invalid("resolution",
            std::string(msg("Boomstream does not report which video this buyer can watch. Unlock that lesson "
                            "manually, then apply the access rules.")));
    return out;
}

std::string describe_unlocked_lessons(const page_translator& tr, const external_buyer& buyer)
{
    if (buyer.lessons == 0)
        return tr.text(msg("no lessons unlocked in this course"));
    if (!buyer.are_lessons_known())
        return tr.text(msg("one video; Boomstream does not say which"));
    return buyer.lessons <= 3 ? buyer.lesson_titles
                              : tr.plural(msg("{n} lesson"), msg("{n} lessons"), buyer.lessons);
}

nlohmann::json refusals_view(const page_translator& tr, const std::vector<unfinished_import>& imports)
{
    std::map<std::string, std::string> students; // by reason
    for (const auto& buyer : imports)
        if (buyer.refusal) {
            auto& emails = students[*buyer.refusal];
            emails += (emails.empty() ? "" : ", ") + buyer.email;
        }
    auto out = nlohmann::json::array();
    for (const auto& [reason, emails] : students)
        out.push_back({{"emails", emails}, {"refusal", translate(tr, texts::phrase(reason))}});
    return out;
}

} // namespace

// One transaction: a crash before COMMIT requests nothing, and after COMMIT boomstream-grant gets the request.
async::task<http::response> add_devices_form(gateway& app, http::request& request, const visitor& viewer)
{
    auto submitted = submitted_form(request);
    const auto course_id = submitted.id("course");
    const auto user_id = validate_uuid(submitted.text("user"), "user");
    submitted.reject_unread_fields();
    require_can_repair(viewer, course_id);
    const auto by = viewer.as_actor(request);
    co_await app.db.transact([&](db::transaction& tx) {
        require_course(tx, course_id, "course");
        const auto student = require_student(tx, scope_of(staff_member_of(viewer)), user_id);
        request_more_devices(tx, by, student.user.id, course_id);
    });
    co_return http::response::redirect(std::string(health_path) + "?done=devices");
}

async::task<http::response> external_buyers_page(gateway& app, http::request& request, const visitor& viewer)
{
    query_reader query(request);
    const auto course_id = query.required_id("course");
    const bool is_after_import = query.text("done").has_value();
    query.reject_unread_fields();
    require_can_view(viewer, course_id);
    const auto scope = scope_of(staff_member_of(viewer));
    std::string title;
    external_buyer_counts count;
    std::vector<unfinished_import> imports;
    const auto found = co_await app.db.snapshot([&](db::transaction& tx) {
        imports = unfinished_imports_of(tx, scope, course_id, max_imported);
        title = require_course(tx, course_id, "course").name();
        count = count_external_buyers(tx, scope, course_id);
        return external_buyers_of(tx, scope, course_id, /*skip=*/0, max_buyers_shown);
    });
    const page_translator tr(app.pages, viewer);
    nlohmann::json data;
    data["course_id"] = course_id;
    data["course_title"] = title;
    data["count"] = tr.plural(msg("Boomstream has {n} buyer created outside Coursegate."),
        msg("Boomstream has {n} buyers created outside Coursegate."), count.all);
    if (count.matched_student_count > 0)
        data["count"] = data["count"].get<std::string>() + " " +
                        tr.plural(msg("{n} of them matches an existing student."),
                            msg("{n} of them match existing students."), count.matched_student_count);
    data["none"] = count.all == 0;
    const bool can_edit = rights_of(viewer).can_edit(course_id);
    const auto offers = [&](bool are_lessons_known) {
        return can_edit && std::ranges::any_of(found, [&](const external_buyer& b) {
            return b.can_import() && b.are_lessons_known() == are_lessons_known;
        });
    };
    data["may_keep"] = offers(true);
    data["has_unknown_videos"] = offers(false);
    data["may_import"] = offers(true) || offers(false);
    const bool is_importing = is_after_import && !imports.empty() && !imports.front().refusal;
    data["is_importing"] = is_importing;
    data["is_imported"] = is_after_import && imports.empty();
    data["refusals"] = refusals_view(tr, imports);
    data["may_decide"] = can_edit;
    data["may_ignore"] = can_edit && count.ignored < count.all;
    data["rows"] = nlohmann::json::array();
    for (const auto& buyer : found) {
        nlohmann::json item;
        item["buyer_id"] = base::to_string(buyer.id);
        item["email"] = buyer.email;
        item["student_path"] = buyer.user_id ? student_page_path(*buyer.user_id) : std::string();
        item["student"] = buyer.name.empty() ? buyer.email : buyer.name;
        item["unlocked_lessons"] = describe_unlocked_lessons(tr, buyer);
        item["until"] = buyer.ends_at ? tr.format_last_day(*buyer.ends_at) : tr.text(msg("no expiry date"));
        item["can_import"] = can_edit && buyer.can_import() && buyer.are_lessons_known();
        item["can_import_by_rules"] = can_edit && buyer.can_import() && !buyer.are_lessons_known();
        data["rows"].push_back(std::move(item));
    }
    data["more"] = count.all > max_buyers_shown;
    auto out = render_admin_page(app, viewer, health_path, "external_buyers", std::move(data));
    if (is_importing)
        out.headers.set("Refresh", "2"); // shows the result without a script
    co_return out;
}

async::task<http::response> external_buyers_form(gateway& app, http::request& request, const visitor& viewer)
{
    auto submitted = submitted_form(request);
    const auto course_id = submitted.id("course");
    const auto by_rules = submitted.text_or("by_rules", ""); // one buyer, whatever the resolution says
    const auto choice = by_rules.empty() ? submitted.text("intent") : by_rules; // take, leave, or one buyer
    buyer_decision decision;
    decision.resolution = choice == "leave" ? buyer_resolution::leave
                                            : site::validate_choice<buyer_resolution>(
                                                  submitted.text_or("resolution", "keep"), "resolution");
    submitted.text_or("resolution", "");
    if (!by_rules.empty())
        decision.resolution = buyer_resolution::rules;
    if (choice != "take" && choice != "leave")
        decision.buyer = validate_uuid(choice, "intent");
    const auto by = actor_with_reason(viewer, request, submitted);
    submitted.reject_unread_fields();
    require_can_edit(viewer, course_id);
    const auto scope = scope_of(staff_member_of(viewer));
    co_await app.db.transact([&](db::transaction& tx) {
        require_course(tx, course_id, "course");
        import_or_ignore_buyers(tx, by, scope, course_id, decision);
    });
    co_return http::response::redirect(
        std::string(health_path) +
        (decision.resolution == buyer_resolution::leave
                ? "?done=buyers"
                : "/external-buyers?done=import&course=" + std::to_string(course_id)));
}

async::task<http::response> list_external_buyers_route(gateway& app, api_call& call)
{
    const auto course_id = path_id(call.request, "course_id");
    query_reader query(call.request);
    const auto skip = query.offset();
    const auto limit = query.limit(50, 500);
    query.reject_unread_fields();
    const auto scope = scope_of(call.staff);
    external_buyer_counts count;
    const auto found = co_await app.db.snapshot([&](db::transaction& tx) {
        require_course(tx, course_id, "course_id");
        count = count_external_buyers(tx, scope, course_id);
        return external_buyers_of(tx, scope, course_id, skip, limit + 1);
    });
    const auto shape = [](const external_buyer& buyer) -> nlohmann::json {
        return {{"buyer_id", base::to_string(buyer.id)}, {"email", buyer.email},
            {"subscription_code", buyer.subscription_code}, {"lessons", buyer.lessons},
            {"can_keep", buyer.can_import() && buyer.are_lessons_known()},
            {"ends_at", json_of(buyer.ends_at)}, {"is_ignored", buyer.is_ignored},
            {"user_id", json_of(buyer.user_id)}};
    };
    const auto cursor = [&](const external_buyer&) { return std::to_string(skip + limit); };
    auto out = list_response("buyers", found, limit, shape, cursor);
    out["count"] = count.all;
    out["matched_student_count"] = count.matched_student_count;
    co_return http::response::json(200, out);
}

async::task<http::response> buyer_decision_route(gateway& app, api_call& call)
{
    const auto course_id = path_id(call.request, "course_id");
    body_reader body(call.request);
    buyer_decision decision;
    decision.resolution = body.choice<buyer_resolution>("resolution");
    decision.buyer = body.optional_text("buyer", validate_uuid);
    call.by.reason = body.reason();
    body.reject_unread_fields();
    const auto scope = scope_of(call.staff);
    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        require_course(tx, course_id, "course_id");
        nlohmann::json out;
        out["requests"] = nlohmann::json::array();
        for (const auto& t : import_or_ignore_buyers(tx, call.by, scope, course_id, decision))
            out["requests"].push_back({{"buyer_id", json_of(t.buyer_id)}, {"user_id", json_of(t.user_id)},
                {"request_id", base::to_string(t.request_id)}});
        return json_response(202, out);
    });
}

} // namespace coursegate::web_gateway
