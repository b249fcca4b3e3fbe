// The names on a staff page, and their links to the pages of these contacts.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/visitor.hpp"

#include <nlohmann/json_fwd.hpp>

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::site {

// Knows whose pages the reader may open, so that no link leads to an error. Deleted accounts have no page, and neither
// have people who have not accepted a gift.
class contact_links
{
public:
    contact_links() = default;
    // Runs one statement. The permission `students` opens the page of any contact. Another permission opens it only if
    // the person has a row of accounts.v_contact_activity that needs that permission: pass it as `listed_by` if the
    // page lists such rows.
    contact_links(db::transaction& tx, const visitor& viewer, const std::vector<base::uuid>& people,
        right listed_by = right::students);

    // The same for rows. `user_id` is their member, which may be optional.
    template <class Row, class Base, class Id>
    contact_links(db::transaction& tx, const visitor& viewer, const std::vector<Row>& rows,
        Id Base::* user_id, right listed_by = right::students)
    {
        std::vector<base::uuid> people;
        for (const auto& row : rows)
            if (const std::optional<base::uuid> id = row.*user_id)
                people.push_back(*id);
        *this = contact_links(tx, viewer, people, listed_by);
    }

    // Empty if the reader may not open the page.
    std::string path(const std::optional<base::uuid>& user_id) const;

    // Empty if the person has no name, or is no contact of the reader.
    std::string name(const base::uuid& user_id) const;

    // Sets what the partial {{> contact_link}} shows. An empty `name` becomes the contact's name or email.
    void add_to(
        nlohmann::json& row, const std::optional<base::uuid>& user_id, const std::string& name = {}) const;

    // The same for a list that shows addresses: `email` stands beside a contact's name, and in place of any other.
    void add_with_email(nlohmann::json& row, const base::uuid& user_id, const std::string& email) const;

private:
    struct contact
    {
        std::string name;
        std::string email;
    };
    std::map<base::uuid, contact> contacts_;
};

} // namespace coursegate::site
