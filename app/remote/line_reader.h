#pragma once

#include "gdbmi/base/tasks/result.h"

#include <QByteArray>

#include <vector>

namespace stopline::app {

/// The limit of a request on a run's socket, and of a message to `stopline mcp`.
inline constexpr qsizetype kMostRequestBytes = 1 << 20;

/// Splits a stream into lines. A line above the limit gives one error at once, and its rest is dropped. The
/// reader of each stream owns one.
class LineReader {
  public:
    explicit LineReader(qsizetype mostBytes) : m_mostBytes(mostBytes) {}
    [[nodiscard]] std::vector<Result<QByteArray>> take(const QByteArray& bytes);

  private:
    qsizetype m_mostBytes;
    QByteArray m_line;
    bool m_dropping = false;
};

} // namespace stopline::app
