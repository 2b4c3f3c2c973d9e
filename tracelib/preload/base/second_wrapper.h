// An exported wrapper calls one definition. A caller that needs another one, such as an older version or that
// of a second OpenMP runtime, is bound to the second wrapper of that name. See ImportBinder.
#pragma once

#include "tracelib/preload/base/kernel.h"

namespace stopline::preload {

struct alignas(64) SecondWrapper {
    static constexpr std::size_t kNames = 2;

    Word (*address)();
    /// The wrapped function, and another that the wrapper needs from the same library and version.
    const char* names[kNames];
    Word definitions[kNames]; ///< They are set before the first caller is bound.

    template <typename Function>
    [[nodiscard]] Function* next(std::size_t name = 0) const {
        return fromWord<Function*>(definitions[name]);
    }
};

} // namespace stopline::preload

/// Begins a function, and defines the SecondWrapper `wrapper` for it. The further arguments are its names.
#define STOPLINE_SECOND_WRAPPER(wrapper, Result, parameters, ...)                                            \
    static Result wrapper##Entry parameters;                                                                 \
    __attribute__((section("stopline_second"),                                                               \
                   used)) static constinit ::stopline::preload::SecondWrapper wrapper{                       \
        [] { return ::stopline::preload::toWord(&wrapper##Entry); }, {__VA_ARGS__}, {}};                     \
    static Result wrapper##Entry parameters
