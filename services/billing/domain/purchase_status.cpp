#include "domain/purchase_status.hpp"

namespace coursegate::billing {
namespace {

purchase_status unpaid_status(const purchase_state& f)
{
    if (f.last == payment_state::pending || f.last == payment_state::requested)
        return purchase_status::preparing;
    if (f.last == payment_state::open)
        return purchase_status::awaiting_payment;
    if (f.is_partially_paid)
        return purchase_status::partially_paid;
    return f.last ? purchase_status::payment_failed : purchase_status::needs_payment_method;
}

} // namespace

purchase_status purchase_status_of(const purchase_state& f)
{
    switch (f.order) {
    case order_state::open:
        return unpaid_status(f);
    case order_state::paid:
        return f.is_term_over ? purchase_status::access_expired : purchase_status::active;
    case order_state::expired:
        return f.is_owned ? purchase_status::already_owned : purchase_status::order_expired;
    case order_state::cancelled:
        return f.is_owned ? purchase_status::already_owned : purchase_status::cancelled;
    case order_state::refunded:
        return purchase_status::refunded;
    }
    return purchase_status::refunded;
}

bool is_awaiting_provider(purchase_status s)
{
    return s == purchase_status::preparing || s == purchase_status::awaiting_payment;
}

} // namespace coursegate::billing
