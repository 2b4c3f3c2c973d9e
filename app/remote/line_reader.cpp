#include "app/remote/line_reader.h"

namespace stopline::app {

using namespace Qt::StringLiterals;

std::vector<Result<QByteArray>> LineReader::take(const QByteArray& bytes) {
    std::vector<Result<QByteArray>> lines;
    for (qsizetype from = 0; from < bytes.size();) {
        const qsizetype newline = bytes.indexOf('\n', from);
        const qsizetype end = newline < 0 ? bytes.size() : newline;
        if (!m_dropping) {
            m_line += bytes.sliced(from, end - from);
        }
        if (m_line.size() > m_mostBytes) {
            lines.emplace_back(
                Error{ErrorCode::BadAnswer, u"the message is longer than %1 bytes"_s.arg(m_mostBytes)});
            m_line.clear();
            m_dropping = true;
        }
        if (newline >= 0 && !std::exchange(m_dropping, false)) {
            lines.emplace_back(std::exchange(m_line, {}));
        }
        from = end + 1;
    }
    return lines;
}

} // namespace stopline::app
