// Who may use an audience, and who is in it.
#include "coursegate/site/audience.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/slices/row_kinds.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <iterator>
#include <map>

namespace coursegate::site {
namespace {

// One query plan serves all kinds: at run time, PostgreSQL skips the view's branches for other kinds.
constexpr db::statement select_audience_courses{"site.select_audience_courses", R"(
    select course_id, title, guarded_by from accounts.v_audiences
    where kind = $1 and ($2::uuid is null or item_id = $2) and ($3::bigint is null or number = $3) order by course_id)",
    db::keep_plan()};

// $1 has the courses that the reader may view for each kind; null means all.
constexpr db::statement select_audience_choices{"site.select_audience_choices", R"(
    select kind, subject, title from (
      select kind, subject, min(title) as title,
        row_number() over (partition by kind order by min(position), min(title), subject) as ordinal
      from (select *, coalesce(item_id::text, number::text, '') as subject from accounts.v_audiences) a
      join jsonb_to_recordset($1) k (kind text, viewable bigint[]) using (kind)
      where viewable is null or guarded_by <@ viewable group by kind, subject) choices
    where ordinal <= 200 order by ordinal)",
    db::keep_plan()};

constexpr db::statement select_audience_members{"site.select_audience_members",
    "select user_id, coalesce(course_id, 0) as course_id from accounts.audience_members($1, $2, $3, $4, $5, $6)"};

constexpr db::statement count_audience_members{"site.count_audience_members",
    "select count(distinct user_id)::int as n from accounts.audience_members($1, $2, $3, $4, $5, $6)"};

struct typed_subject
{
    std::optional<base::uuid> item_id{};
    std::optional<std::int64_t> number{};
};

typed_subject subject_of(const audience_term& term)
{
    if (term.subject.empty())
        return {};
    const auto id = base::parse_uuid(term.subject);
    return id ? typed_subject{id.value()} : typed_subject{{}, std::stoll(term.subject)};
}

pqxx::result exec_audience_part(
    db::transaction& tx, const db::statement& query, const audience& selection, const audience::part& part)
{
    const auto subject = subject_of(part.term);
    return tx.exec(query, part.term.kind, subject.item_id, subject.number, part.courses,
        selection.is_whole_school, selection.creator);
}

bool names_a_subject(const slices::row_kind& kind)
{
    return kind.title.contains("{title}");
}

// The events, products, lessons and other subjects that the visitor may choose from, by kind.
std::map<std::string, std::vector<audience::part>> load_subject_choices(
    db::transaction& tx, const visitor& viewer)
{
    auto requested_kinds = nlohmann::json::array();
    for (const auto& kind : slices::row_kinds("accounts.v_audiences")) {
        const auto rights = rights_of(viewer, kind.needs);
        if (!rights.is_staff() || !names_a_subject(kind))
            continue;
        requested_kinds.push_back({{"kind", kind.name}});
        if (const auto courses = rights.viewable_courses())
            requested_kinds.back()["viewable"] = *courses;
    }
    std::map<std::string, std::vector<audience::part>> out;
    for (const auto& r : tx.exec(select_audience_choices, requested_kinds.dump())) {
        const auto kind = db::get<std::string>(r, "kind");
        out[kind].push_back({{kind, db::get<std::string>(r, "subject")}, db::get<std::string>(r, "title")});
    }
    return out;
}

// Checks one filter against one visitor's rights.
class audience_resolver
{
public:
    audience_resolver(db::transaction& tx, const visitor& viewer, audience_use use)
        : tx_(tx), viewer_(viewer), use_(use),
          required_right_(use == audience_use::download ? right::exports : right::students)
    {}

    std::optional<audience> resolve(audience_filter filter)
    {
        auto& terms = filter.terms;
        if (std::ranges::all_of(terms, &audience_term::is_negated))
            terms.insert(terms.begin(), {"contacts"});
        // A term with a subject leads, because the message is about that subject's course.
        std::ranges::stable_sort(terms, {}, [&](const audience_term& t) {
            return t.is_negated ? 2 : names_a_subject(kind_of(t)) ? 0 : 1;
        });
        audience out;
        for (const auto& term : terms) {
            auto part = resolve_term(term, filter.course_id);
            if (!part)
                return std::nullopt;
            out.parts.push_back(std::move(*part));
        }
        // Drop the courses in which the viewer lacks the right for a term such as "not a guest".
        auto& courses = out.parts.front().courses;
        std::erase_if(courses, [&](std::int64_t course) {
            return std::ranges::any_of(out.parts, [&](const audience::part& p) {
                return !names_a_subject(kind_of(p.term)) && !holds(kind_of(p.term).needs, course);
            });
        });
        const auto omitted =
            std::erase_if(courses, [&](auto course) { return !holds(required_right_, course); });
        if (omitted > 0 && use_ == audience_use::download)
            return std::nullopt; // the file would lack rows of its list
        const auto rights = rights_of(viewer_, required_right_);
        out.is_whole_school =
            !filter.course_id && (use_ == audience_use::message ? rights.changes_all : rights.sees_all);
        if (out.courses().empty() && !(out.is_whole_school && !names_a_subject(kind_of(terms.front()))))
            return std::nullopt;
        out.creator = filter.course_id ? "" : viewer_.name();
        require(required_right_, out.courses());
        out.required = team_right_names(required_);
        return out;
    }

private:
    const slices::row_kind& kind_of(const audience_term& term) const
    {
        return kinds_.at(static_cast<std::size_t>(
            std::ranges::find(kinds_, term.kind, &slices::row_kind::name) - kinds_.begin()));
    }

    bool holds(right required_right, std::int64_t course) const
    {
        const auto rights = rights_of(viewer_, required_right);
        return use_ == audience_use::message ? rights.can_edit(course) : rights.can_view(course);
    }

    void require(right required_right, const std::vector<std::int64_t>& courses)
    {
        for (const auto course : courses)
            required_[course].insert(required_right);
    }

    std::optional<audience::part> resolve_term(
        const audience_term& term, std::optional<std::int64_t> only_course)
    {
        const auto& kind = kind_of(term);
        const auto subject = names_a_subject(kind) ? subject_of(term) : typed_subject{};
        // The course filter limits only the first term's subject. A later term may name an event or a product of
        // another course.
        if (names_a_subject(kind) && has_first_term_)
            only_course.reset();
        has_first_term_ = true;
        audience::part out{term};
        for (const auto& row : tx_.exec(select_audience_courses, term.kind, subject.item_id, subject.number))
        {
            const auto course = db::get<std::int64_t>(row, "course_id");
            const auto guards = db::get<std::vector<std::int64_t>>(row, "guarded_by");
            if (only_course.value_or(course) != course ||
                !std::ranges::all_of(guards, [&](auto c) { return holds(kind.needs, c); }))
                continue;
            if (out.courses.empty() || out.courses.back() != course)
                out.courses.push_back(course);
            out.title = db::get<std::string>(row, "title");
            require(kind.needs, guards);
        }
        if (out.courses.empty() && (names_a_subject(kind) || !rights_of(viewer_, kind.needs).sees_all))
            return std::nullopt;
        return out;
    }

    db::transaction& tx_;
    const visitor& viewer_;
    const audience_use use_;
    const right required_right_;
    const std::vector<slices::row_kind> kinds_ = slices::row_kinds("accounts.v_audiences");
    team_rights required_;
    bool has_first_term_ = false;
};

} // namespace

std::optional<audience> find_audience(
    db::transaction& tx, const visitor& viewer, const audience_filter& filter, audience_use use)
{
    return audience_resolver(tx, viewer, use).resolve(filter);
}

audience require_audience(
    db::transaction& tx, const visitor& viewer, const audience_filter& filter, audience_use use)
{
    auto found = find_audience(tx, viewer, filter, use);
    if (!found)
        throw not_found("Audience not found.", "audience");
    return std::move(*found);
}

// The terms are combined in C++, because in one SQL statement a wrong estimate for one of them could make all of it a
// nested loop.
std::vector<audience_member> load_audience_members(db::transaction& tx, const audience& selection)
{
    const auto load = [&](const audience::part& part) {
        std::vector<audience_member> found;
        for (const auto& r : exec_audience_part(tx, select_audience_members, selection, part))
            found.push_back({db::get<base::uuid>(r, "user_id"), db::get<std::int64_t>(r, "course_id")});
        std::sort(found.begin(), found.end());
        return found;
    };
    auto out = load(selection.parts.front());
    out.erase(std::unique(out.begin(), out.end()), out.end());
    for (auto part = selection.parts.begin() + 1; part != selection.parts.end() && !out.empty(); ++part) {
        const auto term_members = load(*part);
        std::erase_if(out, [&](const audience_member& member) {
            return std::ranges::binary_search(term_members, member.user_id, {}, &audience_member::user_id) ==
                   part->term.is_negated;
        });
    }
    return out;
}

std::vector<base::uuid> load_audience_ids(db::transaction& tx, const audience& selection)
{
    std::vector<base::uuid> out;
    for (const auto& m : load_audience_members(tx, selection))
        if (out.empty() || out.back() != m.user_id)
            out.push_back(m.user_id);
    return out;
}

int count_audience(db::transaction& tx, const audience& selection)
{
    if (selection.parts.size() > 1)
        return static_cast<int>(load_audience_ids(tx, selection).size());
    return db::get<int>(
        exec_audience_part(tx, count_audience_members, selection, selection.parts.front())[0], "n");
}

std::vector<audience::part> list_audience_choices(db::transaction& tx, const visitor& viewer)
{
    auto subjects = load_subject_choices(tx, viewer);
    std::vector<audience::part> out;
    for (const auto& kind : slices::row_kinds("accounts.v_audiences")) {
        const auto rights = rights_of(viewer, kind.needs);
        if (!rights.is_staff())
            continue;
        if (names_a_subject(kind))
            std::ranges::move(subjects[kind.name], std::back_inserter(out));
        else if (!kind.title.contains("{days}"))
            out.push_back({{kind.name}});
        else
            for (const auto* days : {"7", "30"})
                out.push_back({{kind.name, days}});
    }
    return out;
}

nlohmann::json audience_actions(
    db::transaction& tx, const visitor& viewer, std::string_view terms, std::optional<std::int64_t> course_id)
{
    return audience_actions(tx, viewer, {parse_audience_terms(terms, "audience"), course_id}, std::nullopt);
}

nlohmann::json audience_actions(
    db::transaction& tx, const visitor& viewer, const audience_filter& filter, std::optional<int> count)
{
    const auto to_message = find_audience(tx, viewer, filter, audience_use::message);
    const auto to_download = find_audience(tx, viewer, filter, audience_use::download);
    if (!to_message && !to_download)
        return nullptr;
    const bool is_counted = count.has_value();
    if (!is_counted)
        count = count_audience(tx, to_message ? *to_message : *to_download);
    // An event's attendees can get a scheduled message before there are any.
    if (*count == 0 && !(is_counted && to_message && !to_message->parts.front().title.empty()))
        return nullptr;
    return {{"query", to_query_string(filter)}, {"count", *count}, {"can_message", to_message.has_value()},
        {"can_download", to_download && *count > 0}, {"can_filter", to_message && !is_counted}};
}

} // namespace coursegate::site
