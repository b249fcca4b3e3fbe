// The chat on pages: its part, its own page for browsers without scripts, its forms and its download.
// live_chat.js sends the same forms with the field `script`, and gets JSON.
#include "handlers/chat/room.hpp"
#include "storage/chat/moderation.hpp"
#include "storage/streams/streams.hpp"

#include "coursegate/site/audit.hpp"
#include "coursegate/site/csv_answer.hpp"
#include "coursegate/site/input.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/reading.hpp"

#include <functional>
#include <memory>
#include <set>

namespace coursegate::stage {
namespace {

constexpr int messages_in_a_piece = 1000;

std::string shown_thanks(const nlohmann::json& message, std::string_view language)
{
    const auto& thanks = message.at("thanks");
    if (thanks.is_null())
        return {};
    const auto currency = base::parse_currency(thanks.at("currency").get<std::string>()).value();
    return base::shown(base::parse_money(thanks.at("amount").get<std::string>(), currency).value(), language);
}

std::string shown_writer(const context& d, const nlohmann::json& row, std::string_view language)
{
    if (row.at("name").is_string())
        return row.at("name").get<std::string>();
    return d.pages.text(language, texts::say("Viewer {speaker}"), {{"speaker", row.at("speaker").dump()}});
}

nlohmann::json shown_bans(db::transaction& tx, const context& d, const stream& s, const visitor& who)
{
    auto bans = site::json_of(bans_of(tx, s.course_id));
    for (auto& ban : bans)
        ban["writer"] = shown_writer(d, ban, who.language);
    return {{"any_bans", !bans.empty()}, {"bans", bans}};
}

async::task<http::response> show_chat(
    const context& d, http::request& request, const visitor& who, std::string error)
{
    auto read = [&](db::transaction& tx) {
        const auto s = stream_to_watch(tx, chatter_of(tx, request, who).show_id);
        nlohmann::json data{{"title", s.title}, {"path", s.path()}};
        std::vector<std::string> unused;
        add_chat_data(tx, d, s, who, data, unused);
        data["chat"].update({{"is_alone", true}, {"error", error}});
        return data;
    };
    const auto data = co_await d.db.snapshot(read);
    co_return answer_of(d.pages.draw("live_chat", data, reader_of(who)), error.empty() ? 200 : 422);
}

async::task<http::response> chat_page(const context& d, http::request& request, const visitor& who)
{
    return show_chat(d, request, who, "");
}

using chat_deed = nlohmann::json (*)(
    db::transaction&, const context&, const http::request&, const visitor&, site::form&);

// One transaction. A page that got no answer sends the form again, which changes nothing more.
async::task<http::response> take_chat_form(
    chat_deed deed, const context& d, http::request& request, const visitor& who)
{
    auto f = site::sent_form(request);
    const bool is_script = f.text_if_sent("script").has_value();
    nlohmann::json done;
    auto change = [&](db::transaction& tx) {
        done = deed(tx, d, request, who, f);
        f.finish();
    };
    const auto error = co_await site::fault_in(d.pages, who, d.db.transact(change));
    if (is_script)
        co_return http::response::json(200, error.empty() ? done : nlohmann::json{{"error", error}});
    if (!error.empty())
        co_return co_await show_chat(d, request, who, error);
    co_return http::response::redirect("/live/" + base::to_string(site::path_uuid(request, "id")) + "/chat");
}

nlohmann::json say_by_form(
    db::transaction& tx, const context&, const http::request& request, const visitor& who, site::form& f)
{
    const auto by = chatter_of(tx, request, who);
    return {{"message", add_message(tx, by, f.text("text"), site::checked_uuid(f.text("once"), "once"))}};
}

nlohmann::json tap_by_form(
    db::transaction& tx, const context&, const http::request& request, const visitor& who, site::form& f)
{
    std::vector<std::int64_t> counts;
    for (const auto* kind : reaction_kinds)
        counts.push_back(site::checked_number(f.text_or(kind, "0"), kind, 0, most_taps));
    add_taps(tx, chatter_of(tx, request, who), counts, site::checked_uuid(f.text("once"), "once"));
    return nlohmann::json::object();
}

// The pressed button names the deed. The script gets the course's bans as HTML.
nlohmann::json moderate_by_form(
    db::transaction& tx, const context& d, const http::request& request, const visitor& who, site::form& f)
{
    const auto s = stream_to_moderate(tx, request, who);
    const auto by = who.acting(request);
    if (f.text_if_sent("hide"))
        hide_message(tx, by, s, f.id("hide"));
    else if (f.text_if_sent("ban"))
        ban_writer(tx, by, s, f.id("ban"));
    else if (const auto ban_id = f.text_if_sent("lift"))
        lift_ban(tx, by, s, site::checked_uuid(*ban_id, "lift"));
    else
        set_chat_rules(tx, by, s,
            site::checked_number(f.text("slow_seconds"), "slow_seconds", 0, slowest_mode),
            f.text_if_sent("is_questions_only").has_value());
    return {{"bans", d.pages.part("live_chat_bans", shown_bans(tx, d, s, who), reader_of(who))}};
}

// The rows behind the message `*after`, which moves on.
async::task<site::csv_piece> next_chat_piece(
    const context& d, base::uuid show_id, std::string language, std::shared_ptr<std::int64_t> after)
{
    auto read = [&](db::transaction& tx) { return messages_after(tx, show_id, *after, messages_in_a_piece); };
    const auto found = co_await d.db.read_once(read);
    const site::csv_writer csv(language);
    site::csv_piece out{"", found.size() < messages_in_a_piece};
    for (const auto& m : found) {
        *after = m.at("number").get<std::int64_t>();
        out.rows += csv.row({std::to_string(*after), m.value("sent_at", ""), shown_writer(d, m, language),
            m.at("is_staff").dump(), m.value("text", ""), shown_thanks(m, language),
            m.at("is_hidden").dump()});
    }
    co_return out;
}

async::task<http::response> download_chat(const context& d, http::request& request, const visitor& who)
{
    auto note = [&](db::transaction& tx) {
        auto s = stream_to_see(tx, who, site::path_uuid(request, "id"));
        site::must_see(site::rights_of(who, site::right::students), s.course_id, "id");
        site::write_audit(tx, "stage", who.acting(request), "stream.chat_download", s.audit_target(), nullptr,
            nlohmann::json::object());
        return s;
    };
    const auto s = co_await d.db.transact(note);
    const auto head = site::csv_writer(who.language)
                          .row({"number", "sent_at", "name", "is_staff", "text", "thanks", "is_hidden"});
    co_return site::csv_stream("chat-" + std::to_string(s.number) + ".csv",
        site::csv_writer::beginning() + head,
        std::bind_front(
            next_chat_piece, std::cref(d), s.show_id, who.language, std::make_shared<std::int64_t>(0)));
}

} // namespace

void add_chat_data(db::transaction& tx, const context& d, const stream& s, const visitor& who,
    nlohmann::json& data, std::vector<std::string>& scripts)
{
    const auto reader = find_chatter(tx, s, who);
    if (!reader)
        return;
    auto chat = chat_as_it_stands(tx, *reader);
    for (auto& m : chat["messages"])
        m.update({{"writer", shown_writer(d, m, who.language)}, {"sum", shown_thanks(m, who.language)}});
    const auto rights = site::rights_of(who, site::right::students);
    const int slow = chat["rules"].value("slow_seconds", 0);
    chat.update({{"show", base::to_string(s.show_id)}, {"once", base::to_string(base::new_uuid())},
        {"is_host", reader->is_staff}, {"is_slow", slow > 0}, {"moderates", rights.changes(s.course_id)},
        {"blank", {{"writer", ""}, {"text", ""}, {"sum", ""}, {"number", 0}, {"is_staff", false},
                      {"speaker", "#"}}},
        {"error", ""},
        {"downloads",
            rights.sees(s.course_id) && site::rights_of(who, site::right::exports).sees(s.course_id)}});
    if (rights.changes(s.course_id)) {
        chat.update(shown_bans(tx, d, s, who));
        for (const int pause : std::set{0, 10, 30, 60, 300, slow})
            chat["pauses"].push_back(
                {{"seconds", pause}, {"is_off", pause == 0}, {"is_chosen", pause == slow}});
    }
    data["chat"] = std::move(chat);
    scripts.push_back(d.pages.asset("live_chat.js"));
}

std::vector<site::inner_route> chat_page_routes(const context& d)
{
    const auto by = site::with_context(d);
    const auto form = [&d](chat_deed deed) { return std::bind_front(take_chat_form, deed, std::cref(d)); };
    return {
        {"GET", "/live/{id}/chat", by(chat_page)},
        {"POST", "/live/{id}/chat", form(say_by_form)},
        {"POST", "/live/{id}/reactions", form(tap_by_form)},
        {"POST", "/admin/events/{id}/live/chat", form(moderate_by_form)},
        {"GET", "/admin/events/{id}/live/chat/csv", by(download_chat)},
    };
}

} // namespace coursegate::stage
