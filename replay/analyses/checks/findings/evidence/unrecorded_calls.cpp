#include "replay/analyses/checks/findings/evidence/unrecorded_calls.h"

#include "replay/analyses/checks/findings/evidence/check_results.h"
#include "replay/model/recording/check_records.h"

#include <algorithm>
#include <array>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

/// The others depend on the partners of a call, or on the requests and handles of earlier calls.
bool holdsDespiteGaps(FindingKind kind) {
    using enum FindingKind;
    constexpr std::array kKinds{BufferTooSmall, BufferType, FileError,  ThreadLevel, ConcurrentCollectives,
                                OutsideMpi,     Exception,  NotANumber, Incomplete};
    return std::ranges::count(kKinds, kind) != 0;
}

} // namespace

bool hasUnrecordedCalls(const Evidence& evidence) {
    bool found = false;
    for (const Evidence::Rank& rank : evidence.ranks) {
        forEachCheckRecord(rank.values, [&found](const trace::CheckRecord& record) {
            found = found || (record.kind == trace::CheckRecord::Kind::Hidden && !record.text.empty());
        });
    }
    return found;
}

void allowForUnrecordedCalls(const std::vector<CheckResults>& results, FindingList& findings) {
    FindingList kept;
    for (const CheckResults& rank : results) {
        for (const CheckResults::Note& note : rank.notes(trace::CheckRecord::Kind::Hidden)) {
            if (note.text.empty()) {
                continue; // of a callback
            }
            FindingSide side = rank.side(note.call);
            side.site = QString::fromStdString(std::string(note.text));
            const QString text = u"The MPI calls of %1 are not recorded, so messages, collectives, handles "
                                 u"and deadlocks were not checked."_s.arg(side.site);
            kept.add(FindingKind::Incomplete, text, {side}).count = 1;
        }
    }
    if (!kept.has(FindingKind::Incomplete)) {
        return;
    }
    for (const Finding& finding : findings.sorted()) {
        if (holdsDespiteGaps(finding.kind)) {
            kept.add(finding.kind, finding.text, finding.sides) = finding;
        }
    }
    findings = std::move(kept);
}

} // namespace stopline::replay
