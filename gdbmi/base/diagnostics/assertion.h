// Invariants of the debugger, the agent and the seeker. The preload library must not use them.
#pragma once

#include <functional>
#include <string>

namespace stopline::diagnostics {

/// The CMake option STOPLINE_ASSERTIONS. It is a variable, so that changing it recompiles one file.
extern const bool assertionsOn;

/// The handler gets the message after standard error and the debug log have. The process aborts unless it
/// throws.
void setAssertionHandler(std::function<void(const std::string&)> handler);
[[noreturn]] void failAssertion(const char* condition, const char* invariant, const char* file, int line);

} // namespace stopline::diagnostics

/// `invariant` says in words what must hold. The condition is not evaluated while assertions are off.
#define STOPLINE_ASSERT(condition, invariant)                                                                \
    (!::stopline::diagnostics::assertionsOn || (condition)                                                   \
         ? void()                                                                                            \
         : ::stopline::diagnostics::failAssertion(#condition, invariant, __FILE__, __LINE__))
