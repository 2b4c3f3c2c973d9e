#include "replay/reverse/payload.h"

#include "replay/describe/words.h"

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

} // namespace

QString basicTypeName(ValueType type) {
    return basicTypeNames().value(int(type), u"byte"_s);
}

std::optional<ValueType> basicTypeNamed(const QString& name) {
    const qsizetype index = basicTypeNames().indexOf(name == u"int"    ? u"int32"_s
                                                     : name == u"long" ? u"int64"_s
                                                                       : name);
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

QStringList Payload::element(qsizetype index) const {
    QStringList values;
    const char* at = bytes.constData() + index * signature.bytes();
    for (unsigned field = 0; field < signature.fields(); ++field) {
        for (unsigned i = 0; i < signature.count(field); ++i, at += trace::sizeOf(signature.type(field))) {
            values << basicValueText(signature.type(field), at);
        }
    }
    return values;
}

QString Payload::typeText() const {
    QStringList fields;
    for (unsigned field = 0; field < signature.fields(); ++field) {
        fields << (signature.count(field) > 1 ? u"%1 "_s.arg(signature.count(field)) : QString()) +
                      basicTypeName(signature.type(field));
    }
    return fields.size() == 1 && signature.count(0) == 1 ? fields.first() : u'{' + fields.join(u", ") + u'}';
}

QStringList Payload::lines(qsizetype mostValues) const {
    QString head = u"%1: %2 x %3"_s.arg(title).arg(size / signature.bytes()).arg(typeText());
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
            const QStringList parts = element(count);
            values += parts.size();
            shown << (parts.size() == 1 ? parts.first() : u'{' + parts.join(u", ") + u'}');
        }
    }
    return bytes.isEmpty()
               ? QStringList{head}
               : QStringList{head, u"  "_s + shown.join(u' ') + (count < elements() ? u" …"_s : QString())};
}

} // namespace stopline::replay
