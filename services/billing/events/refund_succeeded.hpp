// refund_succeeded: the buyer has received a full or partial refund of an order.
// billing publishes it once per refund, in the transaction that records the refund. An automatic refund of
// surplus money publishes no refund_succeeded, because that money was never part of the order.
#pragma once

#include "coursegate/events/field_codec.hpp"

namespace coursegate::billing {

struct refund_succeeded
{
    static constexpr std::string_view type = "refund_succeeded";
    static constexpr int version = 1;

    base::uuid refund_id{};
    base::uuid order_id{};
    std::int64_t number = 0; // the order number that people see
    base::uuid product_id{};
    std::string title;
    base::uuid user_id{};       // the account at Coursegate
    std::int64_t course_id = 0; // Stepik's id; of several courses, the first
    std::string amount;         // "1500.00"
    std::string currency;       // "RUB", "XTR" for Telegram's Stars

    // "user/<uuid>"
    std::string subject() const { return events::subject_of_user(user_id); }
    void visit_fields(auto& fields)
    {
        fields.uuid("refund_id", refund_id);
        fields.uuid("order_id", order_id);
        fields.id("number", number);
        fields.uuid("product_id", product_id);
        fields.text("title", title);
        fields.uuid("user_id", user_id);
        fields.id("course_id", course_id);
        fields.text("amount", amount);
        fields.text("currency", currency);
    }
};

} // namespace coursegate::billing
