// Other files than those in a folder of good ones.
#include "replay/session/api/comparison_api.h"
#include "replay/session/explain/result_comparison.h"
#include "replay/session/explain/rules.h"
#include "replay/session/explain/suspicions.h"
#include "replay/session/explain/written_values.h"

#include <QDir>
#include <QDirIterator>
#include <QFileInfo>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

struct FolderFindings {
    std::optional<DifferingResult> first;
    std::vector<explain::FileGap> gaps;
    quint64 agreeing = 0; ///< files
    bool hasCompared = false;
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

FolderFindings compareWithFolder(const QStringList& paths, const QString& root,
                                 const explain::FileRules& rules) {
    const QDir folder(root);
    QStringList ownNames;
    QHash<QString, int> claims;
    for (const QString& path : paths) {
        ownNames << QFileInfo(path).fileName();
        ++claims[nameInFolder(path, folder)];
    }
    QStringList goodNames;
    std::vector<explain::FileGap> unwritten;
    for (QDirIterator each(root, QDir::Files, QDirIterator::Subdirectories);
         each.hasNext() && !rules.deadline.hasExpired();) {
        if (const QString name = folder.relativeFilePath(each.next()); !claims.contains(name)) {
            unwritten.push_back({name, u"this run has not written it"_s});
        }
        goodNames << each.fileName();
    }
    const QSet<QString> uneven = explain::unevenSeries(ownNames, goodNames);
    FolderFindings found;
    for (const QString& path : paths) {
        const QString name = nameInFolder(path, folder);
        const QFileInfo own(path);
        explain::OutputComparison one;
        if (name.isEmpty()) {
            one.gap = u"the folder lacks it"_s;
        } else if (own == QFileInfo(folder.filePath(name))) {
            one.gap =
                u"this run has overwritten the good file; keep the good files in a folder of their own"_s;
        } else if (claims.value(name) > 1) {
            one.gap =
                u"several files have this name; give the folder the same subfolders as the job's directory"_s;
        } else {
            explain::GoodFile good;
            good.versions.push_back({QStringList(folder.filePath(name))});
            one = explain::compareFile(path, good, rules);
        }
        if (!one.differences.isEmpty() && one.differences.first().isReal()) {
            if (!uneven.contains(own.fileName())) {
                const DifferingResult result{RankId(0), {0, name}, one.differences.first()};
                if (result.difference.isFaint()) {
                    found.first = found.first.value_or(result);
                    continue;
                }
                found.first = result;
                break;
            }
            one = {.gap = explain::kUnevenSeries};
        }
        found.hasCompared = found.hasCompared || one.agreeing != 0;
        if (one.gap.isEmpty()) {
            ++found.agreeing;
        } else {
            found.gaps.push_back({name.isEmpty() ? own.fileName() : name, one.gap});
        }
    }
    found.gaps.insert(found.gaps.end(), unwritten.begin(), unwritten.end());
    return found;
}

} // namespace

Task<> explainAgainstFolder(Inquest& inquest) {
    const compare::Options options = inquest.session.comparison.options();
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
    const explain::FileRules rules{{explain::OutputRules::Pairing::FromStart,
                                    std::bind_front(&compare::Tolerance::isExceeded, tolerance)},
                                   tolerance,
                                   QDeadlineTimer(inquest.deadline.remainingTime() / 2),
                                   true};
    const FileFindings journal = co_await listWrittenFiles(inquest);
    const std::function<FolderFindings()> work =
        std::bind_front(compareWithFolder, journal.outputs, QDir(options.reference).absolutePath(), rules);
    const FolderFindings found = co_await Inquest::inBackground(work);
    if (found.first) {
        inquest.setSymptom(explain::Symptom::Difference,
                           u"The run differs from the good one: %1."_s.arg(found.first->text()));
        inquest.note(
            u"A folder cannot tell whether a result comes from a clock or a seed, or where the runs part. A recording of the good run can"_s);
        const explain::WrittenNumber written = found.first->written();
        const Result<PrintedValue> printed = co_await attempt(locateWritten(inquest, written));
        co_await followNumber(inquest, printed);
        co_return co_await searchCorruption(inquest, false);
    }
    noteUncomparedFiles(inquest, found.gaps);
    if (found.agreeing != 0) {
        inquest.result.coverage.push_back(
            {u"Other results in "_s + compare::countText(found.agreeing, u"file"_s)});
    }
    if (rules.deadline.hasExpired() && !found.gaps.empty()) {
        noteComparisonTimeout(inquest);
    } else if (!found.hasCompared) {
        co_return failure(u"no file that the job has written could be compared with one in "_s +
                          options.reference);
    }
    co_return Unit{};
}

} // namespace stopline::replay
