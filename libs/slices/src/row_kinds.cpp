#include "coursegate/slices/row_kinds.hpp"

#include "coursegate/slices/enabled_modules.hpp"

namespace coursegate::slices {

std::vector<row_kind> row_kinds(std::string_view point)
{
    std::vector<row_kind> out;
    for (const bool of_modules : {false, true})
        for (const auto& s : enabled_slices())
            for (const auto& kind : s.row_kinds)
                if (s.is_module == of_modules && kind.point == point)
                    out.push_back(kind);
    return out;
}

} // namespace coursegate::slices
