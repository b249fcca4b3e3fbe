// A student's issued and pending certificates: the rows of /certificates.
#pragma once

#include "domain/certificates/certificate.hpp"
#include "domain/certificates/certificate_template.hpp"
#include "domain/certificates/requirements.hpp"

#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::rewards {

// A template whose certificate the student does not have yet.
struct pending_certificate
{
    certificate_template for_template;
    std::vector<course_progress> courses{};
    std::vector<requirement> missing{}; // empty: the worker is about to issue the certificate
    std::optional<std::string> code{};  // of the earned certificate; nullopt while lessons are missing
    std::string shop_path{};            // where to buy the certificate; empty: nobody can
};

struct own_certificates
{
    std::vector<certificate> held; // issued or revoked, the newest first
    std::vector<pending_certificate> pending_certificates;
    std::vector<std::string> revoked_titles{}; // of the certificates revoked in the person's other accounts
};

// The pending certificates are those of the templates that are enabled, and have a course in which the student is
// enrolled or was.
own_certificates load_own_certificates(db::transaction& tx, const base::uuid& user_id);

// Where a visitor enrolls in the course: the school's sales page if there is one, else its page on Stepik.
std::string course_enrollment_url(db::transaction& tx, std::int64_t course_id);

// The PNG of a signature; empty if there is none with this hash.
std::string load_signature_png(db::transaction& tx, const std::string& sha256);

} // namespace coursegate::rewards
