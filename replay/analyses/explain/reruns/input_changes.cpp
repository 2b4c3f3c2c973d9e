#include "replay/analyses/explain/reruns/input_changes.h"

#include "gdbmi/source/input_text.h"

#include <QFileInfo>

#include <ranges>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

struct SignificantLine {
    std::string_view whole;
    int number;
    std::string content;
    std::string key;
};

std::vector<SignificantLine> significantLines(std::string_view text) {
    std::vector<SignificantLine> lines;
    int number = 0;
    for (const std::string_view line : source::inputLines(text)) {
        ++number;
        const std::string tidy = source::tidyLine(line);
        lines.push_back({line, number, std::string(line.substr(0, line.find_last_not_of("\r\n") + 1)),
                         tidy.substr(0, tidy.find_first_of(" =:"))});
    }
    return lines;
}

/// Pairs equal lines, and then those with equal keys. Long tables are paired in their order.
class LineAlignment {
  public:
    using Lines = std::span<const SignificantLine>;

    LineAlignment(Lines bad, Lines good) : m_bad(bad), m_good(good) {
        constexpr std::size_t kMostCells = 4'000'000;
        if (bad.size() * good.size() > kMostCells) {
            return;
        }
        m_scores.assign(bad.size() + 1, std::vector<int>(good.size() + 1));
        for (std::size_t i = bad.size(); i-- > 0;) {
            for (std::size_t j = good.size(); j-- > 0;) {
                m_scores[i][j] = std::max({pairedScore(i, j), m_scores[i + 1][j], m_scores[i][j + 1]});
            }
        }
    }

    /// Whether the next row takes the bad line `i`, and whether it takes the good line `j`.
    [[nodiscard]] std::pair<bool, bool> rowAt(std::size_t i, std::size_t j) const {
        if (i == m_bad.size() || j == m_good.size() || m_scores.empty() ||
            m_scores[i][j] == pairedScore(i, j)) {
            return {i < m_bad.size(), j < m_good.size()};
        }
        const bool takesBad = m_scores[i][j] == m_scores[i + 1][j];
        return {takesBad, !takesBad};
    }

  private:
    [[nodiscard]] int pairedScore(std::size_t i, std::size_t j) const {
        int likeness = 1;
        if (m_bad[i].content == m_good[j].content) {
            likeness = 30;
        } else if (m_bad[i].key == m_good[j].key) {
            likeness = 20;
        }
        return m_scores[i + 1][j + 1] + likeness;
    }

    Lines m_bad;
    Lines m_good;
    std::vector<std::vector<int>> m_scores;
};

} // namespace

InputChanges::InputChanges(std::vector<InputFile> bad, std::vector<InputFile> good)
    : m_files(std::move(bad)) {
    // Files are paired by the first of these traits that only they share.
    using Trait = QString (*)(const InputFile&);
    constexpr std::array<Trait, 4> kTraits{
        [](const InputFile& one) { return one.name; },
        [](const InputFile& one) { return QFileInfo(one.name).fileName(); },
        [](const InputFile& one) { return QFileInfo(one.name).suffix(); },
        [](const InputFile& one) { return QString::number(int(one.isText())); }};
    std::vector<std::size_t> open;
    std::ranges::copy(std::views::iota(std::size_t{0}, m_files.size()), std::back_inserter(open));
    for (const Trait trait : kTraits) {
        const auto traitAt = [&](std::size_t index) { return trait(m_files[index]); };
        for (const std::size_t index : std::vector(open)) {
            if (const QString own = traitAt(index);
                std::ranges::count(good, own, trait) == 1 && std::ranges::count(open, own, traitAt) == 1) {
                const auto partner = std::ranges::find(good, own, trait);
                compare(index, *partner);
                good.erase(partner);
                std::erase(open, index);
            }
        }
    }
    for (const std::size_t index : open) {
        m_gaps << u"Only this run reads %1."_s.arg(m_files[index].name);
    }
    for (const InputFile& file : good) {
        m_gaps << u"Only the good run reads %1."_s.arg(file.name);
    }
}

void InputChanges::compare(std::size_t file, const InputFile& good) {
    const InputFile& bad = m_files[file];
    if (!bad.isKnown || !good.isKnown) {
        if (bad.path != good.path || bad.hasChanged || good.hasChanged) {
            m_gaps << u"%1 was not compared: it is too large, or has changed since."_s.arg(bad.name);
        }
    } else if (bad.bytes != good.bytes && bad.isText() && good.isText()) {
        compareLines(file, good.bytes);
    } else if (bad.bytes != good.bytes) {
        const auto first = std::size_t(std::ranges::mismatch(bad.bytes, good.bytes).in1 - bad.bytes.begin());
        m_changes.push_back({file, 0, first, bad.bytes.substr(first), good.bytes.substr(first)});
    }
}

void InputChanges::compareLines(std::size_t file, const std::string& good) {
    const std::string& bad = m_files[file].bytes;
    const std::vector<SignificantLine> ours = significantLines(bad);
    const std::vector<SignificantLine> theirs = significantLines(good);
    const LineAlignment alignment(ours, theirs);
    std::size_t end = 0; // of the last bad line
    for (std::size_t i = 0, j = 0; i < ours.size() || j < theirs.size();) {
        const auto [takesBad, takesGood] = alignment.rowAt(i, j);
        const std::size_t offset = takesBad ? std::size_t(ours[i].whole.data() - bad.data()) : end;
        if (!takesBad || !takesGood || ours[i].content != theirs[j].content) {
            int line = 1;
            if (takesBad) {
                line = ours[i].number;
            } else if (i > 0) {
                line = ours[i - 1].number;
            }
            m_changes.push_back({file, line, offset, std::string(takesBad ? ours[i].whole : ""),
                                 std::string(takesGood ? theirs[j].whole : "")});
        }
        end = takesBad ? offset + ours[i++].whole.size() : end;
        j += takesGood ? 1 : 0;
    }
}

QString InputChanges::remarkOn(const Change& change) {
    constexpr qsizetype kWidth = 100;
    if (change.line != 0 && source::tidyLine(change.bad) == source::tidyLine(change.good)) {
        return u"has other indentation or spacing than in the good run"_s;
    }
    if (change.line == 0) {
        return u"differs from byte %1 on"_s.arg(change.offset);
    }
    if (change.good.empty()) {
        return u"not in the good run"_s;
    }
    return (change.bad.empty() ? u"lacks the good run's line: "_s : u"good run: "_s) +
           explain::elided(QString::fromStdString(source::tidyLine(change.good)), kWidth);
}

QString InputChanges::text(std::size_t index) const {
    const Change& change = m_changes.at(index);
    const InputFile& file = m_files[change.file];
    return change.line == 0 || change.bad.empty()
               ? u"%1 %2"_s.arg(file.name, remarkOn(change))
               : u"%1 (%2)"_s.arg(file.lineText(change.line), remarkOn(change));
}

explain::Step InputChanges::step(std::size_t index) const {
    const Change& change = m_changes.at(index);
    return m_files[change.file].stepAt(change.bad.empty() ? 0 : change.line, remarkOn(change));
}

std::map<QString, std::string> InputChanges::restoring(const Selection& selection) const {
    std::map<QString, std::string> contents;
    std::map<std::size_t, std::size_t> copied; // by file
    for (const std::size_t index : selection) {
        const Change& change = m_changes.at(index);
        std::string& bytes = contents[m_files[change.file].path];
        const auto endLine = [&] {
            bytes += change.line == 0 || bytes.empty() || bytes.ends_with('\n') ? "" : "\n";
        };
        const std::size_t from = std::exchange(copied[change.file], change.offset + change.bad.size());
        bytes.append(m_files[change.file].bytes, from, change.offset - from);
        endLine();
        bytes += change.good;
        endLine();
    }
    for (const auto& [file, from] : copied) {
        contents[m_files[file].path].append(m_files[file].bytes, from);
    }
    return contents;
}

} // namespace stopline::replay
