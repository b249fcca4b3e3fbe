// Runs ffmpeg or ffprobe beside the event loop. The program inherits neither the daemon's environment nor its
// descriptors, and the kernel kills the program when the daemon dies.
#pragma once

#include "coursegate/async/task.hpp"

#include <chrono>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::stage {

struct process_result
{
    int status = -1; // the exit code; 127: the program is not installed; 128 + N: ended by signal N
    bool is_timed_out = false;
    std::string output; // the first megabyte of standard output
    // The last 2,000 bytes of standard error; they may quote arguments, such as a stream key.
    std::string errors;

    bool is_ok() const { return status == 0; }
};

// Every program has these limits, because untrusted input decides how much work it does. Above `memory_bytes` its
// allocations fail, and after `time` or `processor_time` it is killed. If the service runs out of memory, the kernel
// kills programs before the daemon.
struct process_limits
{
    std::chrono::seconds time{10};
    std::chrono::seconds processor_time = time;
    std::size_t memory_bytes = 320 << 20; // the heap and the stacks of threads, used or not
    int niceness = 0;                     // 1 to 19 lowers the priority
};

// Belongs to the thread of the event loop. One coroutine at a time may wait.
class child_process
{
public:
    // `arguments[0]` is looked up in PATH; no shell reads the arguments.
    // Throws std::system_error if the system has no process or descriptor left.
    child_process(const std::vector<std::string>& arguments, const process_limits& limits);
    ~child_process(); // kills the program if it still runs
    child_process(const child_process&) = delete;
    child_process& operator=(const child_process&) = delete;

    // Writes to standard input. False: the program has closed its input, or has not read the bytes in time.
    async::task<bool> write(std::string_view bytes, std::chrono::milliseconds timeout);

    // Never waits. Also empties the program's output pipes and enforces its time limit, so call it regularly.
    bool has_ended();

    // Closes standard input and waits for the end. After `timeout` the program is killed.
    async::task<process_result> close_input_and_wait(std::chrono::milliseconds timeout);

private:
    void close_input();

    std::chrono::steady_clock::time_point deadline_;
    int pid_ = -1; // -1 once the program has ended
    int input_ = -1;
    int output_ = -1;
    int errors_ = -1;
    bool is_first_oom_victim_ = false;
    process_result result_;
};

// Runs a program without input to its end. A cancelled wait kills the program.
async::task<process_result> run_process(std::vector<std::string> arguments, process_limits limits = {});

} // namespace coursegate::stage
