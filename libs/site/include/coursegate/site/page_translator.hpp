// Formats the texts, numbers and times of one page in its reader's locale.
#pragma once

#include "coursegate/site/pages.hpp"
#include "coursegate/site/visitor.hpp"

namespace coursegate::site {

struct page_translator : localizer
{
    page_translator(const pages& site_pages, const visitor& viewer)
        : page_translator(site_pages, reader_of(viewer))
    {}
    page_translator(const pages& site_pages, reader viewer)
        : localizer(site_pages.translations(), viewer), page_reader(std::move(viewer))
    {}

    reader page_reader; // for functions that take a `reader`
};

} // namespace coursegate::site
