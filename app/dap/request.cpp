#include "app/dap/request.h"

namespace stopline::app::dap {

using namespace Qt::StringLiterals;

namespace {

bool isListOf(const QJsonValue& value, QJsonValue::Type type) {
    const QJsonArray items = value.toArray();
    return value.isArray() && std::all_of(items.begin(), items.end(),
                                          [type](const QJsonValue& item) { return item.type() == type; });
}

/// What the value should have been; empty if it has the type.
QStringView expectation(const QJsonValue& value, Field::Type type) {
    using enum Field::Type;
    switch (type) {
    case Integer:
        return value.toInt(-1) >= 0 ? u"" : u"an integer of 0 or more";
    case Number:
        return value.isDouble() ? u"" : u"a number";
    case Boolean:
        return value.isBool() ? u"" : u"true or false";
    case Text:
        return value.isString() && !value.toString().contains(QChar(0)) ? u"" : u"a string";
    case Texts:
        return isListOf(value, QJsonValue::String) ? u"" : u"a list of strings";
    case Object:
        return value.isObject() ? u"" : u"an object";
    case Objects:
        return isListOf(value, QJsonValue::Object) ? u"" : u"a list of objects";
    }
    return {};
}

} // namespace

Status checkFields(const QJsonObject& object, const std::vector<Field>& fields) {
    for (const Field& field : fields) {
        const QJsonValue value = object[field.name];
        const bool absent = value.isUndefined() || value.isNull();
        const QStringView expected = expectation(value, field.type);
        if (!expected.isEmpty() && (field.required || !absent)) {
            return failure((absent ? u"`%1` is missing. It must be %2."_s : u"`%1` must be %2."_s)
                               .arg(field.name, expected));
        }
    }
    return Unit{};
}

Status checkEach(const QJsonValue& list, const std::vector<Field>& fields) {
    for (const QJsonValue item : list.toArray()) {
        if (Status status = checkFields(item.toObject(), fields); !status) {
            return status;
        }
    }
    return Unit{};
}

QStringList textsOf(const QJsonValue& list) {
    return list.toVariant().toStringList();
}

} // namespace stopline::app::dap
