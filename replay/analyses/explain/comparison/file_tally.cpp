#include "replay/analyses/explain/comparison/file_tally.h"

#include "replay/analyses/comparison/short_list.h"
#include "replay/analyses/explain/comparison/result_comparison.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

void FileTally::add(const QString& name, const explain::OutputComparison& found) {
    if (!found.gap.isEmpty()) {
        gaps.push_back({name, found.gap});
    } else if (!found.differences.isEmpty()) {
        doubts.push_back({name, DifferingResult{RankId(0), {0, name}, found.differences.first()}.text()});
    } else if (!found.doubt.isEmpty()) {
        doubts.push_back({name, found.doubt});
    } else {
        ++agreeing;
        if (found.hasOtherBytes) {
            excused << name;
        }
    }
}

void FileTally::report(Inquest& inquest) const {
    constexpr qsizetype kMostReasons = 8;
    if (!excused.isEmpty()) {
        inquest.note(u"Only rounding, formatting, names, clocks, seeds or the number of ranks differ in "_s +
                     compare::shortListText(excused));
    }
    QStringList names;
    QStringList reasons;
    QHash<QString, QStringList> namesByReason;
    for (const auto* list : {&doubts, &gaps}) {
        for (const explain::FileGap& one : *list) {
            names << one.file;
            reasons << one.reason;
            namesByReason[one.reason] << one.file;
        }
    }
    reasons.removeDuplicates();
    for (const QString& reason : reasons.mid(0, kMostReasons)) {
        const QStringList own = namesByReason.value(reason);
        inquest.note(u"The %1 %2 could not be compared in full: %3"_s.arg(
            own.size() == 1 ? u"file"_s : u"files"_s, compare::shortListText(own), reason));
    }
    if (!names.isEmpty()) {
        inquest.leaveUndecided(u"Wrong results are not ruled out in "_s + compare::shortListText(names));
    }
}

} // namespace stopline::replay
