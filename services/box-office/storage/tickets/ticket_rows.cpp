#include "storage/tickets/ticket_rows.hpp"

#include "coursegate/site/audit.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::box_office {

events::notice_wanted ticket_notice(events::sender from, const ticket& t, const base::uuid& whom,
    std::string fact, std::string_view heading, std::string_view text)
{
    events::notice_wanted n(from, whom, std::move(fact), heading, text,
        {{"title", t.show_title}, {"number", std::to_string(t.number)}});
    n.times = {{"when", t.starts_at}};
    n.course_id = t.course_id;
    n.leads_to("/tickets", texts::say("My tickets"));
    return n;
}

site::refused ticket_conflict(std::string_view sentence, std::string field)
{
    site::refused out(site::refusal::conflict, site::slug::outdated, std::string(sentence), std::move(field));
    out.explain({std::string(sentence), {}});
    return out;
}

void audit_ticket(db::transaction& tx, const site::actor& by, std::string_view what, const ticket& t)
{
    site::write_audit(tx, "box-office", by, what,
        "course/" + std::to_string(t.course_id) + "/ticket/" + std::to_string(t.number), nullptr, nullptr);
}

} // namespace coursegate::box_office
