// Calls of small functions of C and C++, such as grid(i, j) or domain.e(3). They are compiled from their
// source, so the program never runs. See resources/docs/internals/accessors.md.
#pragma once

#include "replay/seeker/mechanisms/expression/operands.h"

#include <span>

namespace stopline::expression {

/// The program has the function, but its source does not give its value for certain.
struct UnreadableFunction : Unsupported {
    UnreadableFunction(const std::string& function, const std::string& why)
        : Unsupported("it calls a function, and " + reasonFor(function, why)),
          reason(reasonFor(function, why)) {}

    std::runtime_error reason; ///< This is a sentence without its full stop. Copying it cannot throw.

  private:
    static std::string reasonFor(const std::string& function, const std::string& why) {
        return function + " cannot be evaluated from its source: " + why;
    }
};

/// The call whose body is being compiled.
struct AccessorCall {
    std::optional<Object> self = {}; ///< This is the base class that has the method.
    std::map<std::string, Object> parameters = {};
    int depth = 0;
};

/// These throw Unsupported.
[[nodiscard]] Operand callMethod(const Object& self, const std::string& name,
                                 std::span<const Operand> arguments, const Scope& scope);
/// The function may also be a method of `this`.
[[nodiscard]] Operand callFunction(const std::string& name, std::span<const Operand> arguments,
                                   const Scope& scope);

/// The class or one of its bases declares a method of that name.
[[nodiscard]] bool hasMethod(const Object& self, std::string_view name);
/// Returns a parameter of the call, or one of its templates.
[[nodiscard]] std::optional<Object> variableOfCall(const AccessorCall& call, const std::string& name,
                                                   const Scope& body);
/// Nothing if the name means no number's type in the scope.
[[nodiscard]] std::optional<CastType> numberTypeNamed(const std::string& name, const Scope& scope);

} // namespace stopline::expression
