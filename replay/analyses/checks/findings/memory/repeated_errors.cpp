#include "replay/analyses/checks/findings/memory/repeated_errors.h"

#include <algorithm>

namespace stopline::replay {

namespace {

/// The two builds can come from different folders, so only the names of the files count.
bool isRepeatedBy(const Finding& error, const Finding& check) {
    return error.kind >= FindingKind::HeapOverrun && error.kind <= FindingKind::InvalidFree &&
           !error.sides.empty() && error.sides.front().source.line > 0 &&
           error.sides.front().source.shortText() == check.sides.front().source.shortText() &&
           std::ranges::includes(error.ranks, check.ranks);
}

} // namespace

void mergeRepeatedErrors(std::vector<Finding>& findings) {
    for (auto check = findings.begin(); check != findings.end();) {
        const auto error = check->kind == FindingKind::FailedCheck && !check->sides.empty()
                               ? std::ranges::find_if(
                                     findings, [&](const Finding& one) { return isRepeatedBy(one, *check); })
                               : findings.end();
        if (error == findings.end()) {
            ++check;
            continue;
        }
        FindingSide& note = error->sides.emplace_back(check->sides.front());
        note.action = check->text.left(1).toLower() + check->text.mid(1);
        note.stack.clear();
        check = findings.erase(check);
    }
}

} // namespace stopline::replay
