#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <sys/types.h>

namespace stopline::containment {

/// Why a call must not be made, as the words after "before it could". Nothing if it is harmless.
using Objection = std::optional<std::string>;

/// A call at which the kernel has stopped a traced thread. It has had no effect yet.
struct SystemCall {
    pid_t thread = 0;
    long number = 0;
    std::array<std::uint64_t, 6> arguments{};

    /// Nothing if the thread has been killed meanwhile.
    [[nodiscard]] static std::optional<SystemCall> of(pid_t thread);

    [[nodiscard]] int integer(std::size_t index) const { return static_cast<int>(arguments.at(index)); }
    [[nodiscard]] bool setFirstArgument(std::uint64_t value) const;
    /// Reads the thread's memory. False unless all of it can be read.
    [[nodiscard]] bool read(std::uint64_t address, void* to, std::size_t bytes) const;
    [[nodiscard]] std::optional<std::string> text(std::size_t index) const;
    /// The link in /proc for one of the thread's descriptors, or for AT_FDCWD.
    [[nodiscard]] std::string linkOf(int descriptor) const;
};

/// From now on, this process and its descendants stop at each call that can act outside them, until their
/// tracer lets them go on. Without a tracer, such a call fails.
[[nodiscard]] bool installCallFilter();

} // namespace stopline::containment
