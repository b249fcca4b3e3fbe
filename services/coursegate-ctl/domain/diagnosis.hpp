// What `doctor` has found. Causes are checked before their consequences, which are then left out.
#pragma once

#include <set>
#include <string>
#include <vector>

namespace coursegate::ctl {

// What other things depend on: "disk", "settings", "upgrade", "database", "broker", or a daemon's name.
using components = std::set<std::string>;

struct finding
{
    std::string message;
    std::string fix;         // a command or a manual step
    std::string page;        // of the runbook
    components needs{};      // if one of these is broken, the finding is only its consequence
    components breaks{};     // what cannot work because of it
    bool is_warning = false; // the part works, but is at risk
};

enum class verdict
{
    ok,
    skipped,
    warning,
    not_ok
};

struct checked_part
{
    std::string name; // "database"
    std::vector<finding> findings{};
    std::vector<std::string> notes{};
    std::string skip_reason{}; // why there is no evidence that it works

    verdict result() const;
};

class diagnosis
{
public:
    // The following calls are about this part. A part can be continued later.
    void begin(const std::string& part);
    void add(finding found);
    void note(std::string line);
    void skip(std::string reason);
    // Whether one of these is broken. The part is then skipped, unless it has findings of its own.
    bool skip_if_broken(const components& needs);

    const std::vector<checked_part>& parts() const { return parts_; }
    bool is_ok() const; // warnings do not count

private:
    std::vector<checked_part> parts_;
    std::size_t current_ = 0;
    components broken_;
};

// The components whose failure would explain a problem that the Health page links to this runbook page.
components causes_of_problem(const std::string& page);

// "a, b, c and 4 more"
std::string short_list(const std::vector<std::string>& names);

} // namespace coursegate::ctl
