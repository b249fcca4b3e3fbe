#include "domain/purchase_status.hpp"

namespace coursegate::billing {
namespace {

purchase_status unpaid_status(const purchase_state& state)
{
    if (state.last == payment_state::pending || state.last == payment_state::requested)
        return purchase_status::preparing;
    if (state.last == payment_state::open)
        return purchase_status::awaiting_payment;
    if (state.is_partially_paid)
        return purchase_status::partially_paid;
    return state.last ? purchase_status::payment_failed : purchase_status::needs_payment_method;
}

} // namespace

purchase_status purchase_status_of(const purchase_state& state)
{
    switch (state.order) {
    case order_state::open:
        return unpaid_status(state);
    case order_state::paid:
        return state.is_term_over ? purchase_status::access_expired : purchase_status::active;
    case order_state::expired:
        return state.is_owned ? purchase_status::already_owned : purchase_status::order_expired;
    case order_state::cancelled:
        return state.is_owned ? purchase_status::already_owned : purchase_status::cancelled;
    case order_state::refunded:
        return purchase_status::refunded;
    }
    return purchase_status::refunded;
}

bool is_awaiting_provider(purchase_status status)
{
    return status == purchase_status::preparing || status == purchase_status::awaiting_payment;
}

} // namespace coursegate::billing
