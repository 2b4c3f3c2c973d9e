#include "replay/analyses/explain/inquest/guards.h"

#include "replay/analyses/comparison/differences/path_comparison.h"
#include "replay/debugger/queries/rank_sentence.h"

#include <set>

namespace stopline::replay {

Task<std::vector<Guard>> guardsOf(Inquest& inquest, const seek::ExecutedPlace& place, RankId rank,
                                  std::uint64_t event, bool eachOnce) {
    constexpr std::size_t kMostGuards = 16;
    seek::PathRequest request{.stretch = {.event = event}, .instruction = place.instruction};
    for (const seek::SourceFrame& frame : place.stack) {
        request.lines.push_back({frame.file, frame.line, frame.line});
    }
    const seek::Path path = co_await inquest.ask(rank, questions::path(request));
    const std::vector<quint16> sequence = parting::sequenceOf(path);
    std::vector<Guard> guards;
    std::set<quint16> seen;
    for (request.index = sequence.size(); request.index-- > 0 && (eachOnce || guards.size() < kMostGuards);) {
        if (eachOnce && !seen.insert(sequence[request.index]).second) {
            continue;
        }
        guards.push_back({rank, path.decisions.at(sequence[request.index]), request});
    }
    co_return guards;
}

Task<std::vector<Guard>> guardsBefore(Inquest& inquest, RankId rank, seek::Mark moment, std::size_t most) {
    const seek::ExecutedPlace place = co_await inquest.ask(rank, questions::placeAt(moment));
    std::vector<Guard> guards = co_await guardsOf(inquest, place, rank, place.stretch.event, true);
    guards.resize(std::min(guards.size(), most));
    co_return guards;
}

Task<seek::Mark> momentOf(Inquest& inquest, const Guard& guard) {
    const std::pair key(guard.rank, wire::encode(guard.request));
    if (!inquest.branchMoments.contains(key)) { // each search replays from a checkpoint
        const seek::Spot branch = co_await inquest.ask(guard.rank, questions::branchOfPath(guard.request));
        if (branch.pc == 0) {
            co_return failure(rankSentence(guard.rank, "takes other branches in each replay"));
        }
        inquest.branchMoments[key] = branch.moment;
    }
    co_return inquest.branchMoments.at(key);
}

} // namespace stopline::replay
