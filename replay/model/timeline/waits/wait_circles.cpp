#include "replay/model/timeline/waits/wait_circles.h"

#include "replay/model/timeline/waits/call_place.h"
#include "replay/model/timeline/waits/deadlock_search.h"
#include "replay/model/timeline/waits/wait_finder.h"
#include "replay/model/timeline/jobs.h"

#include <algorithm>

namespace stopline::replay {

namespace {

using trace::EventDetails;
using trace::FunctionId;

/// The first blocked rank that `rank` waits for; rank -1 if it waits only for ranks that are gone. `choices` gets the clause.
WaitCircle::Wait waitInCircle(const Timeline& timeline, DeadlockSearch& search, RankId rank, SharedClause& choices) {
    WaitCircle::Wait wait{{rank, CallIndex(timeline.callCount(rank) - 1)}, RankId{-1}, {}, {}};
    for (const SharedClause& clause : search.unmet(rank)) {
        const auto blocked =
            std::ranges::find_if(clause.ranks, [&](auto one) { return one != clause.except && search.blocked(RankId(one)); });
        if (blocked != clause.ranks.end()) {
            wait.waitsFor = RankId{*blocked};
            wait.doubts = clause.doubts;
            choices = clause.needsAll ? SharedClause{RankList(blocked, 1)} : clause;
            break;
        }
    }
    return wait;
}

} // namespace

std::vector<WaitClause> Timeline::waits(CallRef call) const {
    WaitFinder finder(*this);
    std::vector<WaitClause> clauses;
    for (const SharedClause& shared : finder.of(call)) {
        std::vector<std::int32_t> ranks = ranksOfClauses({&shared, 1});
        if (!shared.needsAll) {
            clauses.push_back({std::move(ranks), shared.doubts});
            continue;
        }
        for (const std::int32_t rank : ranks) {
            clauses.push_back({{rank}, shared.doubts});
        }
    }
    return clauses;
}

std::vector<WaitCircle> Timeline::waitCircles() const {
    const auto count = static_cast<std::size_t>(rankCount());
    DeadlockSearch search(*this, {std::vector(count, RankActivity::InCall), true});
    std::vector<WaitCircle> circles;
    std::vector<SharedClause> choices(count);
    std::vector<int> seen(count, -1); // by the walk from which rank
    for (std::int32_t rank = 0; rank < rankCount(); ++rank) {
        WaitCircle path;
        std::int32_t at = rank;
        while (at >= 0 && seen[static_cast<std::size_t>(at)] < 0 && search.blocked(RankId(at))) {
            seen[static_cast<std::size_t>(at)] = rank;
            path.waits.push_back(waitInCircle(*this, search, RankId(at), choices[static_cast<std::size_t>(at)]));
            at = path.waits.back().waitsFor.value();
        }
        if (at < 0 || seen[static_cast<std::size_t>(at)] != rank) {
            continue; // leads to nobody, or to a circle that is known
        }
        const auto rankOf = [](const WaitCircle::Wait& wait) { return wait.call.rank.value(); };
        path.waits.erase(path.waits.begin(), std::ranges::find(path.waits, at, rankOf));
        std::ranges::rotate(path.waits, std::ranges::min_element(path.waits, {}, rankOf));
        for (WaitCircle::Wait& wait : path.waits) {
            for (const std::int32_t one : ranksOfClauses({&choices[static_cast<std::size_t>(rankOf(wait))], 1})) {
                wait.choices.emplace_back(one);
            }
        }
        circles.push_back(std::move(path));
    }
    return circles;
}

std::string circleText(const Timeline& timeline, const WaitCircle& circle,
                       const std::function<std::string(CallRef)>& where) {
    std::string text;
    WaitDoubts doubts;
    bool threads = false;
    for (const WaitCircle::Wait& wait : circle.waits) {
        const EventDetails& begin = timeline.details(wait.call.rank, timeline.call(wait.call).beginDetails);
        const std::string name =
            wait.waitsFor == wait.call.rank ? "itself" : "rank " + rankName(wait.waitsFor);
        text += text.empty() ? "rank " + rankName(wait.call.rank) : ", which";
        text += " waits in " + std::string(trace::functionName(begin.function));
        text += callPlace(timeline, wait.call, where);
        text += wait.choices.size() > 1 ? " for one of " + rankNames(wait.choices) + ", none of which can go on: " + name : " for " + name;
        doubts.add(wait.doubts);
        // Threads that have not called MPI so far are not known; that some were asked for is.
        const auto first = timeline.details(wait.call.rank, timeline.call({wait.call.rank, CallIndex{0}}).beginDetails);
        threads = threads || first.function == FunctionId::Init_thread;
    }
    text += ": a deadlock";
    std::string unless = ", unless ";
    const auto add = [&](const std::string& what) {
        text += unless + what;
        unless = " or ";
    };
    if (doubts.bufferedBytes != 0) {
        add("MPI buffers the " + std::to_string(doubts.bufferedBytes) + " bytes of a send");
    }
    if (doubts.emptyPiece) {
        add("MPI lets a rank go on that has no piece to send or get");
    }
    if (doubts.neighbours) {
        add("those that have not come are no neighbours of the rank that waits");
    }
    if (doubts.fence) {
        add("MPI lets a rank go on through a fence with MPI_MODE_NOPRECEDE");
    }
    if (doubts.opensEarly) {
        add("MPI opens a window to a rank before its turn");
    }
    if (doubts.hasLock) {
        add("the rank that waits has the lock itself");
    }
    if (threads) {
        add("another thread comes to help");
    }
    return text;
}

} // namespace stopline::replay
