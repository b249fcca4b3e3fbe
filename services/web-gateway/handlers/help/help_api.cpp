#include "handlers/help/help_api.hpp"

#include "handlers/sign_in/sign_up.hpp"
#include "storage/accounts/identities.hpp"
#include "storage/accounts/provisional_accounts.hpp"
#include "storage/help/faq.hpp"
#include "storage/help/questions.hpp"

#include "coursegate/boomstream/placeholder_email.hpp"
#include "coursegate/site/pagination.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

BOOST_DEFINE_ENUM_CLASS(question_state, waiting, done)

nlohmann::json question_json(const question_thread& question)
{
    auto out = site::json_of(question);
    out["messages"] = site::json_of(question.messages);
    return out;
}

async::task<http::response> list_questions(gateway& app, const http::request& request, question_search search)
{
    query_reader query(request);
    if (const auto state = query.choice<question_state>("state"))
        search.is_unanswered = *state == question_state::waiting;
    const auto limit = query.limit(20, 100);
    search.limit = limit + 1;
    search.skipped = query.offset();
    query.reject_unread_fields();
    auto found = co_await app.db.snapshot([&](db::transaction& tx) { return find_questions(tx, search); });
    const auto cursor = [&](const question_thread&) { return std::to_string(search.skipped + limit); };
    co_return http::response::json(
        200, list_response("questions", std::move(found), limit, question_json, cursor));
}

new_question parse_new_question(body_reader& body)
{
    new_question out;
    out.follows = body.optional_text("question_id", validate_uuid);
    out.course_id = body.optional_integer("course_id");
    out.lesson_id = body.optional_integer("lesson_id");
    out.text = body.text("text");
    return out;
}

stored_response create_question_response(db::transaction& tx, const new_question& params)
{
    return json_response(201, question_json(load_own_question(tx, params.user_id, ask_question(tx, params))));
}

async::task<http::response> answer_or_close(gateway& app, api_call& call, bool has_text)
{
    const auto id = path_uuid(call.request, "id");
    body_reader body(call.request);
    const auto text = has_text ? std::optional(body.text("text")) : std::nullopt;
    const auto seen = body.optional_integer("read_message_count", 1, 1000);
    body.reject_unread_fields();
    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        answer_question(tx, call.by, call.staff, id, text, seen);
        return json_response(
            has_text ? 201 : 200, question_json(question_for_staff(tx, call.staff.rights, id)));
    });
}

} // namespace

async::task<http::response> faq_route(gateway& app, api_call& call)
{
    query_reader(call.request).reject_unread_fields();
    const auto out = co_await app.db.snapshot([&](db::transaction& tx) {
        auto lists = nlohmann::json::array();
        for (const auto& [list, title] : faq_lists_of(tx, call.staff))
            lists.push_back(
                {{"list", list}, {"entries", site::json_of(faq_entries_of(tx, call.staff, list))}});
        return nlohmann::json{{"lists", std::move(lists)}};
    });
    co_return http::response::json(200, out);
}

async::task<http::response> add_faq_route(gateway& app, api_call& call)
{
    body_reader body(call.request);
    faq_entry params;
    params.list = body.text("list");
    params.question = body.text("question");
    params.answer = body.text("answer");
    body.reject_unread_fields();
    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        return json_response(201, site::json_of(add_faq_entry(tx, call.by, call.staff, params)));
    });
}

async::task<http::response> change_faq_route(gateway& app, api_call& call)
{
    const auto id = path_uuid(call.request, "id");
    body_reader body(call.request);
    const faq_change params{body.optional_text("question"), body.optional_text("answer"),
        body.optional_integer("position", 1, max_faq_entries)};
    body.reject_unread_fields();
    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        return json_response(200, site::json_of(change_faq_entry(tx, call.by, call.staff, id, params)));
    });
}

async::task<http::response> remove_faq_route(gateway& app, api_call& call)
{
    const auto id = path_uuid(call.request, "id");
    body_reader(call.request).reject_unread_fields();
    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        remove_faq_entry(tx, call.by, call.staff, id);
        return stored_response{204, ""};
    });
}

async::task<http::response> questions_route(gateway& app, api_call& call)
{
    return list_questions(app, call.request, {.courses = call.staff.rights.viewable_courses()});
}

async::task<http::response> question_route(gateway& app, api_call& call)
{
    const auto id = path_uuid(call.request, "id");
    query_reader(call.request).reject_unread_fields();
    const auto q = co_await app.db.snapshot(
        [&](db::transaction& tx) { return question_for_staff(tx, call.staff.rights, id); });
    co_return http::response::json(200, question_json(q));
}

async::task<http::response> answer_question_route(gateway& app, api_call& call)
{
    return answer_or_close(app, call, /*has_text=*/true);
}

async::task<http::response> close_question_route(gateway& app, api_call& call)
{
    return answer_or_close(app, call, /*has_text=*/false);
}

async::task<http::response> own_questions_route(gateway& app, http::request& request, const visitor& viewer)
{
    return list_questions(app, request, {.asker = viewer.user_id});
}

async::task<http::response> ask_question_route(gateway& app, http::request& request, const visitor& viewer)
{
    body_reader body(request);
    auto params = parse_new_question(body);
    params.user_id = viewer.user_id;
    body.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_return co_await write_idempotently(
        app, request, by, [&](db::transaction& tx) { return create_question_response(tx, params); });
}

async::task<http::response> ask_in_chat_route(gateway& app, api_call& call)
{
    body_reader body(call.request);
    auto params = parse_new_question(body);
    params.bot = validate_line(body.text("bot"), "bot", 64, 1);
    telegram_user person;
    person.id = validate_id(body.integer("telegram_id"), "telegram_id");
    person.username = validate_line(body.optional_text("username").value_or(""), "username", 64);
    person.first_name = validate_line(body.optional_text("first_name").value_or(""), "first_name", 100);
    person.last_name = validate_line(body.optional_text("last_name").value_or(""), "last_name", 100);
    person.language = body.optional_text("language", validate_locale).value_or("ru");
    body.reject_unread_fields();
    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        const auto known = find_user_by_telegram_id(tx, person.id);
        params.user_id = known ? *known
                               : create_provisional_account(tx, app.keys, call.by, person,
                                     boomstream::placeholder_email_domain(app.urls.site));
        return create_question_response(tx, params);
    });
}

} // namespace coursegate::web_gateway
