// Catch2's implementation, apart from main(): a benchmark links the testkit and has a main of its own.
#pragma once

namespace coursegate::testkit {

// Runs the program's test cases as the command line asks; returns main's exit code. `module_tags`, such as
// "[with-billing]", name the modules that every case has besides those of its own tags.
int run_catch_session(int argc, char** argv, const char* module_tags);

} // namespace coursegate::testkit
