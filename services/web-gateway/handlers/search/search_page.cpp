#include "handlers/search/search_page.hpp"

#include "handlers/middleware/staff_auth.hpp"
#include "handlers/middleware/user_concurrency_limits.hpp"
#include "handlers/search/searchable_pages.hpp"
#include "storage/person_search.hpp"
#include "storage/search/search.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/money.hpp"
#include "coursegate/site/contact_links.hpp"
#include "coursegate/site/display_name.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/slices/row_kinds.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

constexpr std::string_view search_path = "/admin/search";
constexpr std::size_t max_query_length = 200;
constexpr std::size_t results_in_preview = 5;

struct result_group
{
    std::string kind;
    std::string title;             // translatable
    right needs = right::students; // for the links to the people of its rows
    std::vector<found_row> rows{}; // the best first
};

student_scope search_scope(const visitor& viewer, const staff_rights& rights)
{
    return {rights.sees_all, {rights.own_courses.begin(), rights.own_courses.end()}, viewer.name()};
}

std::vector<found_row> find_pages(
    db::transaction& tx, const std::vector<searchable_page>& pages, const search_request& request)
{
    std::vector<std::string> texts;
    for (const auto& page : pages)
        texts.push_back(page.words);
    std::vector<found_row> out;
    for (const auto& found : search_texts(tx, texts, request)) {
        const auto& page = pages.at(static_cast<std::size_t>(found.index));
        for (const auto& link : page.links) {
            auto& row = out.emplace_back();
            row.title = page.title;
            row.path = link.path;
            row.detail = link.course;
            row.rank = found.rank;
        }
    }
    return out;
}

found_row row_of_contact(const found_contact& person)
{
    found_row out;
    out.title = site::name_or_email(person.name, person.email);
    out.path = student_page_path(person.user_id);
    out.detail = person.name.empty() ? std::string() : site::display_email(person.email);
    out.rank = person.rank;
    return out;
}

// The groups that have results; the one with the best result is first.
std::vector<result_group> find_groups(db::transaction& tx, const visitor& viewer,
    const std::vector<searchable_page>& pages, const search_request& request)
{
    std::vector<result_group> out{
        {"page", std::string(msg("Pages")), right::member, find_pages(tx, pages, request)},
        {"contact", std::string(msg("Contacts"))}};
    const auto student_rights = rights_of(viewer, right::students);
    std::vector<found_contact> people;
    if (student_rights.is_staff())
        people = search_contacts(tx, search_scope(viewer, student_rights), request, request.query.words);
    std::ranges::transform(people, std::back_inserter(out.back().rows), row_of_contact);

    // A member who sees orders but no students finds them by their buyers' names, too.
    auto row_rights = student_rights;
    std::map<std::string, staff_rights> kinds;
    for (const auto& kind : slices::row_kinds("accounts.v_search_results")) {
        const auto may = rights_of(viewer, kind.needs);
        if (!may.is_staff())
            continue;
        kinds.emplace(kind.name, may);
        out.push_back({kind.name, kind.title, kind.needs});
        if (kind.needs != right::member)
            row_rights.own_courses.insert(may.own_courses.begin(), may.own_courses.end());
    }
    if (!student_rights.sees_all && row_rights.own_courses != student_rights.own_courses)
        std::ranges::copy(
            search_contacts(tx, search_scope(viewer, row_rights), request, ""), std::back_inserter(people));
    for (auto& row : search_rows(tx, kinds, request, people))
        std::ranges::find(out, row.kind, &result_group::kind)->rows.push_back(std::move(row));

    std::erase_if(out, [](const result_group& group) { return group.rows.empty(); });
    std::ranges::stable_sort(out, {}, [](const result_group& group) { return group.rows.front().rank; });
    return out;
}

nlohmann::json result_json(const page_translator& tr, const site::contact_links& links, const found_row& row)
{
    nlohmann::json out{{"result_title", row.title}, {"path", row.path},
        {"note", row.note.empty() ? std::string() : tr.text(row.note)}, {"facts", nlohmann::json::array()}};
    const auto add_fact = [&](const std::string& text) { out["facts"].push_back({{"fact", text}}); };
    links.add_to(out, row.user_id);
    if (!row.detail.empty() && out["contact_name"] != row.detail)
        add_fact(row.detail);
    if (row.since)
        add_fact(row.time_zone ? tr.format_event_time(*row.since, {*row.time_zone, row.is_at_venue})
                               : tr.format_time(*row.since));
    if (const auto currency = base::parse_currency(row.currency); currency && row.amount > 0)
        out["amount"] = base::format_money({row.amount, *currency}, tr.language());
    return out;
}

// `only_kind` is empty for the preview of all kinds.
nlohmann::json groups_json(db::transaction& tx, const page_translator& tr, const visitor& viewer,
    std::vector<result_group> groups, const std::string& all_path, const std::string& only_kind)
{
    constexpr auto max_results = static_cast<std::size_t>(max_search_results);
    auto out = nlohmann::json::array();
    for (auto& group : groups) {
        if (!only_kind.empty() && group.kind != only_kind)
            continue;
        const auto found = group.rows.size();
        const bool is_expanded = !only_kind.empty() || groups.size() == 1;
        group.rows.resize(std::min(found, is_expanded ? max_results : results_in_preview));
        nlohmann::json item{{"kind", group.kind}, {"group_title", tr.text(group.title)},
            {"count", std::to_string(std::min(found, max_results)) + (found > max_results ? "+" : "")},
            {"is_cut", is_expanded && found > max_results}};
        if (!is_expanded && found > group.rows.size())
            item["more_path"] = all_path + "&kind=" + group.kind;
        const site::contact_links links(tx, viewer, group.rows, &found_row::user_id, group.needs);
        for (const auto& row : group.rows)
            item["results"].push_back(result_json(tr, links, row));
        out.push_back(std::move(item));
    }
    return out;
}

} // namespace

async::task<http::response> search_page(gateway& app, http::request& request, const visitor& viewer)
{
    query_reader query(request);
    const auto words = validate_line(query.text("q").value_or(""), "q", max_query_length);
    const auto only_kind = query.text("kind").value_or("");
    query.reject_unread_fields();
    const auto all_path = std::string(search_path) + "?q=" + base::percent_encode(words);
    nlohmann::json data{{"site_search", words}, {"all_path", only_kind.empty() ? std::string() : all_path}};
    if (!words.empty()) {
        const page_translator tr(app.pages, viewer);
        auto body = [&](db::transaction& tx) {
            set_search_timeout(tx);
            const auto pages = list_searchable_pages(tx, app, viewer);
            auto search = make_search_request(tx, input::parse_search_query(words), /*allows_typos=*/false);
            auto groups = find_groups(tx, viewer, pages, search);
            if (groups.empty()) {
                search = make_search_request(tx, {.words = search.query.words}, /*allows_typos=*/true);
                groups = find_groups(tx, viewer, pages, search);
            }
            auto shown = groups_json(tx, tr, viewer, std::move(groups), all_path, only_kind);
            return nlohmann::json{{"none", shown.empty()},
                {"is_similar", search.allows_typos && !shown.empty()}, {"groups", shown}};
        };
        const auto heavy_slot = co_await app.user_limits.acquire_heavy_slot(base::to_string(viewer.user_id));
        data.update(co_await app.db.snapshot(body));
    }
    co_return render_admin_page(app, viewer, search_path, "search", std::move(data));
}

} // namespace coursegate::web_gateway
