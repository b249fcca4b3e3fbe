// free_order_requested: staff added a guest. Published by web-gateway, which has checked their permissions, in the
// transaction that finds or creates the guest's account; a work item for billing, which creates the order.
#pragma once

#include "coursegate/events/field_codec.hpp"

namespace coursegate::events {

struct free_order_requested
{
    static constexpr std::string_view type = "free_order_requested";
    static constexpr int version = 1;

    base::uuid order_id{};
    base::uuid product_id{};
    base::uuid user_id{};  // the guest
    base::uuid staff_id{}; // who added the guest

    std::string subject() const { return subject_of_user(user_id); }
    void visit_fields(auto& fields)
    {
        fields.uuid("order_id", order_id);
        fields.uuid("product_id", product_id);
        fields.uuid("user_id", user_id);
        fields.uuid("staff_id", staff_id);
    }
};

} // namespace coursegate::events
