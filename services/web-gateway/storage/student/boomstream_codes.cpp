#include "storage/student/boomstream_codes.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/log/log.hpp"

namespace coursegate::web_gateway {
namespace {

constexpr db::statement select_codes{"access.codes_at_boomstream",
    "select subscription_code, buyer_id, hash_box from access.v_buyer_hashes"
    " where user_id = $1 and subscription_code = any ($2)"};

} // namespace

std::map<std::string, base::secret> codes_at_boomstream(db::transaction& tx, const base::keyring& keys,
    const base::uuid& user_id, const std::vector<std::string>& subscriptions)
{
    std::map<std::string, base::secret> out;
    for (const auto& r : tx.exec(select_codes, user_id, subscriptions)) {
        const auto buyer = db::get<base::uuid>(r, "buyer_id");
        const auto row = base::to_string(buyer);
        auto code = keys.open({"access.buyers", "hash_box", row}, db::get_bytes(r, "hash_box"));
        if (code.has_value())
            out.emplace(db::get<std::string>(r, "subscription_code"), std::move(*code));
        else
            log::error("a student's code at Boomstream does not open with SECRET_KEY", {{"buyer_id", buyer}});
    }
    return out;
}

} // namespace coursegate::web_gateway
