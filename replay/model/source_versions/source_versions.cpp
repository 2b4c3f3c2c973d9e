#include "replay/model/source_versions/source_versions.h"

#include <QRegularExpression>
#include <QSet>

#include <algorithm>
#include <filesystem>
#include <set>

namespace stopline::parting {

using State = Statement::State;

namespace {

std::ptrdiff_t commonEnd(const auto& one, const auto& other) {
    return std::mismatch(one.rbegin(), one.rend(), other.rbegin(), other.rend()).first - one.rbegin();
}

/// From 0 to 1.
double likeness(const QString& one, const QString& other) {
    const auto start = std::ranges::mismatch(one, other).in1 - one.begin();
    const qsizetype shorter = std::min(one.size(), other.size());
    return double(std::min<qsizetype>(start + commonEnd(one, other), shorter)) /
           double(std::max({one.size(), other.size(), qsizetype{1}}));
}

QStringList wordsOf(const QString& text) {
    static const QRegularExpression kWord(QStringLiteral(R"([A-Za-z_]\w*\(?|\S)"));
    QStringList words;
    for (const QRegularExpressionMatch& match : kWord.globalMatch(text)) {
        words << match.captured();
    }
    return words;
}

/// The pairs of words in which two statements differ; empty if they differ in more than names of variables.
std::set<std::pair<QString, QString>> replacedNames(const QStringList& bad, const QStringList& good) {
    const auto isName = [](const QString& word) {
        return (word[0].isLetter() || word[0] == u'_') && !word.endsWith(u'(');
    };
    std::set<std::pair<QString, QString>> pairs;
    for (qsizetype i = 0; i < bad.size() && bad.size() == good.size(); ++i) {
        if (bad[i] != good[i] && !(isName(bad[i]) && isName(good[i]))) {
            return {};
        }
        if (bad[i] != good[i]) {
            pairs.emplace(bad[i], good[i]);
        }
    }
    return pairs;
}

} // namespace

SourceVersions::SourceVersions(const Both<std::vector<std::string>>& files, Reader reader)
    : m_reader(std::move(reader)) {
    std::multimap<std::filesystem::path, std::string> good;
    for (const std::string& file : files.good) {
        good.emplace(std::filesystem::path(file).filename(), file);
    }
    Both<std::vector<std::string>> leftovers;
    for (const std::string& file : files.bad) {
        const auto [first, last] = good.equal_range(std::filesystem::path(file).filename());
        const auto best = std::ranges::max_element(
            first, last, {}, [&file](const auto& one) { return commonEnd(file, one.second); });
        if (best == last) {
            leftovers.bad.push_back(file);
        } else {
            addFile(file, best->second);
            good.erase(best);
        }
    }
    std::ranges::transform(good, std::back_inserter(leftovers.good),
                           [](const auto& one) { return one.second; });
    pairLeftovers(std::move(leftovers));
}

/// A file that has been renamed still has most of its lines.
void SourceVersions::pairLeftovers(Both<std::vector<std::string>> files) {
    constexpr std::size_t kMostPairs = 400;
    if (files.bad.size() == 1 && files.good.size() == 1) {
        addFile(files.bad.front(), files.good.front());
        return;
    }
    const auto linesOf = [this](Run run, const std::string& file) {
        const QStringList lines = m_reader(run, file).value_or(QString()).split(u'\n', Qt::SkipEmptyParts);
        return QSet<QString>(lines.begin(), lines.end());
    };
    files.bad.resize(files.bad.size() * files.good.size() <= kMostPairs ? files.bad.size() : 0);
    for (const std::string& file : files.bad) {
        const QSet<QString> own = linesOf(Run::Bad, file);
        const auto similar = std::ranges::find_if(files.good, [&](const std::string& other) {
            return 2 * (own & linesOf(Run::Good, other)).size() > own.size();
        });
        if (similar != files.good.end()) {
            addFile(file, *similar);
            files.good.erase(similar);
        }
    }
}

void SourceVersions::addFile(const std::string& bad, const std::string& good) {
    m_numbers.bad[bad] = m_numbers.good[good] = m_files.size();
    m_files.push_back({{bad, good}});
}

void SourceVersions::read(File& file) {
    if (std::exchange(file.isRead, true)) {
        return;
    }
    for (const Run run : kRuns) {
        if (const auto text = m_reader(run, file.path[run])) {
            file.text[run].emplace(QString::fromStdString(file.path[run]), *text);
            file.counterparts[run].resize(file.text[run]->statements().size());
        }
    }
    if (!file.text.bad || !file.text.good) {
        return;
    }
    const auto equal = equalStatements(*file.text.bad, *file.text.good);
    Both<std::size_t> from;
    for (std::size_t bad = 0; bad < equal.size(); ++bad) {
        if (const auto good = equal[bad]) {
            pairEdited(file, from, {bad, *good});
            file.counterparts.bad[bad] = {State::Same, *good};
            file.counterparts.good[*good] = {State::Same, bad};
            from = {bad + 1, *good + 1};
        }
    }
    pairEdited(file, from, {file.counterparts.bad.size(), file.counterparts.good.size()});
    forgiveRenames(file);
}

/// A new name that replaces an old one in several statements, such as a declaration and a use, changes
/// nothing.
void SourceVersions::forgiveRenames(File& file) {
    const auto& good = file.text.good.value().statements();
    QSet<QString> oldWords{QStringLiteral("float"), QStringLiteral("int"), QStringLiteral("short"),
                           QStringLiteral("unsigned"), QStringLiteral("char")};
    for (const SourceText::Statement& one : good) {
        for (const QString& word : wordsOf(one.text)) {
            oldWords << word;
        }
    }
    std::map<std::size_t, std::set<std::pair<QString, QString>>> edits;
    std::multiset<std::pair<QString, QString>> uses;
    for (std::size_t i = 0; i < file.counterparts.bad.size(); ++i) {
        if (const Counterpart& other = file.counterparts.bad[i]; other.state == State::Edited) {
            edits[i] = replacedNames(wordsOf(file.text.bad.value().statements()[i].text),
                                     wordsOf(good[other.index].text));
            uses.insert(edits[i].begin(), edits[i].end());
        }
    }
    for (const auto& [i, pairs] : edits) {
        if (!pairs.empty() && std::ranges::all_of(pairs, [&](const auto& one) {
                return uses.count(one) > 1 && !oldWords.contains(one.first);
            })) {
            file.counterparts.bad[i].state = file.counterparts.good[file.counterparts.bad[i].index].state =
                State::Same;
        }
    }
}

void SourceVersions::pairEdited(File& file, Both<std::size_t> from, Both<std::size_t> to) {
    constexpr double kLeastLikeness = 0.5;
    constexpr std::size_t kLookAhead = 50;
    const bool inStep = to.bad - from.bad == to.good - from.good;
    for (; from.bad < to.bad && from.good < to.good; ++from.bad) {
        std::pair<double, std::size_t> best(inStep ? 1 : 0, from.good);
        for (std::size_t good = from.good; good < std::min(to.good, from.good + kLookAhead) && !inStep;
             ++good) {
            const double like = likeness(file.text.bad.value().statements()[from.bad].code,
                                         file.text.good.value().statements()[good].code);
            best = like > best.first ? std::pair(like, good) : best;
        }
        if (best.first >= kLeastLikeness) {
            file.counterparts.bad[from.bad] = {State::Edited, best.second};
            file.counterparts.good[best.second] = {State::Edited, from.bad};
            from.good = best.second + 1;
        }
    }
}

Statement SourceVersions::describe(const File& file, Run run, std::size_t index) {
    const Run other = otherThan(run);
    Statement found{run};
    const auto fill = [&](Run which, std::size_t number) {
        const SourceText& text = file.text[which].value();
        const SourceText::Statement& one = text.statements()[number];
        found.lines[which] = {file.path[which], one.first, one.last};
        found.text[which] = one.text;
    };
    fill(run, index);
    if (!file.text[other]) {
        found.lines[other] = {file.path[other], found.own().first, found.own().last};
        return found;
    }
    found.state = file.counterparts[run][index].state;
    if (found.state != State::Alone) {
        fill(other, file.counterparts[run][index].index);
    }
    return found;
}

Statement SourceVersions::at(Run run, const std::string& file, int line) {
    Statement unknown{run, State::Unknown, {{file, line, line}, {file, line, line}}};
    const auto number = m_numbers[run].find(file);
    if (number == m_numbers[run].end()) {
        return unknown;
    }
    File& known = m_files[number->second];
    read(known);
    unknown.lines[otherThan(run)].file = known.path[otherThan(run)];
    const auto index = known.text[run] ? known.text[run]->statementAt(line) : std::nullopt;
    return index ? describe(known, run, *index) : unknown;
}

bool SourceVersions::correspond(const seek::SourceFrame& bad, const seek::SourceFrame& good) {
    return at(Run::Bad, bad.file, bad.line).other().holds(good.file, good.line) ||
           at(Run::Good, good.file, good.line).other().holds(bad.file, bad.line);
}

bool SourceVersions::correspond(const seek::SourceStack& bad, const seek::SourceStack& good) {
    return std::ranges::equal(bad, good,
                              [this](const auto& one, const auto& other) { return correspond(one, other); });
}

std::vector<Statement> SourceVersions::changes() {
    std::vector<Statement> changed;
    for (File& file : m_files) {
        if (!file.isRead && m_reader(Run::Bad, file.path.bad) == m_reader(Run::Good, file.path.good)) {
            continue;
        }
        read(file);
        for (const Run run : kRuns) {
            for (std::size_t i = 0; i < file.counterparts[run].size() && file.text[otherThan(run)]; ++i) {
                if (const State state = file.counterparts[run][i].state;
                    state == State::Alone || (state == State::Edited && run == Run::Bad)) {
                    changed.push_back(describe(file, run, i));
                }
            }
        }
    }
    return changed;
}

} // namespace stopline::parting
