#include "storage/products.hpp"

#include "domain/faq_parser.hpp"
#include "domain/input_checks.hpp"
#include "storage/seat_inventory.hpp"
#include "storage/sellers/provider_account_rows.hpp"
#include "storage/sellers/seller_terms.hpp"
#include "storage/sellers/shop_quotas.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/site/item_ids.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <stdexcept>
#include <utility>

namespace coursegate::billing {

namespace {

using texts::msg;

constexpr db::statement select_products{"billing.select_products",
    "select * from billing.product_rows, billing.product_unlock_mode(product_id), billing.product_goods(product_id),"
    " billing.product_capacity(product_id), billing.product_listing(product_id), billing.product_pricing(product_id)"
    " where seller_id = $1 and not is_restricted and not allows_custom_amount order by created_at desc, product_id desc"};

constexpr db::statement select_product{"billing.select_product",
    "select * from billing.product_rows, billing.product_unlock_mode(product_id), billing.product_goods(product_id),"
    " billing.product_capacity(product_id), billing.product_listing(product_id), billing.product_pricing(product_id)"
    " where product_id = $1"};

constexpr db::statement select_on_sale{"billing.select_on_sale", R"(
    select * from billing.product_rows p, billing.product_unlock_mode(p.product_id), billing.product_goods(p.product_id) g,
      billing.product_capacity(p.product_id), billing.product_listing(p.product_id) l, billing.product_pricing(p.product_id) a
    where p.state = 'on_sale' and not g.is_paused and not l.is_restricted and not a.allows_custom_amount
      and (p.until is null or p.until > now())
      and ($1::bigint = 0 or l.listing_path = '' and exists (select from billing.product_contents x
        where x.product_id = p.product_id and x.course_id = $1))
    order by (select min(case when x.item_id is not null then 2
          when x.module_id is null and x.lesson_id is null then 0 else 1 end)
        from billing.product_contents x where x.product_id = p.product_id), p.created_at desc, p.product_id desc)"};

// Serializes two saves of the same product.
constexpr db::statement lock_product{
    "billing.lock_product", "select from billing.products where product_id = $1 for no key update"};

constexpr db::statement select_is_listed{"billing.select_is_listed", R"(
    select from billing.products where product_id = $1 and listing_module is not null
    union all select from billing.judged_listings where item_id = $1 and missing <> 'id')"};

constexpr db::statement upsert_product{"billing.upsert_product", R"(
    insert into billing.products (product_id, seller_id, title, description, term, days, until, state)
    values ($1, $2, $3, $4, $5, $6, $7, $8)
    on conflict (product_id) do update set title = excluded.title, description = excluded.description, term = excluded.term,
      days = excluded.days, until = excluded.until, state = excluded.state)"};

constexpr db::statement delete_contents{
    "billing.delete_contents", "delete from billing.product_contents where product_id = $1"};

constexpr db::statement insert_contents{"billing.insert_contents", R"(
    insert into billing.product_contents (product_id, course_id, module_id, lesson_id, item_id)
    select $1, c, nullif(m, 0), nullif(l, 0), nullif(i, '00000000-0000-0000-0000-000000000000')
    from unnest($2::bigint[], $3::bigint[], $4::bigint[], $5::uuid[]) as x (c, m, l, i))"};

constexpr db::statement update_unlock_mode{"billing.update_unlock_mode", R"(
    update billing.products p set on_progress = coalesce($2, on_progress) and exists (
        select from billing.product_contents c join billing.seller_courses s using (course_id)
        where c.product_id = p.product_id and c.item_id is null and s.purchase_required_since is not null)
    where product_id = $1)"};

constexpr db::statement delete_prices{
    "billing.delete_prices", "delete from billing.prices where product_id = $1"};

constexpr db::statement insert_prices{"billing.insert_prices",
    "insert into billing.prices (product_id, currency, amount)"
    " select $1, c, a from unnest($2::text[], $3::bigint[]) as x (c, a)"};

// Counts the contents that belong to the seller and exist: at Stepik or, for goods, at their daemon.
constexpr db::statement count_contents{"billing.count_contents", R"(
    select count(*) from unnest($2::bigint[], $3::bigint[], $4::bigint[], $5::uuid[]) as x (c, m, l, i)
    where exists (select from billing.v_seller_courses where course_id = c and seller_id = $1)
      and (i = '00000000-0000-0000-0000-000000000000'
           or (m = 0 and l = 0 and exists (select from billing.v_goods where item_id = i and course_id = c)
             and not exists (select from billing.v_listings where item_id = i)))
      and (m = 0 or (l = 0 and exists (select from learning.v_structure where course_id = c and module_id = m)))
      and (l = 0 or exists (select from learning.v_structure where course_id = c and lesson_id = l)))"};

// Returns a row for each item that is not sold per unit, which includes the nil ID of lessons.
constexpr db::statement select_not_per_unit{"billing.select_not_per_unit", R"(
    select from unnest($1::uuid[]) i
    where not exists (select from billing.v_goods_terms where item_id = i and is_once is not null))"};

// The lessons of the given modules, which a product need not list separately.
constexpr db::statement select_covered{"billing.select_covered", R"(
    select distinct s.course_id, s.lesson_id from learning.v_structure s
    join unnest($1::bigint[], $2::bigint[]) as x (c, m) on s.course_id = c and s.module_id = m)"};

currency parse_stored_currency(const std::string& code)
{
    const auto price_currency = parse_currency(code);
    if (!price_currency)
        throw std::logic_error("unknown currency in the database: " + code);
    return *price_currency;
}

product read_product(const pqxx::row& row)
{
    auto out = db::read<product>(row);
    out.term = db::get<term>(row, "term");
    out.unlock_mode = db::get<unlock_mode>(row, "unlock_mode");
    out.is_sold_per_unit = db::get<bool>(row, "is_by_piece");
    out.is_paused = db::get<bool>(row, "is_paused");
    out.listing_path = db::get<std::string>(row, "listing_path");
    out.listing_title = db::get<std::string>(row, "listing_title");
    out.staff_path = db::get<std::string>(row, "staff_path");
    out.event_starts_at = db::get_optional<base::time_point>(row, "event_starts_at");
    out.zone = {db::get<std::string>(row, "time_zone"), db::get<bool>(row, "is_in_person")};
    out.is_restricted = db::get<bool>(row, "is_restricted");
    out.allows_custom_amount = db::get<bool>(row, "allows_custom_amount");
    out.days = db::get_optional<int>(row, "days").value_or(0);
    const auto courses = db::get<std::vector<std::int64_t>>(row, "courses");
    const auto modules = db::get<std::vector<std::int64_t>>(row, "modules");
    const auto lessons = db::get<std::vector<std::int64_t>>(row, "lessons");
    const auto items = db::get<std::vector<std::string>>(row, "items");
    for (std::size_t i = 0; i < courses.size(); ++i)
        out.contents.push_back({courses[i], modules[i], lessons[i],
            items[i].empty() ? base::uuid() : base::parse_uuid(items[i]).value()});
    const auto currencies = db::get<std::vector<std::string>>(row, "currencies");
    const auto amounts = db::get<std::vector<std::int64_t>>(row, "amounts");
    for (std::size_t i = 0; i < currencies.size(); ++i)
        out.prices.push_back({amounts[i], parse_stored_currency(currencies[i])});
    std::ranges::sort(out.prices, {}, &money::currency);
    return out;
}

std::vector<product> read_products(const pqxx::result& rows)
{
    std::vector<product> out;
    for (const auto& r : rows)
        out.push_back(read_product(r));
    return out;
}

// Contents as parallel arrays, for unnest().
struct content_columns
{
    std::vector<std::int64_t> courses{}, modules{}, lessons{};
    std::vector<base::uuid> items{};

    explicit content_columns(const std::vector<content>& all)
    {
        for (const auto& entry : all) {
            courses.push_back(entry.course_id);
            modules.push_back(entry.module_id);
            lessons.push_back(entry.lesson_id);
            items.push_back(entry.item_id);
        }
    }
};

bool is_whole_course(const content& entry)
{
    return entry.module_id == 0 && entry.lesson_id == 0 && entry.item_id.is_nil();
}

// Drops duplicates, and contents that another content already includes.
std::vector<content> deduplicate_contents(db::transaction& tx, std::vector<content> all)
{
    std::ranges::sort(all);
    all.erase(std::unique(all.begin(), all.end()), all.end());
    std::vector<std::int64_t> whole_courses, courses, modules;
    for (const auto& entry : all)
        if (is_whole_course(entry))
            whole_courses.push_back(entry.course_id);
        else if (entry.module_id != 0) {
            courses.push_back(entry.course_id);
            modules.push_back(entry.module_id);
        }
    std::erase_if(all, [&](const content& entry) {
        return (entry.module_id != 0 || entry.lesson_id != 0) &&
               std::ranges::find(whole_courses, entry.course_id) != whole_courses.end();
    });
    for (const auto& r : tx.exec(select_covered, courses, modules))
        std::erase(all, content{db::get<std::int64_t>(r, "course_id"), /*module_id=*/0,
                            db::get<std::int64_t>(r, "lesson_id")});
    return all;
}

// Returns the product in the form that is stored, or throws `request_error`.
product validate_product(db::transaction& tx, product product)
{
    product.title = validate_form_line(product.title, "title", 120);
    if (product.title.empty())
        throw validation_error("title", msg("Enter a product title."));
    product.description = validate_markdown(product.description, "description", 4000);
    if (product.term == term::days && (product.days < 1 || product.days > 3650))
        throw validation_error("days", msg("Enter an access duration from 1 to 3650 days."));
    if (product.term == term::until && !product.until)
        throw validation_error("until", msg("Enter the last day of access."));
    if (product.term == term::until && product.state == product_state::on_sale &&
        *product.until <= base::now())
        throw validation_error("until", msg("The last day of access cannot be in the past."));
    if (product.term != term::days)
        product.days = 0;
    if (product.term != term::until)
        product.until.reset();

    const content_columns columns(product.contents);
    const auto counts = tx.exec(count_contents, product.seller_id, columns.courses, columns.modules,
        columns.lessons, columns.items)[0];
    if (db::get<std::int64_t>(counts, "count") != static_cast<std::int64_t>(product.contents.size()))
        throw validation_error("contents",
            msg("This product includes content that is not in your courses. Select its content again."));
    if (product.term != term::forever && !product.contents.empty() &&
        tx.exec(select_not_per_unit, columns.items).empty())
        throw validation_error("term", msg("This product does not expire. Select “Lifetime access”."));
    product.contents = deduplicate_contents(tx, std::move(product.contents));

    std::ranges::sort(product.prices, {}, &money::currency);
    if (std::ranges::adjacent_find(product.prices, {}, &money::currency) != product.prices.end())
        throw validation_error("prices", msg("Enter only one price per currency."));
    if (product.is_free() &&
        std::ranges::any_of(product.prices, [](const money& amount) { return amount.parts != 0; }))
        throw validation_error("prices",
            msg("A price of 0 makes the product free for everyone. Leave the other currencies blank."));
    if (product.state == product_state::on_sale && product.contents.empty())
        throw validation_error(
            "contents", msg("Select what is included: the whole course, or specific modules or lessons."));
    if (product.state == product_state::on_sale && product.prices.empty())
        throw validation_error("prices", msg("Enter at least one price to put the product on sale."));
    if (product.state == product_state::on_sale && !product.is_free() &&
        needs_seller_terms(tx, product.seller_id))
        throw validation_error("state", msg("First complete “Seller details and terms” under “Sales”."));
    return product;
}

nlohmann::json product_audit_json(const product& product)
{
    nlohmann::json out{{"title", product.title}, {"state", base::name_of(product.state)},
        {"term", base::name_of(product.term)}};
    out["unlock_mode"] = base::name_of(product.unlock_mode);
    if (product.days != 0)
        out["days"] = product.days;
    if (product.capacity)
        out["capacity"] = *product.capacity;
    if (product.shares_capacity_with)
        out["shares_capacity_with"] = base::to_string(*product.shares_capacity_with);
    if (product.until)
        out["until"] = base::to_iso8601(*product.until);
    out["contents"] = nlohmann::json::array();
    for (const auto& entry : product.contents)
        out["contents"].push_back(entry.item_id.is_nil()
                                      ? nlohmann::json{entry.course_id, entry.module_id, entry.lesson_id}
                                      : nlohmann::json{entry.course_id, base::to_string(entry.item_id)});
    for (const auto& m : product.prices)
        out["prices"][std::string(to_string(m.currency))] = to_decimal_string(m);
    return out;
}

// Call after the contents are saved. Returns how the product unlocks now.
unlock_mode save_unlock_mode(db::transaction& tx, const product& product)
{
    tx.exec(update_unlock_mode, product.product_id,
        product.unlock_mode == unlock_mode::no_videos
            ? std::nullopt
            : std::optional(requires_passed_lessons(product.unlock_mode)));
    const auto saved = find_product(tx, product.product_id).value().unlock_mode;
    if (requires_passed_lessons(product.unlock_mode) && saved == unlock_mode::immediate)
        throw validation_error("unlock_mode",
            msg("Videos can unlock as lessons are passed only if the course is restricted to buyers."));
    return saved;
}

} // namespace

bool product::is_free() const
{
    return std::ranges::any_of(prices, [](const money& amount) { return amount.parts == 0; });
}

bool product::unlocks_lessons() const
{
    return std::ranges::any_of(contents, [](const content& entry) { return entry.item_id.is_nil(); });
}

std::vector<product> list_seller_products(db::transaction& tx, const base::uuid& seller_id)
{
    return read_products(tx.exec(select_products, seller_id));
}

std::optional<product> find_product(db::transaction& tx, const base::uuid& product_id)
{
    const auto found = tx.exec(select_product, product_id);
    return found.empty() ? std::nullopt : std::optional(read_product(found[0]));
}

std::vector<product> list_products_on_sale(db::transaction& tx, std::int64_t course_id)
{
    return read_products(tx.exec(select_on_sale, course_id));
}

void save_product(db::transaction& tx, const site::actor& by, const product& params)
{
    site::lock_item_id(tx, params.product_id);
    tx.exec(lock_product, params.product_id);
    const auto before = find_product(tx, params.product_id);
    if (before && before->seller_id != params.seller_id)
        throw site::not_found("Product not found.", "product_id");
    if (!tx.exec(select_is_listed, params.product_id).empty())
        throw site::request_error(site::error_kind::conflict, site::slug::invalid_value,
            "This product is managed by its event or season pass. Edit it there.", "product_id");
    if (!before) {
        site::claim_item_id(tx, params.product_id, "product_id");
        check_product_quota(tx, params.seller_id);
    }
    auto product = validate_product(tx, params);
    tx.exec(upsert_product, product.product_id, product.seller_id, product.title, product.description,
        product.term, product.days == 0 ? std::nullopt : std::optional(product.days), product.until,
        product.state);
    const content_columns contents(product.contents);
    tx.exec(delete_contents, product.product_id);
    tx.exec(insert_contents, product.product_id, contents.courses, contents.modules, contents.lessons,
        contents.items);
    product.unlock_mode = save_unlock_mode(tx, product);
    save_capacity(tx, product);
    std::vector<std::string> currencies;
    std::vector<std::int64_t> amounts;
    for (const auto& m : product.prices) {
        currencies.emplace_back(to_string(m.currency));
        amounts.push_back(m.parts);
    }
    tx.exec(delete_prices, product.product_id);
    tx.exec(insert_prices, product.product_id, currencies, amounts);
    site::write_audit(tx, "billing", by, before ? "product.change" : "product.create",
        seller_audit_target(tx, product.seller_id, "product/" + base::to_string(product.product_id)),
        before ? product_audit_json(*before) : nlohmann::json(), product_audit_json(product));
}

} // namespace coursegate::billing
