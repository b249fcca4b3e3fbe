#include "coursegate/faults/faults.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/db/rows.hpp"
#include "coursegate/faults/boomstream_errors.hpp"
#include "coursegate/slices/slices.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <algorithm>

namespace coursegate::faults {

BOOST_DESCRIBE_STRUCT(fault, (), (course_id, course_title, user_id, since, item_count, people, detail, rows))

namespace {

// $1: all kinds, in their order; $2: the kinds read in every course; $3: those read in the courses $4 (null: all); $5:
// the kinds that are reported for each student. In other kinds the rows of several students are one fault.
constexpr db::statement select_faults{"faults.select_faults", R"(
    select array_position($1::text[], kind) as ordinal, course_id, course_title,
      case when kind = any ($5::text[]) then user_id end as user_id, min(since) as since, sum(n)::bigint as item_count,
      sum(people)::bigint as people, detail, reasons, 1 as rows
    from catalog.v_open_problems
    where kind = any ($2::text[]) or kind = any ($3::text[]) and ($4::bigint[] is null or course_id = any ($4))
    group by slice, kind, course_id, course_title, 4, detail, reasons
    order by 1, since, course_id, 4, detail limit $6)",
    db::keep_plan({1, 2, 3, 5, 6})};

constexpr db::statement select_by_course{"faults.select_by_course", R"(
    select array_position($1::text[], kind) as ordinal, course_id, course_title, null::uuid as user_id, min(since) as since,
      sum(n)::bigint as item_count,
      count(distinct user_id) + coalesce(sum(people) filter (where user_id is null), 0)::bigint as people,
      count(distinct (slice, case when kind = any ($5::text[]) then user_id end, detail, reasons)) as rows,
      coalesce(string_agg(distinct nullif(detail, ''), '; '), '') as detail,
      jsonb_path_query_array(jsonb_agg(distinct reasons), '$[*][*]') as reasons
    from catalog.v_open_problems
    where kind = any ($2::text[]) or kind = any ($3::text[]) and ($4::bigint[] is null or course_id = any ($4))
    group by kind, course_id, course_title order by 1, since, course_id)",
    db::keep_custom_plan};

constexpr db::statement select_key_problems{"faults.select_key_problems",
    "select kind, course_id, first_course_id from catalog.v_key_problems where course_id = any ($1::bigint[])"};

// Their `detail` is the message of a failed Boomstream call.
constexpr std::string_view kinds_with_boomstream_error[] = {
    "plan_limit", "videos_waiting", "revocations_failing", "refused", "audit_failing", "free_lessons"};

// The `detail` of these kinds is the titles of their lessons, joined by semicolons.
constexpr std::pair<std::string_view, std::string_view> lesson_headlines[] = {
    {"video_missing", texts::msg("The video of “{lesson}” is missing")},
    {"video_not_in_subscription", texts::msg("The video of “{lesson}” is not in the subscription")},
    {"video_processing", texts::msg("The video of “{lesson}” is still processing")},
    {"video_not_checked", texts::msg("The video of “{lesson}” could not be checked")},
    {"lesson_without_video", texts::msg("“{lesson}” has no video")},
    {"lesson_disabled", texts::msg("Nobody can pass “{lesson}”")},
};

std::vector<std::string> split_at_semicolons(const std::string& list)
{
    std::vector<std::string> out;
    for (std::size_t from = 0, end = 0; !list.empty() && end != list.npos; from = end + 2) {
        end = list.find("; ", from);
        out.push_back(list.substr(from, end - from));
    }
    return out;
}

// catalog.v_open_problems gives each course two reasons, which count its waiting students and name their lessons.
void add_waiting_students(
    std::vector<texts::phrase>& reasons, const std::vector<texts::phrase>& of_other_course)
{
    for (const auto& other : of_other_course) {
        const bool is_count = other.text == "Students who wait: {count}.";
        if (!is_count && other.text != "Lessons: {lessons}.")
            continue;
        const auto own = std::ranges::find(reasons, other.text, &texts::phrase::text);
        if (own == reasons.end())
            reasons.push_back(other);
        else if (is_count)
            own->values["count"] =
                std::to_string(std::stoll(own->values["count"]) + std::stoll(other.values.at("count")));
        else if (own->values != other.values)
            own->values["lessons"] += "; " + other.values.at("lessons");
    }
}

// Runs no statement unless several courses have trouble with a provider.
void identify_shared_keys(db::transaction& tx, std::vector<fault>& all)
{
    std::vector<std::int64_t> course_ids;
    for (const auto& f : all)
        if (f.course_id && is_key_problem(f.kind->name))
            course_ids.push_back(*f.course_id);
    if (course_ids.size() < 2)
        return;
    for (const auto& row : tx.exec(select_key_problems, course_ids))
        for (auto& problem : all)
            if (problem.course_id == db::get<std::int64_t>(row, "course_id") &&
                problem.kind->name == db::get<std::string>(row, "kind"))
                problem.key_id = db::get<std::int64_t>(row, "first_course_id");
    for (auto& f : all)
        if (std::ranges::count_if(all, [&](const fault& other) { return f.has_same_key(other); }) > 1)
            f.reasons.emplace_back(texts::msg(
                "Several courses use this key. The person who entered it can change it for all of them at once."));
}

bool is_visible_in_all_courses(const slices::fault_kind& kind, const readers& recipients)
{
    const bool is_author = !recipients.authors_of || !recipients.authors_of->empty();
    return (is_author && is_visible_to(kind, "all_authors")) ||
           (recipients.operators && is_visible_to(kind, "operator")) ||
           (recipients.support && is_visible_to(kind, "support"));
}

template <class... More>
std::vector<fault> query_visible_faults(
    db::transaction& tx, const db::statement& statement, const readers& recipients, More... extra_params)
{
    std::vector<std::string> all, everywhere, of_authors, of_students;
    for (const auto& kind : kinds()) {
        all.push_back(kind.name);
        if (is_visible_in_all_courses(kind, recipients))
            everywhere.push_back(kind.name);
        if (is_visible_to(kind, "author"))
            of_authors.push_back(kind.name);
        if (!kind.says_of_student.empty())
            of_students.push_back(kind.name);
    }
    std::vector<fault> out;
    for (const auto& row :
        tx.exec(statement, all, everywhere, of_authors, recipients.authors_of, of_students, extra_params...))
    {
        auto& f = out.emplace_back(db::read<fault>(row));
        f.kind = &kinds().at(static_cast<std::size_t>(db::get<int>(row, "ordinal") - 1));
        f.reasons = texts::phrases_from_json(db::get<std::string>(row, "reasons"));
    }
    identify_shared_keys(tx, out);
    return out;
}

texts::phrase plural_phrase(const std::vector<std::string>& forms, std::int64_t count)
{
    return forms.size() > 1 ? texts::phrase(forms.front(), forms.back(), count)
                            : texts::phrase(forms.front());
}

} // namespace

bool fault::is_critical() const
{
    // A missing video that nobody has earned yet can wait. A fault that blocks a whole course cannot.
    return kind->is_critical &&
           (kind->extent.empty() || people + item_count > 0 || is_visible_to(*kind, "operator"));
}

texts::phrase fault::sentence() const
{
    return plural_phrase(kind->says, item_count);
}

texts::phrase fault::headline() const
{
    for (const auto& [name, text] : lesson_headlines)
        if (name == kind->name && !detail.empty() && detail.find("; ") == detail.npos)
            return {text, {{"lesson", detail}}};
    return sentence();
}

std::vector<std::string> fault::lesson_titles() const
{
    const auto is_own = [&](const auto& headline) { return headline.first == kind->name; };
    return std::ranges::any_of(lesson_headlines, is_own) ? split_at_semicolons(detail)
                                                         : std::vector<std::string>();
}

texts::phrase fault::impact() const
{
    const auto count = people > 0 ? people : item_count;
    return kind->extent.empty() || count == 0 ? texts::phrase() : plural_phrase(kind->extent, count);
}

std::vector<texts::phrase> fault::explanation() const
{
    auto out = reasons;
    if (detail.empty())
        return out;
    if (std::ranges::count(kinds_with_boomstream_error, kind->name) == 0) {
        const bool has_titles = kind->name.starts_with("playback_") || !lesson_titles().empty();
        out.push_back(has_titles ? texts::phrase(texts::msg("Lessons: {lessons}."), {{"lessons", detail}})
                                 : texts::phrase(detail));
        return out;
    }
    // read_by_course() has joined the errors of several rows.
    for (const auto& error : rows > 1 ? split_at_semicolons(detail) : std::vector{detail})
        out.push_back(describe_boomstream_error(error));
    return out;
}

std::string fault::help_page_path() const
{
    auto out = kind->page;
    if (const auto at = out.find("{course}"); at != out.npos)
        out.replace(at, 8, std::to_string(course_id.value_or(0)));
    if (const auto at = out.find("{detail}"); at != out.npos)
        return rows > 1 ? "/admin/problems" : out.replace(at, 8, base::percent_encode(detail)); // lists each
    return out;
}

bool fault::has_same_key(const fault& other) const
{
    return key_id && key_id == other.key_id && kind == other.kind;
}

bool is_key_problem(std::string_view kind)
{
    return kind == "stepik" || kind == "boomstream"; // open set
}

std::vector<fault> merge_by_key(std::vector<fault> all)
{
    std::vector<fault> out;
    for (auto& next : all) {
        const auto first = std::ranges::find_if(out, [&](const fault& f) { return f.has_same_key(next); });
        if (first == out.end()) {
            out.push_back(std::move(next));
            continue;
        }
        first->course_title += ", " + next.course_title;
        first->item_count += next.item_count;
        first->people += next.people;
        add_waiting_students(first->reasons, next.reasons);
    }
    return out;
}

std::vector<fault> load_faults(db::transaction& tx, const readers& recipients, int limit)
{
    for (int row_limit = limit;; row_limit *= 2) {
        auto rows = query_visible_faults(tx, select_faults, recipients, row_limit);
        const bool has_all = std::ssize(rows) < row_limit;
        auto out = merge_by_key(std::move(rows));
        if (has_all || std::ssize(out) >= limit) {
            out.resize(std::min(out.size(), static_cast<std::size_t>(limit)));
            return out;
        }
    }
}

std::vector<fault> read_by_course(db::transaction& tx, const readers& recipients)
{
    return query_visible_faults(tx, select_by_course, recipients);
}

const std::vector<slices::fault_kind>& kinds()
{
    static const auto all = [] {
        std::vector<slices::fault_kind> out;
        for (const auto& s : slices::all())
            out.insert(out.end(), s.problem_kinds.begin(), s.problem_kinds.end());
        // Faults that block a whole course come before those that affect some of its students.
        const auto others = std::stable_partition(
            out.begin(), out.end(), [](const auto& k) { return is_visible_to(k, "operator"); });
        std::stable_partition(others, out.end(), [](const auto& k) { return k.is_critical; });
        return out;
    }();
    return all;
}

bool is_visible_to(const slices::fault_kind& kind, std::string_view role)
{
    return std::find(kind.readers.begin(), kind.readers.end(), role) != kind.readers.end();
}

bool is_visible_to(const fault& problem, const readers& recipients)
{
    if (is_visible_in_all_courses(*problem.kind, recipients))
        return true;
    const auto& own = recipients.authors_of;
    return is_visible_to(*problem.kind, "author") &&
           (!own || std::ranges::find(*own, problem.course_id.value_or(0)) != own->end());
}

} // namespace coursegate::faults
