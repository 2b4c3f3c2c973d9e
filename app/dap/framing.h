// The wire format of the Debug Adapter Protocol: a Content-Length header, and a JSON object.
#pragma once

#include <QJsonObject>

#include <optional>

namespace stopline::app::dap {

inline constexpr qsizetype kMaxHeaderBytes = 1024;
inline constexpr qsizetype kMaxMessageBytes = qsizetype(4) << 20;

struct Incoming {
    /// After a problem, it has only the `seq` and `command` that could be guessed.
    QJsonObject message;
    QString problem;

    friend bool operator==(const Incoming&, const Incoming&) = default;
};

/// Splits a byte stream into messages. After a bad header, it resumes at the next Content-Length. The results
/// do not depend on how the stream is divided, and an oversized message is skipped without being stored.
/// Client owns it.
class MessageReader {
  public:
    void append(const QByteArray& bytes) { m_buffer += bytes; }
    /// Returns nothing until more bytes are appended.
    [[nodiscard]] std::optional<Incoming> next();
    [[nodiscard]] qsizetype buffered() const { return m_buffer.size() + m_excerpt.size(); }

  private:
    enum class State { Header, Searching, Body, Skipping };

    std::optional<Incoming> readHeader();
    std::optional<Incoming> readBody();
    std::optional<Incoming> skipBody();

    State m_state = State::Header;
    QByteArray m_buffer;
    qsizetype m_remaining = 0; ///< The number of bytes that remain of the body.
    QByteArray m_excerpt;      ///< Both ends of a skipped body.
};

[[nodiscard]] QByteArray framed(const QJsonObject& message);

} // namespace stopline::app::dap
