#include "replay/debugger/job/history/replay_wait.h"

#include <algorithm>
#include <cmath>

namespace stopline::replay {

using namespace Qt::StringLiterals;

std::int64_t longestWaitNs(const StoredHistory& history) {
    const std::vector<history::ImageSet> sets = history.index.completeSets();
    std::int64_t longest = history.endNs() - sets.back().timeNs;
    for (std::size_t i = 1; i < sets.size(); ++i) {
        longest = std::max(longest, sets[i].timeNs - sets[i - 1].timeNs);
    }
    return longest;
}

std::uint64_t budgetForWait(const StoredHistory& history, const WantedWait& wanted) {
    // HistoryStore leaves a sixteenth of the budget to the log that is written during a set.
    constexpr double kReserve = 16.0 / 15.0;
    std::uint64_t logBytes = 0;
    for (const history::ImageSet& set : history.index.sets) {
        logBytes += set.logBytes;
    }
    const std::int64_t loggedNs = history.endNs() - history.index.completeSets().front().timeNs;
    const double log = double(logBytes) * double(wanted.runNs) / double(std::max<std::int64_t>(loggedNs, 1));
    const double sets =
        std::ceil(double(wanted.runNs) / double(std::max<std::int64_t>(wanted.waitNs, 1))) + 1;
    return std::uint64_t(kReserve * (sets * double(wanted.setBytes) + log));
}

QString budgetText(std::uint64_t bytes) {
    constexpr std::uint64_t kUnitsPerNext = 1024;
    constexpr std::uint64_t kLeastCount = 4;
    const QString units = u"MGT"_s;
    std::uint64_t unit = std::uint64_t{1} << 20;
    qsizetype index = 0;
    for (; index + 1 < units.size() && bytes >= kLeastCount * kUnitsPerNext * unit; ++index) {
        unit *= kUnitsPerNext;
    }
    return QString::number((bytes + unit - 1) / unit) + units[index];
}

QString waitAdvice(const StoredHistory& history, std::int64_t periodNs) {
    const std::int64_t longestNs = longestWaitNs(history);
    const std::uint64_t setBytes =
        std::ranges::max(history.index.sets, {}, &history::ImageSet::imageBytes).imageBytes;
    const auto budgetOf = [&](std::int64_t waitNs) {
        return budgetText(
            budgetForWait(history, {.setBytes = setBytes, .runNs = history.endNs(), .waitNs = waitNs}));
    };
    QString text = u"A replay takes up to %1. For at most %2, this run needs --history %3"_s.arg(
        jobTimeText(longestNs), jobTimeText(periodNs), budgetOf(periodNs));
    // Sets thin out by halves, so a wait of twice their mean distance can remain.
    if (const std::int64_t shorterNs = longestNs / 2; shorterNs > 2 * periodNs) {
        text += u", and for at most %1 about %2"_s.arg(jobTimeText(shorterNs), budgetOf(shorterNs / 2));
    }
    return text + u'.';
}

} // namespace stopline::replay
