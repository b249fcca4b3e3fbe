// What buying a product would add to the access that a person has.
//
// A product that adds nothing is listed in billing.v_redundant_products, and is not advertised to that person. It can
// still be bought, because the course may get more lessons.
#pragma once

namespace coursegate::billing {

struct product_gain
{
    int videos = 0; // of the product; not counted for a person without any access
    int new_videos = 0;
    bool has_new_goods = false;
    bool adds_nothing = false;
    int locked_lessons = 0; // by staff, for this person; a purchase does not unlock them

    // Whether checkout must stop to warn the buyer. Already having up to half of the videos needs no warning.
    bool needs_warning() const { return adds_nothing || locked_lessons > 0 || new_videos * 2 < videos; }
};

} // namespace coursegate::billing
