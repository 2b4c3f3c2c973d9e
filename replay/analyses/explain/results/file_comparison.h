// Compares a written file with that of a good run. It reads the disk: keep it off the window's thread.
#pragma once

#include "replay/analyses/comparison/options.h"
#include "replay/analyses/explain/results/good_output.h"

#include <QDeadlineTimer>

#include <vector>

namespace stopline::explain {

struct GoodFile {
    struct Version {
        QStringList parts; ///< There is one part for each writer, with zeros for the others' data.
        bool isComplete = true;
    };
    /// The first is the real one; the others have other clock readings and seeds.
    std::vector<Version> versions;
    data_files::Extent extent = data_files::Extent::Whole;
};

struct FileRules {
    OutputRules text;
    compare::Tolerance tolerance;
    QDeadlineTimer deadline;
    // These two are as in data_files::Request.
    bool canVary = true;
    std::vector<data_files::RawRun> runs = {};

    [[nodiscard]] bool hasSameLayout() const { return text.pairing == OutputRules::Pairing::InOrder; }
};

[[nodiscard]] OutputComparison compareFile(const QString& path, GoodFile good, const FileRules& rules);

/// Pairs the names that only one run has, if they differ only in digits, or are the last two. The keys are
/// `own` names.
[[nodiscard]] QHash<QString, QString> pairRenamed(const QStringList& own, const QStringList& good);
/// Returns the `own` names whose series, such as out.0 and out.1, has another length in the good run. Each
/// may hold the part of one rank.
[[nodiscard]] QSet<QString> unevenSeries(const QStringList& own, const QStringList& good);
inline constexpr QLatin1StringView
    kUnevenSeries("the runs have different numbers of such files, so it may hold the part of one rank");

} // namespace stopline::explain
