#include "app/mcp/tool.h"

#include <QJsonArray>

#include <algorithm>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

std::vector<ToolParameter> allParametersOf(const Tool& tool) {
    std::vector<ToolParameter> all = tool.parameters;
    all.push_back({u"run", ToolParameter::Type::Text, u"The run's name. Needed only if there are several."});
    return all;
}

QJsonObject schemaOf(ToolParameter::Type type) {
    switch (type) {
    case ToolParameter::Type::Texts:
        return {{u"type"_s, u"array"_s}, {u"items"_s, schemaOf(ToolParameter::Type::Text)}};
    case ToolParameter::Type::Count:
        return {{u"type"_s, u"integer"_s}, {u"minimum"_s, 0}};
    case ToolParameter::Type::Flag:
        return {{u"type"_s, u"boolean"_s}};
    case ToolParameter::Type::Text:
        break;
    }
    return {{u"type"_s, u"string"_s}};
}

/// A line end would begin another verb.
bool isOneLine(const QJsonValue& value) {
    return value.isString() && std::ranges::none_of(value.toString(), [](QChar one) {
               return one == u'\n' || one == u'\r' || one.isNull();
           });
}

/// Empty if the value has the type.
QString expectationFor(ToolParameter::Type type, const QJsonValue& value) {
    switch (type) {
    case ToolParameter::Type::Texts: {
        const QJsonArray items = value.toArray();
        const bool fits = value.isArray() && std::all_of(items.begin(), items.end(), isOneLine);
        return fits ? QString() : u"a list of strings of one line each"_s;
    }
    case ToolParameter::Type::Count:
        return value.toInt(-1) >= 0 ? QString() : u"an integer of 0 or more"_s;
    case ToolParameter::Type::Flag:
        return value.isBool() ? QString() : u"true or false"_s;
    case ToolParameter::Type::Text:
        break;
    }
    return isOneLine(value) ? QString() : u"a string of one line"_s;
}

} // namespace

QJsonObject Tool::declaration() const {
    QJsonObject properties;
    QJsonArray required;
    for (const ToolParameter& parameter : allParametersOf(*this)) {
        QJsonObject property = schemaOf(parameter.type);
        property.insert(u"description", parameter.description.toString());
        properties.insert(parameter.name, property);
        if (parameter.required) {
            required << parameter.name.toString();
        }
    }
    const QJsonObject schema{{u"type"_s, u"object"_s},
                             {u"properties"_s, properties},
                             {u"required"_s, required},
                             {u"additionalProperties"_s, false}};
    const QJsonObject annotations{{u"readOnlyHint"_s, effect == Effect::ReadOnly},
                                  {u"destructiveHint"_s, effect == Effect::Destructive},
                                  {u"openWorldHint"_s, effect == Effect::Destructive}};
    return {{u"name"_s, name.toString()},
            {u"description"_s, description.toString()},
            {u"inputSchema"_s, schema},
            {u"annotations"_s, annotations}};
}

Result<ToolPlan> Tool::plan(const QJsonObject& arguments) const {
    QJsonObject unknown = arguments;
    QJsonObject given;
    for (const ToolParameter& parameter : allParametersOf(*this)) {
        const QJsonValue value = unknown.take(parameter.name);
        // Some clients fill in every optional argument.
        if (value.isUndefined() || value.isNull() || value == QJsonValue(u""_s) || value == QJsonArray()) {
            if (parameter.required) {
                return Error{ErrorCode::BadAnswer, u"`%1` is missing."_s.arg(parameter.name)};
            }
        } else if (const QString expected = expectationFor(parameter.type, value); !expected.isEmpty()) {
            return Error{ErrorCode::BadAnswer, u"`%1` must be %2."_s.arg(parameter.name, expected)};
        } else {
            given.insert(parameter.name, value);
        }
    }
    if (!unknown.isEmpty()) {
        return Error{ErrorCode::BadAnswer,
                     u"`%1` has no argument `%2`."_s.arg(name, unknown.begin().key().left(40))};
    }
    Result<ToolPlan> result = translate(given);
    if (result) {
        result.value().run = given.value(u"run").toString();
        result.value().request.readOnly = effect == Effect::ReadOnly;
        result.value().request.echo = true;
    }
    return result;
}

} // namespace stopline::app
