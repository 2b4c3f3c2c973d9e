#include "replay/analyses/explain/results/text_lines.h"

#include <utility>

namespace stopline::explain {

TextLines::TextLines(const QString& path) : m_file(path) {
    if (m_file.open(QIODevice::ReadOnly)) {
        while ((m_used < m_buffer.size() || fill()) && m_buffer.at(m_used) == '\0') {
            ++m_used;
        }
    }
}

bool TextLines::fill() {
    constexpr qint64 kBytes = 64 << 10;
    const QByteArray more = m_file.isOpen() ? m_file.read(kBytes) : QByteArray();
    m_buffer.remove(0, std::exchange(m_used, 0)).append(more);
    return !more.isEmpty();
}

std::string_view TextLines::read(qsizetype count) {
    qsizetype length = 0;
    while (count > 0 && (m_used + length < m_buffer.size() || fill())) {
        const qsizetype end = m_buffer.indexOf('\n', m_used + length);
        length = (end >= 0 ? end + 1 : m_buffer.size()) - m_used;
        count -= end >= 0 ? 1 : 0;
    }
    return {m_buffer.constData() + std::exchange(m_used, m_used + length), std::size_t(length)};
}

qsizetype TextLines::skip(qsizetype most) {
    qsizetype count = 0;
    while (count < most && !read(1).empty()) {
        ++count;
    }
    return count;
}

} // namespace stopline::explain
