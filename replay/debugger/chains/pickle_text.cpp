#include "replay/debugger/chains/pickle_text.h"

#include "replay/debugger/chains/payload.h"
#include "replay/debugger/chains/pickle_reader.h"

#include <algorithm>
#include <cstring>
#include <map>
#include <span>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

QString pickledInteger(std::string_view bytes, bool isSigned) {
    if (bytes.size() > sizeof(qint64)) {
        return u"<integer of %1 bytes>"_s.arg(bytes.size());
    }
    qint64 value = isSigned && !bytes.empty() && (bytes.back() & 0x80) != 0 ? -1 : 0;
    bytes.copy(reinterpret_cast<char*>(&value), bytes.size());
    return QString::number(value);
}

QString pickledNumber(trace::ValueType type, const char* bytes) {
    const QString text = basicValueText(type, bytes);
    const bool whole = std::ranges::all_of(text, [](QChar c) { return c.isDigit() || c == u'-'; });
    return whole && type >= trace::ValueType::Float ? text + u".0"_s : text;
}

QString pickledString(std::string_view bytes, bool isText) {
    constexpr std::size_t kMostBytes = 80;
    const QByteArrayView shown(bytes.substr(0, kMostBytes));
    QString text = isText ? u"'"_s : u"b'"_s;
    for (const QChar c : isText ? QString::fromUtf8(shown) : QString::fromLatin1(shown)) {
        if (c < u' ' || (c > u'~' && (!isText || c < u'\xa0'))) {
            text += u"\\x%1"_s.arg(int(c.unicode()), 2, 16, QChar(u'0'));
        } else {
            text += c == u'\\' || c == u'\'' ? u"\\"_s + c : QString(c);
        }
    }
    return text + (bytes.size() > kMostBytes ? u"…'"_s : u"'"_s);
}

class PicklePrinter {
  public:
    PicklePrinter(const Pickles& pickles, qsizetype mostValues)
        : m_objects(pickles.objects), m_left(mostValues) {}

    /// With `pairs`, the items are keys and values.
    QString join(std::span<const std::size_t> items, int depth, bool pairs = false) {
        QString all;
        for (std::size_t i = 0; i < items.size(); ++i) {
            const bool isValue = pairs && i % 2 == 1;
            if (i > 0) {
                all += isValue ? u": "_s : u", "_s;
            }
            if (m_left <= 0 && !isValue) {
                return all + u'…';
            }
            const qsizetype left = m_left;
            all += text(m_objects[items[i]], depth + 1);
            m_left = std::min(m_left, left - 1);
        }
        return all;
    }

  private:
    using Kind = PickledObject::Kind;

    /// An empty word if there is no such item.
    [[nodiscard]] const PickledObject& item(const PickledObject& whole, std::size_t index) const {
        static const PickledObject missing;
        return index < whole.items.size() ? m_objects[whole.items[index]] : missing;
    }

    QString text(const PickledObject& object, int depth) {
        constexpr int kMostDepth = 10;
        if (depth > kMostDepth) {
            return u"…"_s;
        }
        switch (object.kind) {
        case Kind::Word:
            return QString::fromLatin1(object.data.data(), qsizetype(object.data.size()));
        case Kind::Unsigned:
        case Kind::Signed:
            return pickledInteger(object.data, object.kind == Kind::Signed);
        case Kind::Real:
            return pickledNumber(trace::ValueType::Double,
                                 std::string(object.data.rbegin(), object.data.rend()).data());
        case Kind::Text:
        case Kind::Bytes:
            return pickledString(object.data, object.kind == Kind::Text);
        case Kind::List:
            return u'[' + join(object.items, depth) + u']';
        case Kind::Tuple:
            return u'(' + join(object.items, depth) + (object.items.size() == 1 ? u",)"_s : u")"_s);
        case Kind::Set:
            return object.items.empty() ? u"set()"_s : u'{' + join(object.items, depth) + u'}';
        case Kind::Dictionary:
            return u'{' + join(object.items, depth, true) + u'}';
        case Kind::Global:
            return nameOf(item(object, 0)) + u'.' + nameOf(item(object, 1));
        case Kind::Instance:
            break;
        }
        const QString array = numpyText(object, depth);
        return array.isEmpty() ? instanceText(object, depth) : array;
    }

    static QString nameOf(const PickledObject& name) {
        return pickledString(name.data, true).mid(1).chopped(1);
    }

    QString instanceText(const PickledObject& object, int depth) {
        QString call = text(item(object, 0), depth + 1);
        call += u'(' + join(item(object, 1).items, depth) + u')';
        const auto rest = std::span(object.items).subspan(2);
        return rest.empty() ? call : u'<' + call + u' ' + join(rest, depth) + u'>';
    }

    /// Empty unless the object is a NumPy scalar or array of plain numbers.
    QString numpyText(const PickledObject& object, int depth) {
        const PickledObject& callable = item(object, 0);
        const PickledObject& arguments = item(object, 1);
        const PickledObject& state = item(object, 2);
        const std::string_view name =
            item(callable, 0).data.starts_with("numpy.") ? item(callable, 1).data : "";
        if (name == "scalar") {
            return elements(item(arguments, 0), item(arguments, 1).data, 1);
        }
        const bool inState = name == "_reconstruct";
        if (!inState && name != "_frombuffer") {
            return {};
        }
        const PickledObject& type = inState ? item(state, 2) : item(arguments, 1);
        const std::string_view order = item(inState ? state : arguments, 3).data;
        const QString values = elements(type, (inState ? item(state, 4) : item(arguments, 0)).data, m_left);
        if (values.isEmpty()) {
            return {};
        }
        const qsizetype left = std::exchange(m_left, qsizetype(8));
        const QString shape = text(inState ? item(state, 1) : item(arguments, 2), depth + 1);
        m_left = left - values.count(u',');
        QString layout;
        if (order == "F" || order == "True") {
            layout = u", order='F'"_s;
        } else if (order != "C" && order != "False") {
            layout = u", in the order of its memory"_s;
        }
        return u"array([%1], shape=%2, dtype=%3%4)"_s.arg(values, shape, nameOf(item(item(type, 1), 0)),
                                                          layout);
    }

    [[nodiscard]] QString elements(const PickledObject& dtype, std::string_view bytes, qsizetype most) const {
        using enum trace::ValueType;
        static const std::map<std::string_view, trace::ValueType> types{
            {"i1", Int8},   {"i2", Int16},  {"i4", Int32}, {"i8", Int64},  {"u1", Uint8}, {"u2", Uint16},
            {"u4", Uint32}, {"u8", Uint64}, {"f4", Float}, {"f8", Double}, {"b1", Uint8}};
        const auto type = types.find(item(item(dtype, 1), 0).data);
        if (type == types.end() || item(item(dtype, 2), 1).data == ">") {
            return {};
        }
        QStringList values;
        const std::size_t size = trace::sizeOf(type->second);
        for (; bytes.size() >= size && values.size() < most; bytes.remove_prefix(size)) {
            values << pickledNumber(type->second, &bytes.front());
        }
        return (bytes.size() >= size ? values << u"…"_s : values).join(u", ");
    }

    const std::vector<PickledObject>& m_objects;
    qsizetype m_left; ///< values that may still be shown
};

} // namespace

QString pickleText(std::string_view bytes, qsizetype mostValues) {
    const std::optional<Pickles> pickles = readPickles(bytes);
    return pickles ? PicklePrinter(*pickles, mostValues).join(pickles->roots, 0) : QString();
}

} // namespace stopline::replay
