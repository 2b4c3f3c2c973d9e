// Other files than those in a folder of good ones.
#include "replay/analyses/comparison/short_list.h"
#include "replay/analyses/explain/comparison/reading_origin.h"
#include "replay/analyses/explain/comparison/result_comparison.h"
#include "replay/analyses/explain/plans/plans.h"
#include "replay/analyses/explain/plans/suspicions.h"
#include "replay/analyses/explain/plans/written_values.h"
#include "replay/analyses/explain/results/printed_numbers.h"
#include "replay/analyses/session/api/comparison_api.h"

#include <QDir>
#include <QDirIterator>
#include <QFileInfo>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

struct FolderPairs {
    struct Pair {
        QString path;
        QString name;
        QString goodPath;
        bool isUneven = false;
    };
    std::vector<Pair> pairs;
    std::vector<explain::FileGap> gaps;
    QStringList onlyWritten;
    QStringList onlyKept;
};

/// The longest end of the path that names a file in the folder; empty if there is none.
QString nameInFolder(const QString& path, const QDir& folder) {
    for (qsizetype slash = path.indexOf(u'/'); slash >= 0; slash = path.indexOf(u'/', slash + 1)) {
        if (QString name = path.sliced(slash + 1); QFileInfo(folder.filePath(name)).isFile()) {
            return name;
        }
    }
    return {};
}

FolderPairs pairWithFolder(const QStringList& paths, const QString& root, QDeadlineTimer deadline) {
    const QDir folder(root);
    QStringList ownNames;
    QHash<QString, int> claims;
    for (const QString& path : paths) {
        ownNames << QFileInfo(path).fileName();
        ++claims[nameInFolder(path, folder)];
    }
    FolderPairs found;
    QStringList goodNames;
    for (QDirIterator each(root, QDir::Files, QDirIterator::Subdirectories);
         each.hasNext() && !deadline.hasExpired();) {
        if (const QString name = folder.relativeFilePath(each.next()); !claims.contains(name)) {
            found.onlyKept << name;
        }
        goodNames << each.fileName();
    }
    const QSet<QString> uneven = explain::unevenSeries(ownNames, goodNames);
    for (const QString& path : paths) {
        const QString name = nameInFolder(path, folder);
        const QFileInfo own(path);
        if (name.isEmpty()) {
            found.onlyWritten << own.fileName();
        } else if (own == QFileInfo(folder.filePath(name))) {
            found.gaps.push_back(
                {name,
                 u"this run has overwritten the good file; keep the good files in a folder of their own"_s});
        } else if (claims.value(name) > 1) {
            found.gaps.push_back(
                {name,
                 u"several files have this name; give the folder the same subfolders as the job's directory"_s});
        } else {
            found.pairs.push_back({path, name, folder.filePath(name), uneven.contains(own.fileName())});
        }
    }
    return found;
}

/// These words excuse nothing. They only keep a number of unknown origin from being called wrong.
bool isLabelledAsReading(const explain::OutputDifference& one) {
    static const QRegularExpression kBefore(
        uR"((time|elapsed|wall|cpu|took|seconds|memory|performance)\D*$|\d:$)"_s,
        QRegularExpression::CaseInsensitiveOption);
    static const QRegularExpression kAfter(uR"(^\s*(%|([mun]?s|secs?|seconds|[kmg]i?b|[mg]flops?)\b))"_s,
                                           QRegularExpression::CaseInsensitiveOption);
    const explain::PrintedNumber number = explain::fieldsIn(one.line).value(one.column);
    return one.line.first(number.begin).contains(kBefore) || one.line.sliced(number.end).contains(kAfter);
}

class FolderComparison {
  public:
    FolderComparison(Inquest& inquest, explain::FileRules rules)
        : m_inquest(inquest), m_rules(std::move(rules)) {}

    FileTally tally;
    std::optional<DifferingResult> first;
    Result<PrintedValue> write = failure(u"it was not looked for"_s); ///< of `first`
    bool hasCompared = false;

    Task<> compare(FolderPairs::Pair pair) {
        Columns timers;
        QString doubt;
        TypedFile file(m_inquest, pair.path);
        for (;;) {
            explain::OutputComparison found = co_await compareWithout(file, pair.goodPath, timers);
            hasCompared = true;
            found.doubt = found.doubt.isEmpty() ? doubt : found.doubt;
            if (pair.isUneven && !found.differences.isEmpty()) {
                found = {.gap = explain::kUnevenSeries};
            }
            const auto real =
                std::ranges::min_element(found.differences, {}, [](const explain::OutputDifference& one) {
                    return std::pair(!one.isReal(), isLabelledAsReading(one));
                });
            if (real == found.differences.end() || !real->isReal()) {
                tally.add(pair.name, found);
                co_return Unit{};
            }
            const DifferingResult result{RankId(0), {0, pair.name}, *real};
            const NearOrigin origin = co_await judge(result);
            if (origin == NearOrigin::Computation) {
                co_return Unit{};
            }
            if (origin == NearOrigin::Unknown) {
                doubt = result.text() + u", which may be a timer"_s;
            } else if (result.written().isText()) {
                m_inquest.noteAbout(u"Numbers that come from a clock were left out, as at %1"_s,
                                    u"%1:%2"_s.arg(pair.name, QString::number(real->position + 1)));
            } else {
                tally.doubts.push_back(
                    {pair.name,
                     u"its first differing value comes from a clock; a recording of the good run can tell the others apart"_s});
                co_return Unit{};
            }
            timers.emplace(explain::patternOf(real->line), real->column);
        }
    }

  private:
    using Columns = std::set<std::pair<QString, qsizetype>>; ///< with the patterns of their lines

    Task<explain::OutputComparison> compareWithout(TypedFile& file, const QString& goodPath,
                                                   const Columns& timers) {
        explain::FileRules rules = m_rules;
        rules.text.isExcused = [timers](const explain::OutputDifference& one) {
            return !timers.empty() && timers.contains({explain::patternOf(one.line), one.column});
        };
        explain::GoodFile good;
        good.versions.push_back({QStringList(goodPath)});
        return file.compare(good, rules);
    }

    /// Keeps a result that counts as computed.
    Task<NearOrigin> judge(DifferingResult result) {
        constexpr int kMostLabelled = 8;
        const bool isLabelled = isLabelledAsReading(result.difference);
        if (isLabelled && ++m_labelled > kMostLabelled) {
            co_return NearOrigin::Unknown;
        }
        m_inquest.fallback = {explain::Fact::Kind::Difference, Inquest::sentence(result.text())};
        const explain::WrittenNumber number = result.written();
        const Result<PrintedValue> located = co_await attempt(locateWritten(m_inquest, number));
        NearOrigin origin = NearOrigin::Unknown;
        if (located) {
            const Result<NearOrigin> searched =
                co_await attempt(nearOriginOf(m_inquest, located.value().choice));
            origin = searched ? searched.value() : origin;
        }
        m_inquest.fallback.reset();
        if (origin == NearOrigin::Clock || (origin == NearOrigin::Unknown && isLabelled)) {
            co_return origin;
        }
        if (!first || !result.difference.isFaint()) {
            first = result;
            write = located;
        }
        co_return NearOrigin::Computation;
    }

    Inquest& m_inquest;
    const explain::FileRules m_rules;
    int m_labelled = 0; ///< a table of timers must not use up the time
};

/// The user chooses the folder's files, and it can hold inputs too.
void noteUnpaired(Inquest& inquest, const QStringList& names, const QString& reason) {
    if (!names.isEmpty()) {
        inquest.ruleOut(u"other results in "_s + compare::shortListText(names),
                        Coverage::none(Coverage::Limit::MissingData, reason));
    }
}

} // namespace

Task<> explainAgainstFolder(Inquest& inquest) {
    const compare::Options options = inquest.session.comparison->options();
    if (!inquest.request.values.isEmpty()) {
        co_return failure(
            u"a section can be compared only with a recording, but the reference is a folder"_s);
    }
    if (replaysRecording(inquest)) {
        co_return failure(u"a recording has no files to compare with a folder; let `explain` run the job"_s);
    }
    if (!hasFinishedNormally(inquest)) {
        inquest.note(u"The files were not compared, because the job has not finished normally"_s);
        co_return Unit{};
    }
    inquest.setActivity(u"comparing the files"_s);
    const compare::Tolerance tolerance = withRounding(options.tolerance);
    const explain::FileRules rules{
        explain::OutputRules{explain::OutputRules::Pairing::FromStart,
                             std::bind_front(&compare::Tolerance::isExceeded, tolerance)},
        tolerance, QDeadlineTimer(inquest.deadline.remainingTime() / 2), false};
    const FileFindings journal = co_await listWrittenFiles(inquest);
    const std::function<FolderPairs()> work = std::bind_front(
        pairWithFolder, journal.outputs, QDir(options.reference).absolutePath(), rules.deadline);
    const FolderPairs files = co_await Inquest::inBackground(work);
    FolderComparison found(inquest, rules);
    found.tally.gaps = files.gaps;
    for (std::size_t i = 0; i < files.pairs.size() && (!found.first || found.first->difference.isFaint());
         ++i) {
        co_await found.compare(files.pairs[i]);
    }
    if (found.first) {
        inquest.setSymptom(explain::Symptom::Difference,
                           u"The run differs from the good one: %1."_s.arg(found.first->text()));
        inquest.note(
            u"A folder cannot tell whether a result comes from a seed, or where the runs part. A recording of the good run can"_s);
        co_await followNumber(inquest, found.write);
        co_return co_await searchCorruption(inquest, false);
    }
    found.tally.report(inquest);
    noteUnpaired(inquest, files.onlyWritten, u"not in the folder"_s);
    noteUnpaired(inquest, files.onlyKept, u"not written by this run"_s);
    if (found.tally.agreeing != 0) {
        inquest.ruleOut(u"Other results in "_s + compare::countText(quint64(found.tally.agreeing), u"file"_s),
                        Coverage::whole());
    }
    if (rules.deadline.hasExpired() && !found.tally.gaps.empty()) {
        noteComparisonTimeout(inquest);
    } else if (!found.hasCompared) {
        co_return failure(u"no file that the job has written could be compared with one in "_s +
                          options.reference);
    }
    co_return Unit{};
}

} // namespace stopline::replay
