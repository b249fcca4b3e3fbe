#include "coursegate/http/content_security_policy.hpp"

namespace coursegate::http {

void set_csp_directive(response& out, const std::string& name, const std::string& sources)
{
    auto policy =
        "; " +
        out.headers.get("Content-Security-Policy").value_or(std::string(default_content_security_policy));
    const auto prefix = "; " + name + " ";
    // Browsers obey the first of two directives with one name, so appending a second one would change nothing.
    if (const auto at = policy.find(prefix); at != std::string::npos)
        policy.replace(at, policy.find(';', at + 1) - at, prefix + sources);
    else
        policy += prefix + sources;
    out.headers.set("Content-Security-Policy", policy.substr(2));
}

} // namespace coursegate::http
