#include "storage/people/contact_activity.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/slices/row_kinds.hpp"
#include "coursegate/slices/slices.hpp"

#include <algorithm>
#include <set>

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(activity_row, (),
    (kind, courses, for_authors, number, title, detail, note, path, at, time_zone, is_at_venue, currency,
        amount, paid))

namespace {

constexpr db::statement select_contact_activity{"accounts.select_contact_activity",
    "select * from accounts.v_contact_activity where user_id = $1 order by at desc, number desc, title"};

} // namespace

std::vector<activity_section> load_contact_activity(
    db::transaction& tx, const site::visitor& viewer, const base::uuid& user_id)
{
    const auto rows = tx.exec(select_contact_activity, user_id);
    std::set<std::string> of_modules;
    for (const auto& r : rows)
        if (slices::find(db::get<std::string>(r, "slice")).is_module)
            of_modules.insert(db::get<std::string>(r, "kind"));
    // What a person has bought and earned comes before the core's conversations.
    std::vector<activity_kind> kinds;
    for (const auto& k : slices::row_kinds("accounts.v_contact_activity"))
        kinds.push_back({k.name, k.title, k.needs});
    std::ranges::stable_partition(kinds, [&](const activity_kind& k) { return of_modules.contains(k.name); });
    return visible_activity(viewer, kinds, db::read_all<activity_row>(rows));
}

} // namespace coursegate::web_gateway
