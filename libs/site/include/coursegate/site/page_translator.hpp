// Formats the texts, numbers and times of one page in its reader's locale.
#pragma once

#include "coursegate/site/pages.hpp"
#include "coursegate/site/visitor.hpp"

namespace coursegate::site {

struct page_translator : localizer
{
    page_translator(const pages& site_pages, const visitor& who) : page_translator(site_pages, reader_of(who))
    {}
    page_translator(const pages& site_pages, reader who)
        : localizer(site_pages.translations(), who), seen_by(std::move(who))
    {}

    reader seen_by;
};

} // namespace coursegate::site
