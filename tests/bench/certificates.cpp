// bench_certificates FOLDER SECONDS [SIGNATURE.png]: draws certificates on one thread, and prints how many a second.
// Leaves the first one in FOLDER as paper.pdf, and as paper.html for the peer. Called by tests/bench/certificates.
#include "handlers/certificates/document_rendering.hpp"

#include "coursegate/site/pages.hpp"

#include <nlohmann/json.hpp>

#include <chrono>
#include <fstream>
#include <iostream>
#include <sstream>

int main(int argc, char** argv)
try {
    using namespace coursegate;
    using clock = std::chrono::steady_clock;
    if (argc < 3)
        throw std::runtime_error("bench_certificates FOLDER SECONDS [SIGNATURE.png]");
    const std::string folder = argv[1];
    const std::string site_url = "https://school.example";
    rewards::certificate_document document{"4kX9vQ2mTz7N", 1, "ru", "Школа Python", "Анна Петрова",
        "за прохождение курса", "Python с нуля", {{5, "Python", 49}},
        rewards::passed_exam{"Итоговый", 92, 70}, base::now(), "Клара Орлова", "Преподаватель"};
    std::ostringstream file;
    if (argc > 3) {
        file << std::ifstream(argv[3], std::ios::binary).rdbuf();
        document.signature = "signature.png";
    }
    const auto png = file.str();
    const site::pages pages;
    std::ofstream(folder + "/paper.pdf", std::ios::binary)
        << render_certificate_pdf(pages.translations(), document, site_url, png);
    std::ofstream(folder + "/paper.html") << pages.render_partial(
        "certificate_document", document_view_data(pages.translations(), document, site_url), {});

    const std::chrono::duration<double> wanted(std::stod(argv[2]));
    const auto began = clock::now();
    int count = 0;
    for (; clock::now() - began < wanted; ++count) {
        document.code = "4kX9vQ" + std::to_string(100'000 + count);
        document.name = count % 2 == 0 ? "Анна Петрова" : "Александра Константинопольская";
        render_certificate_pdf(pages.translations(), document, site_url, png);
    }
    std::cout << count / std::chrono::duration<double>(clock::now() - began).count() << '\n';
}
catch (const std::exception& e) {
    std::cerr << e.what() << '\n';
    return 1;
}
