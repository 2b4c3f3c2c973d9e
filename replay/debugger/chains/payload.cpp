#include "replay/debugger/chains/payload.h"

#include "replay/debugger/chains/pickle_text.h"
#include "replay/model/describe/words.h"
#include "replay/protocol/seek_protocol.h"

#include <algorithm>
#include <charconv>
#include <cstring>

namespace stopline::replay {

using namespace Qt::StringLiterals;
using trace::ValueType;

namespace {

const QStringList& basicTypeNames() {
    static const QStringList names =
        u"byte,char,int8,int16,int32,int64,uint8,uint16,uint32,uint64,float,double,long double"_s.split(u',');
    return names;
}

/// The shortest text that reads back as the same number.
template <typename Number>
QString storedNumberText(const char* bytes) {
    Number number;
    std::memcpy(&number, bytes, sizeof number);
    char text[64];
    return QString::fromLatin1(text, std::to_chars(text, std::end(text), number).ptr - text);
}

/// The fields of one element of a run; none if there is no ValueType for it.
std::vector<ValueField> basicFieldsOf(const trace::TypeSignature::Run& run) {
    using Shape = trace::BasicType::Shape;
    using trace::ValueClass;
    const trace::BasicType& basic = run.basic();
    const int count = basic.shape == Shape::Two ? 2 : 1;
    const int bytes = (run.bytes - (basic.shape == Shape::WithIndex ? int(sizeof(int)) : 0)) / count;
    ValueType type = trace::integerType(bytes, basic.values != ValueClass::Unsigned);
    if (basic.values == ValueClass::Real || basic.values == ValueClass::Complex) {
        if (basic.longDouble) {
            type = ValueType::LongDouble;
        } else if (bytes == 4) {
            type = ValueType::Float;
        } else {
            type = ValueType::Double;
        }
    } else if (basic.values == ValueClass::Character && bytes == 1) {
        type = ValueType::Char;
    } else if (basic.values == ValueClass::Raw) {
        type = ValueType::Byte;
    }
    if (int(trace::sizeOf(type)) != bytes) {
        return {};
    }
    std::vector<ValueField> fields{{type, quint64(count)}};
    if (basic.shape == Shape::WithIndex) {
        fields.push_back({ValueType::Int32});
    }
    return fields;
}

} // namespace

std::vector<ValueField> valueFieldsOf(const trace::TypeSignature& signature) {
    const std::span runs(signature.runs, signature.truncated ? 0 : signature.length);
    if (runs.empty() ||
        std::ranges::any_of(runs, [](const auto& run) { return basicFieldsOf(run).empty(); })) {
        return {{ValueType::Byte}};
    }
    std::vector<ValueField> first = basicFieldsOf(runs[0]);
    if (runs.size() > 1 &&
        std::ranges::all_of(runs, [&](const auto& run) { return basicFieldsOf(run) == first; })) {
        return first; // several names for one representation
    }
    std::vector<ValueField> fields;
    quint64 bytes = 0;
    for (const trace::TypeSignature::Run& run : runs) {
        bytes += quint64(run.count) * run.bytes;
        if (bytes > seek::kMostPayloadBytes) {
            return {{ValueType::Byte}}; // no whole element is read
        }
        const std::vector<ValueField> basic = basicFieldsOf(run);
        const quint64 atOnce = basic.size() == 1 ? run.count : 1;
        for (quint64 done = 0; done < run.count; done += atOnce) {
            for (const ValueField& field : basic) {
                if (fields.empty() || fields.back().type != field.type) {
                    fields.push_back({field.type, 0});
                }
                fields.back().count += field.count * atOnce;
            }
        }
    }
    return fields;
}

QString basicTypeName(ValueType type) {
    return basicTypeNames().value(int(type), u"byte"_s);
}

std::optional<ValueType> basicTypeNamed(const QString& name) {
    QString sizedName = name;
    if (name == u"int") {
        sizedName = u"int32"_s;
    } else if (name == u"long") {
        sizedName = u"int64"_s;
    }
    const qsizetype index = basicTypeNames().indexOf(sizedName);
    return index < 0 ? std::nullopt : std::optional(ValueType(index));
}

QString basicValueText(ValueType type, const char* bytes) {
    switch (type) {
    case ValueType::Char:
    case ValueType::Int8:
        return storedNumberText<qint8>(bytes);
    case ValueType::Int16:
        return storedNumberText<qint16>(bytes);
    case ValueType::Int32:
        return storedNumberText<qint32>(bytes);
    case ValueType::Int64:
        return storedNumberText<qint64>(bytes);
    case ValueType::Uint16:
        return storedNumberText<quint16>(bytes);
    case ValueType::Uint32:
        return storedNumberText<quint32>(bytes);
    case ValueType::Uint64:
        return storedNumberText<quint64>(bytes);
    case ValueType::Float:
        return storedNumberText<float>(bytes);
    case ValueType::Double:
        return storedNumberText<double>(bytes);
    case ValueType::LongDouble:
        return storedNumberText<long double>(bytes);
    default:
        return storedNumberText<quint8>(bytes);
    }
}

qsizetype Payload::elementBytes() const {
    quint64 sum = 0;
    for (const ValueField& field : fields) {
        sum += field.count * trace::sizeOf(field.type);
    }
    return qsizetype(sum);
}

QStringList Payload::element(qsizetype index) const {
    QStringList values;
    const char* at = bytes.constData() + index * elementBytes();
    for (const ValueField& field : fields) {
        for (quint64 i = 0; i < field.count; ++i, at += trace::sizeOf(field.type)) {
            values << basicValueText(field.type, at);
        }
    }
    return values;
}

QString Payload::typeText() const {
    QStringList texts;
    for (const ValueField& field : fields) {
        texts << (field.count > 1 ? u"%1 "_s.arg(field.count) : QString()) + basicTypeName(field.type);
    }
    return fields.size() == 1 && fields[0].count == 1 ? texts.first() : u'{' + texts.join(u", ") + u'}';
}

QStringList Payload::lines(qsizetype mostValues) const {
    QString head = u"%1: %2 x %3"_s.arg(title).arg(size / quint64(elementBytes())).arg(typeText());
    if (quint64(bytes.size()) < size) {
        head += u", of which %1 were read"_s.arg(bytesText(quint64(bytes.size())));
    }
    QStringList shown;
    qsizetype count = 0;
    if (typeText() == u"char") {
        count = 4 * mostValues;
        QString text;
        for (const char c : bytes.left(count)) {
            text += c >= ' ' && c <= '~' && c != '\\' ? QString(QLatin1Char(c))
                                                      : u"\\x%1"_s.arg(uchar(c), 2, 16, QChar(u'0'));
        }
        shown << u'"' + text + u'"';
    } else if (typeText() == u"byte") {
        count = mostValues;
        shown << QString::fromLatin1(bytes.left(count).toHex(' '));
    } else {
        for (qsizetype values = 0; count < elements() && values < mostValues; ++count) {
            constexpr qsizetype kMostOfElement = 1280;
            QStringList parts = element(count);
            if (parts.size() > kMostOfElement) {
                parts = parts.first(kMostOfElement) << u"…"_s;
            }
            values += parts.size();
            shown << (parts.size() == 1 ? parts.first() : u'{' + parts.join(u", ") + u'}');
        }
    }
    QStringList all{head};
    if (!bytes.isEmpty()) {
        all << u"  "_s + shown.join(u' ') + (count < elements() ? u" …"_s : QString());
    }
    if (typeText() == u"byte" && mostValues > 0) {
        const QString objects = pickleText({bytes.constData(), std::size_t(bytes.size())}, mostValues);
        all += objects.isEmpty() ? QStringList() : QStringList{u"  pickled: "_s + objects};
    }
    return all;
}

} // namespace stopline::replay
