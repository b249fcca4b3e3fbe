#include "handlers/help/question_pages.hpp"

#include "handlers/help/faq_editor.hpp"
#include "handlers/help/help_template_data.hpp"
#include "handlers/help/question_diagnosis.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "storage/help/faq.hpp"

#include "coursegate/site/contact_links.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/pagination.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>

namespace coursegate::web_gateway {
namespace {

constexpr std::string_view questions_path = "/admin/questions";
constexpr int questions_per_page = 20;

nlohmann::json question_data(const page_translator& tr, const visitor& viewer,
    const question_thread& question, const site::contact_links& links)
{
    auto out = conversation_data(tr, question);
    out["nonce"] = base::to_string(base::new_uuid());
    out["may_answer"] = may_answer(rights_of(viewer), question);
    out["may_add_to_faq"] = rights_of(viewer, right::course).can_edit(question.course_id.value_or(0)) &&
                            std::ranges::any_of(question.messages, &question_message::is_answer);
    links.add_to(out, question.user_id, question.asker);
    return out;
}

async::task<http::response> render_question(
    gateway& app, const http::request& request, const visitor& viewer, std::string text, std::string error)
{
    const auto id = path_uuid(request, "id");
    const page_translator tr(app.pages, viewer);
    site::contact_links links;
    nlohmann::json diagnosis;
    const auto question = co_await app.db.snapshot([&](db::transaction& tx) {
        auto out = question_for_staff(tx, rights_of(viewer), id);
        links = {tx, viewer, {out.user_id}};
        if (!links.path(out.user_id).empty())
            diagnosis = question_diagnosis_json(tx, tr, viewer, out);
        return out;
    });
    auto data = question_data(tr, viewer, question, links);
    data.update({{"text", text}, {"error", error}, {"is_first", true}, {"diagnosis", diagnosis}});
    co_return render_admin_page(
        app, viewer, questions_path, "question", std::move(data), error.empty() ? 200 : 422);
}

} // namespace

async::task<http::response> questions_page(gateway& app, http::request& request, const visitor& viewer)
{
    query_reader query(request);
    const auto answered = query.text("answered", validate_uuid);
    const auto skipped = query.offset();
    const auto rights = rights_of(viewer);
    std::optional<question_thread> just_answered;
    site::contact_links links;
    const page_translator tr(app.pages, viewer);
    std::map<base::uuid, nlohmann::json> diagnoses;
    auto found = co_await app.db.snapshot([&](db::transaction& tx) {
        if (answered)
            just_answered = question_for_staff(tx, rights, *answered);
        auto out = find_questions(
            tx, {.courses = rights.viewable_courses(), .limit = questions_per_page + 1, .skipped = skipped});
        links = {tx, viewer, out, &question_thread::user_id};
        for (const auto& q : out)
            if (q.waiting_since && !links.path(q.user_id).empty())
                diagnoses[q.question_id] = question_diagnosis_json(tx, tr, viewer, q);
        return out;
    });
    nlohmann::json data{{"writes_faq", rights_of(viewer, right::course).can_edit_any()}};
    if (drop_extra_row(found, questions_per_page))
        data["next"] = skipped + questions_per_page;
    for (const auto& question : found) {
        auto& list = data[question.waiting_since ? "waiting" : "earlier"];
        list.push_back(question_data(tr, viewer, question, links));
        list.back()["is_first"] = list.size() == 1;
        list.back()["diagnosis"] = diagnoses[question.question_id];
    }
    data["has_no_unanswered"] = skipped == 0 && (found.empty() || !found.front().waiting_since);
    data["has_earlier"] = !found.empty() && !found.back().waiting_since;
    if (just_answered)
        data["answered"] = question_data(tr, viewer, *just_answered, links);
    co_return render_admin_page(app, viewer, questions_path, "questions", std::move(data));
}

async::task<http::response> question_page(gateway& app, http::request& request, const visitor& viewer)
{
    return render_question(app, request, viewer, {}, {});
}

// A form that is sent twice is carried out once.
async::task<http::response> answer_form(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_uuid(request, "id");
    auto submitted = submitted_form(request, form::signed_in_limits);
    const auto entered = submitted.text("text");
    const auto text = submitted.text_if_sent("close") ? std::nullopt : std::optional(entered);
    const auto seen = static_cast<int>(validate_number(submitted.text("seen"), "seen", 1, 1000));
    const auto idempotency = form_idempotency_key(viewer, request, submitted);
    submitted.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    const auto error =
        co_await catch_form_error_text(app.pages, viewer, app.db.transact([&](db::transaction& tx) {
            run_idempotent(tx, app.keys, idempotency, [&] {
                answer_question(tx, by, staff_member_of(viewer), id, text, seen);
                return stored_response{204, ""};
            });
        }));
    if (!error.empty())
        co_return co_await render_question(app, request, viewer, entered, error);
    co_return http::response::redirect(
        std::string(questions_path) + (text ? "?answered=" + base::to_string(id) : ""));
}

// One transaction. A second click finds the entry that the first has made.
async::task<http::response> question_to_faq_form(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_uuid(request, "id");
    submitted_form(request).reject_unread_fields();
    const auto by = viewer.as_actor(request);
    auto editor = staff_member_of(viewer);
    editor.rights = rights_of(viewer, right::course);
    faq_entry entry;
    const auto error =
        co_await catch_form_error_text(app.pages, viewer, app.db.transact([&](db::transaction& tx) {
            const auto question = question_for_staff(tx, rights_of(viewer), id);
            const auto answer = std::ranges::find_if(question.messages, &question_message::is_answer);
            entry.list = faq_list_of(question.course_id);
            entry.question = excerpt_of(question.messages.front().text, max_faq_question_length);
            entry.answer = answer == question.messages.end() ? "" : answer->text;
            entry = add_faq_entry(tx, by, editor, entry);
        }));
    if (!error.empty())
        co_return co_await render_question(app, request, viewer, "", error);
    co_return http::response::redirect(path_of_faq(entry.list) + "&open=" + base::to_string(entry.entry_id));
}

} // namespace coursegate::web_gateway
