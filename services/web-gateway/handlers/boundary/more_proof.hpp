// Where somebody must show who they are once more before they go on: they are led there and back, and the form that
// they sent comes along, sealed, in a cookie of their own browser.
#pragma once

#include "domain/refused.hpp"
#include "domain/sign_in/proof.hpp"
#include "handlers/boundary/visitor.hpp"

#include <string>

namespace coursegate::web_gateway {

// A use begins with this where it gives, changes or takes away a way into the account: a sign-in that is older than ten
// minutes is not enough, and no key is. Throws what the boundary answers. `begins_anew_at` is for a form with a
// secret in it, which is not kept: the page where it stands.
void require_fresh_sign_in(const visitor& who, std::string begins_anew_at = {});

// The same for what wants a code of the person's device, shown within ten minutes.
void require_fresh_factor(const visitor& who);

class more_proof_needed : public refused
{
public:
    explicit more_proof_needed(lacking what, std::string begins_anew_at = {})
        : refused(refusal::forbidden, slug::forbidden,
              "This is done on the site, by the person, who has just signed in."),
          what(what), begins_anew_at(std::move(begins_anew_at))
    {}

    lacking what;
    std::string begins_anew_at;
};

// Where `what` is made good.
http::response lead_to_proof(
    const gateway& g, const http::request& request, const visitor& who, const more_proof_needed& no);

// Where every way of showing it ends.
inline constexpr const char* way_back = "/login/back";
// The same for who comes by a link that knows no way on. Empty: this browser was not led away.
std::string way_back_of(const http::request& request);

// GET /login/back: the page they wanted, or a button that sends their form.
async::task<http::response> way_back_page(gateway& g, http::request& request, const visitor& who);

} // namespace coursegate::web_gateway
