#include "replay/analyses/explain/results/text_file_comparison.h"

#include "gdbmi/source/number_scanner.h"
#include "replay/analyses/explain/results/output_files.h"
#include "replay/analyses/explain/results/text_layout.h"
#include "replay/analyses/explain/results/text_lines.h"

#include <QFileInfo>

#include <algorithm>
#include <cmath>
#include <deque>

namespace stopline::explain {

using namespace Qt::StringLiterals;
using source::NumberField;
using source::NumberScanner;

namespace {

enum class Likeness : std::uint8_t { Agree, OtherNumbers, OtherWords };

bool haveEqualWords(std::string_view one, std::string_view other) {
    const auto trimmed = [](std::string_view text) { return text.substr(0, text.find_last_not_of(' ') + 1); };
    return trimmed(one) == trimmed(other);
}

bool fieldsAgree(const NumberField& good, const NumberField& bad, const FileRules& rules) {
    if (good.text == bad.text || good.kind != NumberField::Kind::Real || bad.kind != good.kind) {
        return good.text == bad.text;
    }
    const double right = good.value();
    const double own = bad.value();
    return !std::isnan(right - own) && (!rules.tolerance.isExceeded(right, own) ||
                                        (!rules.hasSameLayout() && std::abs(right - own) <= bad.rounding()));
}

/// A quick pass over two pieces in step. Most pieces of a large file need no more.
Likeness likenessOf(std::string_view good, std::string_view bad, const FileRules& rules) {
    Likeness likeness = Likeness::Agree;
    if (good == bad) {
        return likeness;
    }
    NumberScanner goodFields(good);
    NumberScanner badFields(bad);
    for (std::size_t i = 0, j = 0;;) {
        const auto right = goodFields.next();
        const auto own = badFields.next();
        if (!right || !own) {
            return good.substr(i) == bad.substr(j) ? likeness : Likeness::OtherWords;
        }
        if (!haveEqualWords(good.substr(i, right->begin - i), bad.substr(j, own->begin - j))) {
            return Likeness::OtherWords;
        }
        if (!fieldsAgree(*right, *own, rules)) {
            likeness = Likeness::OtherNumbers;
        }
        i = right->end();
        j = own->end();
    }
}

QByteArray bytesOfLines(std::string_view lines) {
    return {lines.data(), qsizetype(lines.size())};
}

class TextComparison {
  public:
    TextComparison(const QString& path, const GoodFile& good, const FileRules& rules)
        : m_good(good), m_rules(rules), m_text(rules.text), m_bad(path), m_lines(TextLines(path).skip()),
          m_bytes(QFileInfo(path).size()), m_layout(path, good.versions.front().parts.first(), rules) {
        for (const GoodFile::Version& one : good.versions) {
            m_versions.emplace_back(one.parts.first());
            m_goodLines.push_back(TextLines(one.parts.first()).skip());
            m_bytes = std::max(m_bytes, QFileInfo(one.parts.first()).size());
        }
        m_text.isExcused = [this](const OutputDifference& one) {
            return (m_rules.text.isExcused && m_rules.text.isExcused(one)) ||
                   (!m_rules.hasSameLayout() && m_layout.isRounding(one));
        };
    }

    OutputComparison run() {
        using data_files::Extent;
        const qsizetype surplus = m_lines - m_goodLines.front();
        if ((m_good.extent == Extent::Created || m_good.extent == Extent::Updated) && surplus > 0) {
            return {.gap = u"it has more lines, which can depend on the layout or on its earlier contents"_s};
        }
        qsizetype at = m_bad.skip(m_good.extent == Extent::Appended ? surplus : 0);
        const bool isInStep = std::ranges::count(m_goodLines, m_lines - at) == std::ssize(m_goodLines);
        while (at < mostLines() &&
               !(hasClearDifference() && (m_rules.hasSameLayout() || m_found.unexplained > 1))) {
            if (m_rules.deadline.hasExpired()) {
                return {.gap = kNoTimeForFile};
            }
            at += comparePiece(at, isInStep);
        }
        if (m_bad.hasFailed() || m_versions.front().hasFailed()) {
            return {.gap = u"it or the good file cannot be read"_s};
        }
        std::ranges::stable_sort(m_found.differences, {}, [](const OutputDifference& one) {
            return std::pair(one.kind, one.isFaint());
        });
        if (!m_rules.hasSameLayout() && std::ranges::any_of(m_found.differences, &OutputDifference::isReal)) {
            m_layout.dropEffects(m_found);
        }
        return m_found;
    }

  private:
    [[nodiscard]] qsizetype mostLines() const { return std::max(m_lines, m_goodLines.front()); }
    [[nodiscard]] qsizetype linesIn(qint64 bytes) const { return 1 + mostLines() / (1 + m_bytes / bytes); }
    [[nodiscard]] bool hasClearDifference() const {
        return std::ranges::any_of(
            m_found.differences, [](const OutputDifference& one) { return one.isReal() && !one.isFaint(); });
    }

    /// Returns its number of lines. Lines that have moved are paired only within a piece.
    qsizetype comparePiece(qsizetype at, bool isInStep) {
        constexpr qint64 kSmallBytes = 256 << 10;
        constexpr qint64 kLargeBytes = 16 << 20;
        const qsizetype first = linesIn(isInStep ? kSmallBytes : kLargeBytes);
        const std::string_view right = m_versions.front().read(first);
        const std::string_view own = m_bad.read(first);
        const Likeness likeness = likenessOf(right, own, m_rules);
        if (likeness == Likeness::Agree) {
            std::for_each(m_versions.begin() + 1, m_versions.end(),
                          [first](TextLines& one) { one.skip(first); });
            m_found.agreeing += first;
            return first;
        }
        QByteArray good = bytesOfLines(right);
        QByteArray bad = bytesOfLines(own);
        qsizetype count = first;
        // The piece grows until the files are in step again.
        for (Likeness last = likeness; last == Likeness::OtherWords && count < linesIn(kLargeBytes);
             count += first) {
            const std::string_view moreGood = m_versions.front().read(first);
            const std::string_view moreBad = m_bad.read(first);
            last = likenessOf(moreGood, moreBad, m_rules);
            good += bytesOfLines(moreGood);
            bad += bytesOfLines(moreBad);
        }
        GoodOutput piece(good);
        for (std::size_t i = 1; i < m_versions.size(); ++i) {
            piece.addVariant(bytesOfLines(m_versions[i].read(count)), m_good.versions[i].isComplete);
        }
        add(piece.compare(bad, m_text), at);
        return count;
    }

    void add(const OutputComparison& piece, qsizetype firstLine) {
        constexpr qsizetype kMostKept = 1000;
        m_found.unexplained += piece.unexplained;
        m_found.agreeing += piece.agreeing;
        m_found.varying += piece.varying;
        m_found.firstVarying = m_found.firstVarying.isEmpty() ? piece.firstVarying : m_found.firstVarying;
        m_found.doubt = m_found.doubt.isEmpty() ? piece.doubt : m_found.doubt;
        for (OutputDifference one : piece.differences) {
            one.position += firstLine;
            if (one.kind == OutputDifference::Kind::Bytes) {
                m_found.gap = u"it mixes text and binary data, and differs"_s;
            } else if (m_found.differences.size() < kMostKept || (one.isReal() && !one.isFaint())) {
                m_found.differences << one;
            }
        }
    }

    const GoodFile& m_good;
    const FileRules& m_rules;
    OutputRules m_text;
    TextLines m_bad;
    qsizetype m_lines;
    qint64 m_bytes; ///< of the largest file
    TextLayout m_layout;
    std::deque<TextLines> m_versions;
    std::vector<qsizetype> m_goodLines; ///< of each version
    OutputComparison m_found;
};

} // namespace

OutputComparison compareTextFile(const QString& path, const GoodFile& good, const FileRules& rules) {
    return TextComparison(path, good, rules).run();
}

} // namespace stopline::explain
