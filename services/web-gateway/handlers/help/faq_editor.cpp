#include "handlers/help/faq_editor.hpp"

#include "handlers/middleware/staff_auth.hpp"
#include "storage/help/faq.hpp"

#include "coursegate/site/json_of.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>

namespace coursegate::web_gateway {
namespace {

// Entries that the editor offers to add. Their answers are true for any school.
constexpr auto suggested_faq = std::to_array<std::pair<std::string_view, std::string_view>>({
    {msg("I passed a lesson. Why is its video still locked?"),
        msg("A video unlocks a few minutes after you solve the last task. On the home page, you can see "
            "what is left in each lesson and refresh your progress.")},
    {msg("Can I watch on my phone?"), msg("Yes. Videos play in your mobile browser. No app is required.")},
    {msg("How long can I watch the videos?"),
        msg("If your access has an expiry date, it is shown on the home page. We will remind you before "
            "it expires.")},
    {msg("I cannot sign in. What should I do?"),
        msg("Use the same sign-in method as the first time. A different method may create a new, empty "
            "account. If that does not help, contact support.")},
});

// `entered.entry_id` is the expanded entry; nil: none, or the form for a new entry if there is an error.
async::task<http::response> render_faq(
    gateway& app, const visitor& viewer, faq_entry entered, std::string error)
{
    std::vector<faq_list> lists;
    const auto entries = co_await app.db.snapshot([&](db::transaction& tx) {
        lists = faq_lists_of(tx, staff_member_of(viewer));
        if (entered.list.empty() && !lists.empty())
            entered.list = lists.front().list;
        return faq_entries_of(tx, staff_member_of(viewer), entered.list);
    });
    const page_translator tr(app.pages, viewer);
    nlohmann::json data{
        {"list", entered.list}, {"has_lists", lists.size() > 1}, {"has_entries", !entries.empty()}};
    for (const auto& [list, title] : lists) {
        const auto name = list == "school" ? tr.text(msg("Entire school"))
                          : title.empty()  ? tr.text(msg("All my courses"))
                          : list.starts_with("author/")
                              ? tr.text(msg("All courses by {name}"), {{"name", title}})
                              : title;
        data["lists"].push_back({{"value", list}, {"text", name}, {"chosen", list == entered.list}});
    }
    const nlohmann::json sent{{"question", entered.question}, {"answer", entered.answer}, {"error", error}};
    data["new"] = entered.entry_id.is_nil() ? sent : nlohmann::json{{"error", ""}};
    for (const auto& entry : entries) {
        auto item = site::json_of(entry);
        item.update({{"heading", entry.question}, {"is_open", entry.entry_id == entered.entry_id}});
        if (entry.entry_id == entered.entry_id && !error.empty())
            item.update(sent);
        if (entry.position > 1)
            item["above"] = entry.position - 1;
        if (entry.position < std::ssize(entries))
            item["below"] = entry.position + 1;
        data["entries"].push_back(std::move(item));
    }
    for (const auto& [question, answer] : suggested_faq)
        if (std::ranges::count(entries, tr.text(question), &faq_entry::question) == 0)
            data["suggested"].push_back({{"question", tr.text(question)}, {"answer", tr.text(answer)}});
    const bool has_suggested = data.contains("suggested");
    data["has_suggested"] = has_suggested;
    co_return render_admin_page(app, viewer, "/admin/faq", "faq", std::move(data), error.empty() ? 200 : 422);
}

} // namespace

std::string path_of_faq(const std::string& list)
{
    return "/admin/faq?list=" + list;
}

async::task<http::response> faq_page(gateway& app, http::request& request, const visitor& viewer)
{
    query_reader query(request);
    faq_entry chosen;
    chosen.list = query.text("list").value_or("");
    chosen.entry_id = query.text("open", validate_uuid).value_or(base::uuid{});
    return render_faq(app, viewer, std::move(chosen), {});
}

// One transaction. Each of the four changes leaves the same list when its form is sent twice.
async::task<http::response> faq_form(gateway& app, http::request& request, const visitor& viewer)
{
    auto submitted = submitted_form(request, form::signed_in_limits);
    faq_entry entered;
    entered.list = submitted.text("list");
    entered.question = submitted.text("question");
    entered.answer = submitted.text("answer");
    if (const auto entry = submitted.text_if_sent("entry"))
        entered.entry_id = validate_uuid(*entry, "entry");
    faq_change change{entered.question, entered.answer};
    if (const auto position = submitted.text_if_sent("position"))
        change.position = static_cast<int>(validate_number(*position, "position", 1, max_faq_entries));
    const bool removes = submitted.text_if_sent("remove").has_value();
    submitted.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    const auto editor = staff_member_of(viewer);
    const auto error =
        co_await catch_form_error_text(app.pages, viewer, app.db.transact([&](db::transaction& tx) {
            // Throws for an unknown list, which would otherwise end up in the redirect.
            faq_entries_of(tx, editor, entered.list);
            if (entered.entry_id.is_nil())
                add_faq_entry(tx, by, editor, entered);
            else if (removes)
                remove_faq_entry(tx, by, editor, entered.entry_id);
            else
                change_faq_entry(tx, by, editor, entered.entry_id, change);
        }));
    if (!error.empty())
        co_return co_await render_faq(app, viewer, entered, error);
    co_return http::response::redirect(
        path_of_faq(entered.list) + (change.position ? "&open=" + base::to_string(entered.entry_id) : ""));
}

} // namespace coursegate::web_gateway
