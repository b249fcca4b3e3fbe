// order_paid: a buyer has paid an order, or got it free by its price or a promo code. The buyer now has access.
// billing publishes it once per order, in the transaction that marks the order paid. A gift from staff
// publishes no order_paid.
#pragma once

#include "coursegate/events/field_codec.hpp"

namespace coursegate::billing {

struct order_paid
{
    static constexpr std::string_view type = "order_paid";
    static constexpr int version = 1;

    base::uuid order_id{};
    std::int64_t number = 0; // the order number that people see
    base::uuid product_id{};
    std::string title;
    base::uuid user_id{};                      // the account at Coursegate
    std::int64_t course_id = 0;                // Stepik's id; of several courses, the first
    std::string total;                         // "1500.00"
    std::string currency;                      // "RUB", "XTR" for Telegram's Stars
    std::optional<std::string> code{};         // a promo code
    std::optional<std::int64_t> quantity{};    // `total` is the price of all items; nothing: one
    std::optional<std::string> tracking_tag{}; // the ?from= tag in the buyer's link
    std::optional<std::string> mode{};         // "live", or "test" if no real money has moved

    // "user/<uuid>"
    std::string subject() const { return events::subject_of_user(user_id); }
    void visit_fields(auto& fields)
    {
        fields.uuid("order_id", order_id);
        fields.id("number", number);
        fields.uuid("product_id", product_id);
        fields.text("title", title);
        fields.uuid("user_id", user_id);
        fields.id("course_id", course_id);
        fields.text("total", total);
        fields.text("currency", currency);
        fields.text("code", code);
        fields.id("quantity", quantity);
        fields.text("tracking_tag", tracking_tag);
        fields.text("mode", mode);
    }
};

} // namespace coursegate::billing
