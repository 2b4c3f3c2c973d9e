#pragma once

#include "gdbmi/gdb/gdb_session.h"

#include <QHash>

namespace stopline::mi {

/// Plays gdb's part of a transcript. A request must be the one recorded (its token may differ: answers get
/// the token of the request). A different one closes the transport with a text that names both.
class TranscriptPlayer : public MiTransport {
  public:
    explicit TranscriptPlayer(QObject* parent = nullptr);
    void loadText(const QByteArray& text);
    /// Sends everything recorded before the first request. Call it once the session is connected.
    void start();
    void send(const QByteArray& bytes) override;
    [[nodiscard]] bool finished() const { return m_next == m_lines.size(); }

  private:
    struct Line {
        bool sent = false;
        QByteArray text;
    };
    void expect(const QByteArray& request);
    void playReceived();

    QVector<Line> m_lines;
    qsizetype m_next = 0;
    QHash<QByteArray, QByteArray> m_tokens; ///< recorded to actual
    QByteArray m_partial;
    bool m_closed = false;
};

} // namespace stopline::mi
