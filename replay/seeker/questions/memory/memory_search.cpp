#include "replay/seeker/questions/memory/memory_search.h"

#include "gdbmi/base/process/process_use.h"
#include "replay/protocol/wire.h"
#include "replay/seeker/questions/memory/access_search.h"
#include "replay/seeker/questions/memory/race_search.h"
#include "replay/seeker/questions/memory/unset_search.h"

#include <algorithm>
#include <unistd.h>

namespace stopline::memory {

using namespace std::chrono_literals;
using seek::SearchError;

namespace {

/// The processor time after which a replay counts as hanging.
std::chrono::nanoseconds timeLimitFor(const seek::Inquiry& inquiry, bool endsByItself) {
    const std::chrono::nanoseconds live = processorTimeOf(inquiry.context.live);
    const trace::CheckpointSlot& exit = inquiry.control.ends[trace::kAtExit];
    const bool hasExit = exit.state.load() == trace::CheckpointSlot::State::Ready;
    // The time of a checkpoint is that of the clock, and the rank may have had many threads.
    if (!endsByItself) {
        return 12 * live + 2s;
    }
    if (live != 0ns) {
        return 60 * live + 10s;
    }
    if (hasExit) {
        return 200 * std::chrono::nanoseconds(exit.info.time) + 10s;
    }
    return 24h;
}

/// The agent has admitted the query for three copies of the rank.
Use limitFor(const seek::Inquiry& inquiry, const std::vector<seek::Root>& roots, bool endsByItself) {
    constexpr std::uint64_t kOwnBytes = std::uint64_t{256} << 20; // the quarantine and the translated code
    const std::uint64_t rank =
        std::max(std::ranges::max(roots, {}, [](const seek::Root& one) { return one.info.bytes; }).info.bytes,
                 process::ProcessUse::of(inquiry.context.live).privateBytes);
    return {timeLimitFor(inquiry, endsByItself),
            std::max(3 * rank, inquiry.control.searchBytes.load()) + kOwnBytes};
}

/// Empty if the replay has come to the end of the history.
std::string shortfallOf(const Ending& ending, const seek::Inquiry& inquiry, bool endsByItself) {
    const bool inLastSegment = ending.calls >= inquiry.context.end.calls;
    const std::string where = " after event " + std::to_string(ending.event);
    switch (ending.kind) {
    case Ending::Kind::Present:
        return inLastSegment ? "" : "exits in the checked replay" + where;
    case Ending::Kind::Crash:
        return inLastSegment ? "" : "crashes in the checked replay" + where;
    case Ending::Kind::Hang:
        return inLastSegment && !endsByItself ? "" : "does not get on in the checked replay" + where;
    case Ending::Kind::Swollen:
        return "needs more memory for the checked replay" + where + " (raise --checkpoint-memory)";
    case Ending::Kind::Failed:
        return ending.reason + (ending.reason.find("event") == std::string::npos ? where : "");
    default:
        return {};
    }
}

Baseline searchAccesses(Stretch& stretch, const Publish& publish, Summary& summary) {
    const std::chrono::nanoseconds before = processorTimeOf(::getpid());
    Baseline baseline = AccessSearch(stretch, publish, summary).run();
    if (baseline.use.time < 2 * (processorTimeOf(::getpid()) - before)) {
        stretch.cheapest = translation::Checks::Bounds;
    }
    return baseline;
}

/// `publish` sets `hasDamage`.
Ending searchErrors(Stretch& stretch, const Publish& publish, const bool& hasDamage, Summary& summary) {
    if (stretch.root.firstSegment != 0) {
        summary.gaps.push_back("was searched from event " + std::to_string(stretch.root.info.event) +
                               ", and older blocks only for overruns into their neighbours");
    }
    stretch.inquiry.activity =
        stretch.received.empty() ? "checking accesses" : "following unset bytes in messages";
    Baseline baseline =
        stretch.received.empty() ? searchAccesses(stretch, publish, summary) : recordBaseline(stretch, false);
    Ending ending = baseline.ending;
    if (hasDamage) {
        summary.gaps.emplace_back("was not searched for unset values, because it damages its heap");
    } else {
        UnsetSearch(stretch, std::move(baseline), publish, summary).run();
    }
    return ending;
}

/// Where a replay ends early, the search goes on from the next checkpoint.
Summary searchHistory(seek::Inquiry& inquiry, CodeLayout& layout, const std::vector<seek::Root>& roots,
                      const Request& request) {
    constexpr int kMostStretches = 8;
    bool hasDamage = false;
    const Publish publish = [&](const Problem& problem) {
        hasDamage = hasDamage || problem.damagesHeap();
        seek::Answer part;
        part.partial = true;
        part.result = wire::Box::of(problem);
        inquiry.publish(part);
    };
    Summary summary;
    summary.firstEvent = roots.front().info.event;
    auto root = roots.begin();
    for (int count = 0; root != roots.end() && count < kMostStretches && !summary.complete && !hasDamage;
         ++count) {
        Stretch stretch{inquiry, layout, *root, limitFor(inquiry, roots, request.endsByItself),
                        request.received};
        const auto [ending, hasOmissions] =
            request.subject == Subject::Threads
                ? searchRaces(stretch, publish, summary)
                : StretchResult{searchErrors(stretch, publish, hasDamage, summary)};
        const std::string shortfall = shortfallOf(ending, inquiry, request.endsByItself);
        summary.lastEvent = ending.event;
        summary.complete = shortfall.empty() && count == 0 && !hasOmissions;
        if (shortfall.empty()) {
            break;
        }
        summary.gaps.push_back(shortfall);
        root = std::ranges::upper_bound(std::next(root), roots.end(), ending.calls, {},
                                        &seek::Root::firstSegment);
        if (root != roots.end() && count + 1 == kMostStretches) {
            summary.gaps.push_back("was not searched after event " + std::to_string(ending.event) +
                                   ", because too many replays have ended early");
        }
    }
    return summary;
}

seek::Spot findPlace(seek::Inquiry& inquiry, const seek::HistorySearch& search, CodeLayout& layout,
                     const std::string& text) {
    const Sighting sighting = wire::decode<Sighting>(text).value_or(Sighting());
    const std::vector<seek::Root>& roots = search.replays().roots();
    const auto root = std::ranges::find(roots, sighting.firstSegment, &seek::Root::firstSegment);
    if (root == roots.end() || sighting.instruction == 0) {
        throw SearchError("no longer has the checkpoint from which that access was found; search again");
    }
    inquiry.activity = "looking for the access";
    Stretch stretch{inquiry, layout, *root, limitFor(inquiry, roots, true), sighting.received};
    return seek::authorsSpot(search.image(), search.at(findMoment(stretch, sighting, search.replays())));
}

/// Prepares the replays for `work`, and turns its exceptions into an error.
seek::Answer answerWith(seek::Inquiry& inquiry, const seek::HistorySearch& search, const seek::Query& query,
                        const std::function<wire::Box(CodeLayout&, const std::vector<seek::Root>&)>& work) {
    seek::Answer result;
    try {
        if (const std::string feature = translation::missingFeature(); !feature.empty()) {
            throw SearchError("runs on a processor without " + feature + ", which the memory search needs");
        }
        search.replays().refresh();
        search.replays().trimSnapshots(0);
        const std::vector<seek::Root> roots = search.replays().roots();
        const int newest = roots.back().slot->pid.load();
        search.image().map(newest);
        search.image().readLines(newest, query.libraries, inquiry.tick);
        CodeLayout layout(search.image(), newest);
        result.result = work(layout, roots);
    } catch (const SearchError& error) {
        result.error = error.what();
    } catch (const std::exception& error) {
        result.error = std::string("cannot be searched: ") + error.what();
    }
    inquiry.activity.clear();
    return result;
}

} // namespace

seek::Answer searchMemory(seek::Inquiry& inquiry, const seek::HistorySearch& search, const seek::Query& query,
                          const Request& request) {
    return answerWith(inquiry, search, query, [&](CodeLayout& layout, const std::vector<seek::Root>& roots) {
        return seek::boxResult<Request>(searchHistory(inquiry, layout, roots, request));
    });
}

seek::Answer findProblemAgain(seek::Inquiry& inquiry, const seek::HistorySearch& search,
                              const seek::Query& query, const PlaceRequest& request) {
    return answerWith(inquiry, search, query, [&](CodeLayout& layout, const std::vector<seek::Root>&) {
        return seek::boxResult<PlaceRequest>(findPlace(inquiry, search, layout, request.sighting));
    });
}

} // namespace stopline::memory
