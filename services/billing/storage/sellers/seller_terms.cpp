#include "storage/sellers/seller_terms.hpp"

#include "domain/faq_parser.hpp"
#include "domain/input_checks.hpp"
#include "storage/listings/listing_product_sync.hpp"
#include "storage/sellers/provider_account_rows.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/site/limit_reached.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>

namespace coursegate::billing {

BOOST_DESCRIBE_STRUCT(seller_terms, (),
    (kind, legal_name, tax_number, offer, refunds, privacy, refund_tier_days, refund_tier_percents))

namespace {

using texts::msg;

constexpr std::size_t max_document_length = 40'000;
constexpr std::int64_t max_terms_updates_per_day = 20; // each version is kept, for the orders that saw it

constexpr db::statement select_terms{"billing.select_terms", R"(
    select kind, legal_name, tax_number, offer, refunds, privacy, refund_tier_days, refund_tier_percents
    from billing.seller_terms where seller_id = $1
    order by case when since <= coalesce($2::timestamptz, 'infinity') then since end desc nulls last, since limit 1)"};

constexpr db::statement insert_terms{"billing.insert_terms", R"(
    insert into billing.seller_terms (seller_id, kind, legal_name, tax_number, offer, refunds, privacy, refund_tier_days,
      refund_tier_percents) values ($1, $2, $3, $4, $5, $6, $7, $8, $9))"};

constexpr db::statement count_terms{"billing.count_terms",
    "select count(*) as n from billing.seller_terms where seller_id = $1 and since > now() - interval '1 day'"};

constexpr db::statement select_needs_terms{"billing.select_needs_terms", R"(
    select from billing.sellers s where seller_id = $1 and needs_terms
      and not exists (select from billing.seller_terms t where t.seller_id = s.seller_id))"};

void validate_refund_schedule(const seller_terms& terms)
{
    for (std::size_t i = 1; i < terms.refund_tier_days.size(); ++i)
        if (terms.refund_tier_days[i] <= terms.refund_tier_days[i - 1] ||
            terms.refund_tier_percents[i] >= terms.refund_tier_percents[i - 1])
            throw validation_error(
                "scale", msg("Each row must have more days and a lower percentage than the previous row."));
}

seller_terms validate_terms(seller_terms terms)
{
    terms.legal_name = validate_form_line(terms.legal_name, "legal_name", 200);
    if (terms.legal_name.empty())
        throw validation_error("legal_name", msg("Enter your legal name."));
    terms.tax_number = validate_form_line(terms.tax_number, "tax_number", 30);
    const auto digits = std::ranges::count_if(terms.tax_number, [](char c) { return c >= '0' && c <= '9'; });
    if (digits < 5 && !(terms.kind == business_type::person && terms.tax_number.empty()))
        throw validation_error("tax_number", msg("Enter your tax ID."));
    terms.offer = validate_markdown(terms.offer, "offer", max_document_length);
    if (terms.offer.empty())
        throw validation_error("offer", msg("Paste the text or a link to it."));
    validate_refund_schedule(terms);
    terms.refunds = validate_markdown(terms.refunds, "refunds", max_document_length);
    if (terms.refunds.empty() && terms.refund_tier_days.empty())
        throw validation_error("refunds", msg("Add a refund policy: a refund schedule, text or a link."));
    terms.privacy = validate_markdown(terms.privacy, "privacy", max_document_length);
    if (terms.privacy.empty())
        throw validation_error("privacy", msg("Paste the text or a link to it."));
    return terms;
}

} // namespace

std::optional<std::int64_t> seller_terms::refund_percent(base::time_point::duration after) const
{
    for (std::size_t i = 0; i < refund_tier_days.size(); ++i)
        if (after <= std::chrono::days(refund_tier_days[i]))
            return refund_tier_percents[i];
    return refund_tier_days.empty() ? std::nullopt : std::optional<std::int64_t>(0);
}

std::optional<seller_terms> find_seller_terms(
    db::transaction& tx, const base::uuid& seller_id, std::optional<base::time_point> as_of)
{
    return db::read_first<seller_terms>(tx.exec(select_terms, seller_id, as_of));
}

void save_seller_terms(
    db::transaction& tx, const site::actor& by, const base::uuid& seller_id, seller_terms params)
{
    const auto terms = validate_terms(std::move(params));
    if (db::get<std::int64_t>(tx.exec(count_terms, seller_id)[0], "n") >= max_terms_updates_per_day)
        throw site::limit_reached("offer",
            {std::string(msg("You can update your terms up to {max} times per day. Try again tomorrow.")),
                {{"max", std::to_string(max_terms_updates_per_day)}}});
    tx.exec(insert_terms, seller_id, terms.kind, terms.legal_name, terms.tax_number, terms.offer,
        terms.refunds, terms.privacy, terms.refund_tier_days, terms.refund_tier_percents);
    sync_listings(tx); // some may have waited for the terms
    site::write_audit(tx, "billing", by, "seller.change", seller_audit_target(tx, seller_id, "seller"),
        nullptr,
        {{"kind", base::name_of(terms.kind)}, {"legal_name", terms.legal_name},
            {"refund_tier_days", terms.refund_tier_days},
            {"refund_tier_percents", terms.refund_tier_percents}});
}

bool needs_seller_terms(db::transaction& tx, const base::uuid& seller_id)
{
    return !tx.exec(select_needs_terms, seller_id).empty();
}

} // namespace coursegate::billing
