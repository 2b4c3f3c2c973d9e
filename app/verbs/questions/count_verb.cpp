#include "app/dispatch/argument_errors.h"
#include "app/verbs/json_values.h"
#include "app/verbs/questions/question.h"
#include "app/verbs/questions/run_counts.h"
#include "app/verbs/state/source_library.h"
#include "app/verbs/verbs.h"
#include "replay/analyses/session/api/comparison_api.h"
#include "replay/debugger/session/inspect/stack_tree.h"

#include <climits>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

using RankCounts = std::map<RankId, std::vector<seek::FileCounts>>;

/// The counts of all ranks, with one column for each group of ranks that agree.
class CountTable {
  public:
    CountTable(const RankCounts& counts, bool onlyDiffering) : m_onlyDiffering(onlyDiffering) {
        for (const auto& [rank, files] : counts) {
            for (const seek::FileCounts& file : files) {
                for (const seek::LineCount& one : file.lines) {
                    Line& line = m_lines[{QString::fromStdString(file.file), one.line}];
                    line.counts[rank] = one.count;
                    line.isBlurred = line.isBlurred || one.isBlurred;
                }
            }
        }
        std::erase_if(m_lines, [&](const auto& one) {
            return onlyDiffering && one.second.counts.size() == counts.size();
        });
        std::map<std::vector<std::uint64_t>, std::size_t> columns;
        for (const auto& one : counts) {
            std::vector<std::uint64_t> own;
            own.reserve(m_lines.size());
            for (auto& [place, line] : m_lines) {
                own.push_back(line.counts[one.first]);
            }
            const std::size_t column = columns.try_emplace(own, columns.size()).first->second;
            m_groups.resize(columns.size());
            m_groups[column] << one.first;
        }
    }

    void report(Context& c, Question& question, std::size_t mostLines) const {
        QJsonArray groups;
        for (const QVector<RankId>& group : m_groups) {
            groups << toJson(group);
        }
        c.reply.set(u"groups", groups);
        QJsonArray& list = c.reply.list(u"lines");
        QVector<SourceLibrary::Line> source;
        Place before;
        const qsizetype width = columnWidth();
        for (const auto& [place, line] : m_lines) {
            if (std::size_t(list.size()) == mostLines) {
                question.note(
                    u"%1 more lines have counts; add `all` to list them"_s.arg(m_lines.size() - mostLines));
                break;
            }
            if (place.first != before.first) {
                source = c.dispatcher.state<SourceLibrary>().excerpt({place.first, 1, {}, {}}, INT_MAX / 2);
                c.print(joined(headings(), width) + u"  "_s + place.first.section(u'/', -1));
                before = place;
            }
            const auto print = [&](const QStringList& cells, int number) {
                c.print(joined(cells, width) + u"%1  "_s.arg(number, 6) + source.value(number - 1).text);
            };
            constexpr int kLongestGap = 12;
            for (int gap = before.second + 1;
                 !m_onlyDiffering && place.second - before.second <= kLongestGap && gap < place.second;
                 ++gap) {
                print(QStringList(headings().size(), u"-"_s), gap);
            }
            print(cellsOf(line), place.second);
            before = place;
            list << jsonOf(place, line);
            if (line.isBlurred) {
                question.note(
                    u"~ marks optimised code, in which lines are merged and moved, and a pass of a vector loop counts once; a debug build gives exact counts"_s);
            }
        }
        if (m_lines.empty()) {
            c.print(question.negative(m_onlyDiffering ? u"these ranks have run the same lines"_s
                                                      : u"no line of that name has run"_s));
        }
    }

  private:
    static constexpr std::size_t kMostColumns = 6;
    using Place = std::pair<QString, int>;
    struct Line {
        std::map<RankId, std::uint64_t> counts;
        bool isBlurred = false;
    };

    [[nodiscard]] QStringList headings() const {
        if (m_groups.size() > kMostColumns) {
            return {u"least"_s, u"most"_s};
        }
        QStringList all;
        for (const QVector<RankId>& group : m_groups) {
            all << u"[%1]"_s.arg(ranksText(group));
        }
        return all;
    }

    [[nodiscard]] QStringList cellsOf(const Line& line) const {
        const auto text = [&line](std::uint64_t count) {
            return (line.isBlurred ? u"~%1"_s : u"%1"_s).arg(count);
        };
        QStringList cells;
        if (m_groups.size() > kMostColumns) {
            const auto [least, most] =
                std::ranges::minmax_element(line.counts, {}, [](const auto& one) { return one.second; });
            for (const auto& one : {*least, *most}) {
                cells << (least->second == most->second
                              ? text(one.second)
                              : u"[%1] %2"_s.arg(rankText(one.first), text(one.second)));
            }
            return cells;
        }
        for (const QVector<RankId>& group : m_groups) {
            cells << text(line.counts.at(group.first()));
        }
        return cells;
    }

    [[nodiscard]] qsizetype columnWidth() const {
        QStringList cells = headings();
        for (const auto& [place, line] : m_lines) {
            cells << cellsOf(line);
        }
        return std::ranges::max_element(cells, {}, &QString::size)->size() + 1;
    }

    static QString joined(const QStringList& cells, qsizetype width) {
        QString text;
        for (const QString& cell : cells) {
            text += cell.rightJustified(width);
        }
        return text;
    }

    [[nodiscard]] QJsonObject jsonOf(const Place& place, const Line& line) const {
        QJsonArray counts;
        for (const QVector<RankId>& group : m_groups) {
            counts << qint64(line.counts.at(group.first()));
        }
        return {{u"file"_s, place.first},
                {u"line"_s, place.second},
                {u"counts"_s, counts},
                {u"exact"_s, !line.isBlurred}};
    }

    bool m_onlyDiffering;
    std::map<Place, Line> m_lines;
    std::vector<QVector<RankId>> m_groups;
};

Task<> countsVerb(Context& c) {
    constexpr std::size_t kMostLines = 200;
    const QuestionLine line = QuestionLine::parse(c.line.rest);
    if (line.subject.isEmpty()) {
        co_return missingArgument(c.line, u"FUNCTION|FILE|executed|differ");
    }
    const bool differ = line.subject == u"differ";
    const bool isOfAll = differ || line.subject == u"executed";
    const bool hasGoodRun = differ && !c.session.comparison().options().reference.isEmpty();
    const QString defaultRanks = differ ? u"all"_s : QString();
    const RankRanges ranges = co_await rangesOf(c, line, defaultRanks);
    Question question(c, ranges);
    for (const auto& [rank, range] : ranges) {
        question.add(rank, seek::CountRequest{range, isOfAll ? std::string() : line.subject.toStdString()});
    }
    const RankCounts counts = co_await question.ask<std::vector<seek::FileCounts>>();
    const bool hasTable = !differ || counts.size() > 1;
    if (hasTable) {
        CountTable(counts, differ).report(c, question, line.listsAll ? SIZE_MAX : kMostLines);
    }
    question.finish();
    if (hasGoodRun) {
        co_await compareCountsWithGoodRun(c, line, counts.begin()->first, ranges.at(counts.begin()->first));
    } else if (!hasTable) {
        co_return failure(u"this needs the counts of at least two ranks, or a good run"_s);
    }
    co_return Unit{};
}

} // namespace

void addCountVerb(Registry& registry) {
    registry.add({.usage = u"counts FUNCTION|FILE|executed|differ [steps A[-B]] [all] [rank RANKS]",
                  .help = u"print how often each line has run; `differ` lists the lines that ran on only "
                          u"some ranks, or in only one of two runs; waits",
                  .example = u"counts solver.c steps 3",
                  .arguments = {arg::words(arg::Location), arg::clause(u"rank", arg::Ranks)},
                  .waits = true,
                  .handler = countsVerb});
}

} // namespace stopline::app
