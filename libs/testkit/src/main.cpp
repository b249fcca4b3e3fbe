// main of every test program.
#include "catch_session.hpp"

#include <csignal>

extern const char* const coursegate_module_tags; // from coursegate_test_program() in libs/targets.cmake

int main(int argc, char** argv)
{
    std::signal(SIGPIPE, SIG_IGN); // as every daemon does: a broken connection is an error code
    return coursegate::testkit::run_catch_session(argc, argv, coursegate_module_tags);
}
