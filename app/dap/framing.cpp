#include "app/dap/framing.h"

#include <QJsonDocument>
#include <QRegularExpression>

namespace stopline::app::dap {

using namespace Qt::StringLiterals;

namespace {

constexpr QByteArrayView kLengthField = "Content-Length:";
constexpr QByteArrayView kHeaderEnd = "\r\n\r\n";
constexpr qsizetype kExcerptBytes = 256;

void keepEnds(QByteArray& text) {
    if (text.size() > 2 * kExcerptBytes) {
        text = text.first(kExcerptBytes) + text.last(kExcerptBytes);
    }
}

/// A client waits for the response with its request's number. Clients put that number first or last.
Incoming unreadable(QByteArray body, const QString& problem) {
    static const QRegularExpression kSeq(uR"("seq"\s*:\s*(\d{1,9}))"_s);
    static const QRegularExpression kCommand(uR"re("command"\s*:\s*"([\w/]+)")re"_s);
    keepEnds(body);
    const QString text = QString::fromLatin1(body);
    return {
        {{u"seq"_s, kSeq.match(text).captured(1).toInt()}, {u"command"_s, kCommand.match(text).captured(1)}},
        problem};
}

} // namespace

std::optional<Incoming> MessageReader::next() {
    if (m_state == State::Searching) {
        const qsizetype found = m_buffer.indexOf(kLengthField);
        if (found < 0) {
            m_buffer = m_buffer.right(kLengthField.size());
            return std::nullopt;
        }
        m_buffer.remove(0, found);
        m_state = State::Header;
    }
    if (m_state == State::Header) {
        if (auto problem = readHeader()) {
            return problem;
        }
    }
    if (m_state == State::Body) {
        return readBody();
    }
    return m_state == State::Skipping ? skipBody() : std::nullopt;
}

std::optional<Incoming> MessageReader::readHeader() {
    static const QRegularExpression kLength(uR"(Content-Length: *(\d{1,9}) *\r\n)"_s);
    const QByteArray start = m_buffer.left(kMaxHeaderBytes);
    const qsizetype end = start.indexOf(kHeaderEnd);
    if (end < 0 && start.size() < kMaxHeaderBytes) {
        return std::nullopt;
    }
    const qsizetype size = end < 0 ? 1 : end + kHeaderEnd.size();
    const auto length = kLength.match(QString::fromLatin1(start.first(size)));
    m_buffer.remove(0, size);
    if (!length.hasMatch()) {
        m_state = State::Searching;
        return unreadable({}, u"The message has no valid header. It must start with `Content-Length: BYTES` "
                              u"and an empty line, with CR LF line ends."_s);
    }
    m_remaining = length.captured(1).toInt();
    m_state = m_remaining > kMaxMessageBytes ? State::Skipping : State::Body;
    return std::nullopt;
}

std::optional<Incoming> MessageReader::readBody() {
    if (m_buffer.size() < m_remaining) {
        return std::nullopt;
    }
    const QByteArray body = m_buffer.first(m_remaining);
    m_buffer.remove(0, m_remaining);
    m_state = State::Header;
    QJsonParseError error;
    const QJsonDocument document = QJsonDocument::fromJson(body, &error);
    if (error.error != QJsonParseError::NoError) {
        return unreadable(body, u"The message is not valid JSON: %1."_s.arg(error.errorString()));
    }
    return document.isObject() ? Incoming{document.object(), {}}
                               : unreadable(body, u"The message is not a JSON object."_s);
}

std::optional<Incoming> MessageReader::skipBody() {
    const qsizetype taken = std::min(m_remaining, m_buffer.size());
    m_excerpt += m_buffer.first(taken);
    keepEnds(m_excerpt);
    m_buffer.remove(0, taken);
    m_remaining -= taken;
    if (m_remaining > 0) {
        return std::nullopt;
    }
    m_state = State::Header;
    return unreadable(std::exchange(m_excerpt, {}),
                      u"The message is larger than the limit of %1 MiB."_s.arg(kMaxMessageBytes >> 20));
}

QByteArray framed(const QJsonObject& message) {
    const QByteArray body = QJsonDocument(message).toJson(QJsonDocument::Compact);
    return "Content-Length: " + QByteArray::number(body.size()) + "\r\n\r\n" + body;
}

} // namespace stopline::app::dap
