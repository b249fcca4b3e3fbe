// Groups the catalog by kind of product: courses, then what each module sells.
#pragma once

#include "coursegate/texts/localizer.hpp"

#include <nlohmann/json_fwd.hpp>

namespace coursegate::billing {

// Each of the `cards` has a `goods_path`: the module's page for the product, or "" if it unlocks lessons. Returns
// `sections` and `section_links` for shop.html. A single section needs neither a heading nor a link.
nlohmann::json catalog_sections_json(const texts::localizer& tr, const nlohmann::json& cards);

} // namespace coursegate::billing
