// The declaration of a request.
#pragma once

#include "app/dispatch/context.h"

namespace stopline::app::dap {

/// A member of a request's arguments. Members that are not declared are ignored, and null counts as absent.
struct Field {
    enum class Type { Integer, Number, Boolean, Text, Texts, Object, Objects };

    QStringView name;
    Type type = Type::Text;
    bool required = false;
};

/// Integers must be from 0 to 2^31 - 1.
[[nodiscard]] Status checkFields(const QJsonObject& object, const std::vector<Field>& fields);
/// Checks each object of a list.
[[nodiscard]] Status checkEach(const QJsonValue& list, const std::vector<Field>& fields);
[[nodiscard]] QStringList textsOf(const QJsonValue& list);

struct Request {
    QJsonObject arguments;
    /// Runs after a successful response, for work whose events must follow it.
    std::function<void()> afterResponse{};

    [[nodiscard]] QJsonValue operator[](QStringView name) const { return arguments[name]; }
};

/// A request runs as a command does. The data of its reply is the body of the response.
struct RequestType {
    QStringView name;
    std::vector<Field> fields{};
    bool prominentErrors = false;
    std::function<Task<>(Context&, Request&)> handler{};
};

} // namespace stopline::app::dap
