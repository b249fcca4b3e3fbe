// The part of C++23's std::move_only_function that we use. For a parameter to which hundreds of callers pass a
// lambda: each lambda costs the compiler three small functions here, and fourteen in a std::function.
#pragma once

#include <type_traits>
#include <utility>

namespace coursegate::base {

template <class Signature>
class move_only_function;

// Owns a callable. Calling an object that was moved from is undefined.
template <class R, class... Arguments>
class move_only_function<R(Arguments...)>
{
public:
    template <class F>
        requires(!std::is_same_v<F, move_only_function> && std::is_invocable_r_v<R, F&, Arguments...>)
    move_only_function(F callable) // NOLINT(google-explicit-constructor): converts as std::function does
        : target_(new F(std::move(callable))), call_(call<F>), destroy_(destroy<F>)
    {}
    move_only_function(move_only_function&& other) noexcept
        : target_(std::exchange(other.target_, nullptr)), call_(other.call_), destroy_(other.destroy_)
    {}
    ~move_only_function() { destroy_(target_); }

    R operator()(Arguments... arguments) { return call_(target_, std::forward<Arguments>(arguments)...); }

private:
    template <class F>
    static R call(void* target, Arguments... arguments)
    {
        return static_cast<R>((*static_cast<F*>(target))(std::forward<Arguments>(arguments)...));
    }

    template <class F>
    static void destroy(void* target)
    {
        delete static_cast<F*>(target);
    }

    void* target_;
    R (*call_)(void*, Arguments...);
    void (*destroy_)(void*);
};

} // namespace coursegate::base
