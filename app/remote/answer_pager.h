#pragma once

#include <QString>

namespace stopline::app {

/// Selects one page of an answer while its lines arrive. A page ends at a line end, unless one line exceeds
/// it. Each answer needs a pager of its own.
class AnswerPager {
  public:
    /// Some assistants' clients cut a result at 10 KB, and the notes and places need room too.
    static constexpr qsizetype kPageBytes = 6000;

    /// Pages count from 1, and 0 selects all.
    explicit AnswerPager(int wanted) : m_wanted(wanted) {}

    /// Returns the part of these lines that is on the wanted page. Only the result has a last line end.
    [[nodiscard]] QString take(const QString& lines);
    /// Returns true if something was left out, or the page does not exist.
    [[nodiscard]] bool isCut() const { return m_wanted > 1 || (m_wanted == 1 && m_page > 1); }
    [[nodiscard]] bool lacksPage() const { return m_wanted > m_page; }
    /// Returns 0 after the last page.
    [[nodiscard]] int nextPage() const { return m_wanted < m_page ? m_wanted + 1 : 0; }
    /// Returns a text such as "Page 1 of 3; the answer has 412 lines".
    [[nodiscard]] QString totalText() const;

  private:
    int m_wanted;
    int m_page = 1;
    qsizetype m_used = 0; ///< The number of bytes on that page.
    qsizetype m_lines = 0;
};

/// Returns the longest start of UTF-8 text that has whole characters and at most `most` bytes.
[[nodiscard]] QByteArray utf8Prefix(QByteArrayView text, qsizetype most);

} // namespace stopline::app
