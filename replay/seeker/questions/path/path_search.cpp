#include "replay/seeker/questions/path/path_search.h"

#include "gdbmi/base/diagnostics/debug_log.h"
#include "gdbmi/base/process/process_memory.h"
#include "replay/protocol/wire.h"
#include "replay/seeker/mechanisms/scan/cache_mapping.h"
#include "replay/seeker/mechanisms/scan/translated_replay.h"
#include "replay/seeker/mechanisms/search/stops/stop_resolver.h"
#include "replay/seeker/mechanisms/search/stops/thread_search.h"
#include "replay/seeker/questions/origins/instruction_inputs.h"
#include "replay/seeker/questions/path/path_record.h"
#include "replay/seeker/questions/path/recent_throws.h"
#include "replay/seeker/questions/path/site_reader.h"
#include "replay/seeker/questions/path/tail_calls.h"

#include <algorithm>
#include <zlib.h>

namespace stopline::path {

using seek::Mark;
using seek::PathRequest;
using seek::SearchError;
using seek::Trigger;

namespace {

std::string compressed(const std::vector<std::uint16_t>& sequence) {
    const std::size_t bytes = sequence.size() * sizeof(std::uint16_t);
    uLongf size = ::compressBound(bytes);
    std::string packed(size, '\0');
    if (::compress2(reinterpret_cast<Bytef*>(packed.data()), &size,
                    reinterpret_cast<const Bytef*>(sequence.data()), bytes, Z_BEST_SPEED) != Z_OK) {
        throw SearchError("has no memory for the record of its branches");
    }
    packed.resize(size);
    return packed;
}

/// The number of these differs between correct runs.
bool onlyWaits(std::string_view function) {
    return function.starts_with("MPI_Wait") || function.starts_with("MPI_Test") || function.ends_with("robe");
}

/// What a replay along a path is for.
enum class Goal : std::uint8_t { Path, Branch, Counterpart };

class PathSearch {
  public:
    PathSearch(seek::Inquiry& inquiry, const seek::HistorySearch& search, const seek::Query& query,
               PathRequest request, SourcePlaces& places)
        : m_inquiry(inquiry), m_search(search), m_query(query), m_request(std::move(request)),
          m_log(inquiry, search.replays()), m_places(places),
          m_unpatched(search.replays().roots().back().slot->pid.load()) {}

    seek::CallList calls(std::uint64_t call) {
        constexpr std::uint64_t kMostSegments = 4000;
        const std::uint64_t last = m_log.callOfEvent(call) - 1;
        const std::uint64_t first =
            std::max(last - std::min(last, kMostSegments), m_search.replays().roots().front().firstSegment);
        seek::CallList list;
        std::map<seek::SourceStack, std::uint64_t> numbers;
        std::unique_ptr<seek::Probe> probe;
        for (std::uint64_t segment = first; segment <= last; ++segment) {
            if (!probe || startsRoot(segment)) {
                probe = m_search.replays().reach(Mark::endOf(segment));
            } else {
                seek::Walk(*probe, seek::Position::on(Mark::endOf(segment - 1)), Mark::endOf(segment)).next();
            }
            // An open poll ends first.
            const std::uint64_t event = (probe->event() + 1) | 1;
            if (!list.events.empty() && list.events.back() == event) { // that call has made no event
                list.events.pop_back();
                list.stackNumbers.pop_back();
            }
            if (const std::string_view name = probe->replay().probe.call.name;
                name.starts_with("MPI_") && !onlyWaits(name)) {
                const auto [known, isNew] = numbers.try_emplace(
                    m_places.framesOf(m_search.image().unwind(probe->tracee())), numbers.size());
                if (isNew) {
                    list.stacks.push_back(known->first);
                }
                list.events.push_back(event);
                list.stackNumbers.push_back(known->second);
            }
        }
        return list;
    }

    seek::ExecutedPlace placeOfCallOrMark(std::uint64_t call) {
        return placeAt(call != 0 ? seek::callInstructionOf(m_search, m_log, call)
                                 : seek::ThreadSearch(m_inquiry, m_search).inOwnThread(m_query.mark));
    }

    seek::ExecutedPlace placeOfStop() {
        return m_query.mark.pending().empty()
                   ? placeOfLastCall(seek::resolveStop(m_inquiry, m_search, m_query.mark))
                   : placeOfPause();
    }

    std::optional<seek::Thrown> lastThrow() { return placeOfLast(recentThrows(m_search, m_query.mark)); }

    std::optional<seek::Thrown> openThrow(std::uint64_t call) {
        std::vector<Throw> throws = recentThrows(m_search, Mark::endOf(m_log.callOfEvent(call) - 1));
        std::erase_if(throws, [](const Throw& one) { return !one.isOpen; });
        return placeOfLast(throws);
    }

    seek::Path recordPath() {
        const ContextSites context(m_places, m_unpatched, m_request);
        seek::Path path;
        if (const std::optional<PathRecord> record = follow(context, Goal::Path, path)) {
            std::ranges::transform(context.sites(), std::back_inserter(path.decisions), &Site::decision);
            path.sequence = compressed(record->decisions());
            path.length = record->decisions().size();
            path.records = record->size();
        }
        return path;
    }

    seek::Spot findOnPath(Goal goal) {
        const ContextSites context(m_places, m_unpatched, m_request);
        seek::Path path;
        const std::optional<PathRecord> record = follow(context, goal, path);
        if (!record) {
            return {};
        }
        const auto moment = goal == Goal::Branch ? record->decisionAt(m_request.index)
                                                 : record->targetAt(m_request.index, m_request.ordinal);
        if (!moment) {
            return {};
        }
        return {
            .moment = *moment, .event = m_request.stretch.event, .pc = moment->hops.back().trigger.address};
    }

  private:
    [[nodiscard]] std::uint64_t segmentAfter(std::uint64_t event) const {
        const seek::Root& oldest = m_search.replays().roots().front();
        if (event < oldest.info.event) {
            throw m_search.nothingFound("event " + std::to_string(event));
        }
        return event == oldest.info.event && oldest.firstSegment == oldest.info.position.calls
                   ? oldest.firstSegment
                   : m_log.callOfEvent(event);
    }

    [[nodiscard]] bool startsRoot(std::uint64_t segment) const {
        return m_search.replays().rootOf(segment).firstSegment == segment;
    }

    std::optional<seek::Thrown> placeOfLast(const std::vector<Throw>& throws) {
        if (throws.empty()) {
            return std::nullopt;
        }
        seek::Thrown thrown = throws.back().thrown;
        thrown.place = placeOfLastCall(throws.back().moment);
        return thrown;
    }

    /// The last instruction of the program's own code: the one that has crashed, or a call.
    seek::ExecutedPlace placeOfLastCall(const Mark& before) {
        const Mark end = seek::ThreadSearch(m_inquiry, m_search).inOwnThread(before);
        const auto probe = m_search.replays().reach(end);
        const seek::Stack stack = m_search.image().unwind(probe->tracee());
        const seek::StackFrame* frame = seek::authorFrame(stack);
        seek::Wanted wanted;
        if (m_search.image().files().fileAt(probe->registers().pc()).empty()) { // it has called a bad address
            const Address caller = probe->memory().word(probe->registers().sp());
            wanted = {{{seek::CodeMap().callBefore(m_unpatched, caller)}}};
        } else if (frame != nullptr) {
            wanted = m_search.inFrame(
                *frame,
                {frame == &stack.front() ? frame->pc : seek::CodeMap().callBefore(m_unpatched, frame->pc)});
        }
        const std::vector<Address>& code = wanted.observed.code;
        const auto found = !code.empty() && code.front() != 0 ? m_search.last(end, wanted) : std::nullopt;
        return found
                   ? placeAt(frame == &stack.front() ? found->moment()
                                                     : passTailCalls(m_search, m_unpatched, *found, end))
                   : throw SearchError(
                         "has failed in code without source lines; compile that program or library with -g");
    }

    /// A replay to the same iteration would take as long as the rank has hung.
    seek::ExecutedPlace placeOfPause() {
        constexpr std::size_t kMostFrames = 256;
        const seek::Stop& stop = m_query.mark.stops.back();
        if (stop.thread.pointer != 0 || !stop.state.isKnown()) {
            throw SearchError("is not paused in its main thread");
        }
        const process::ProcessMemory live(m_inquiry.context.live);
        debuginfo::ThreadState thread{stop.state.registers,
                                      [&live](Address address) { return live.word(address); }};
        thread.registers.push_back(stop.pc);
        seek::Stack stack;
        for (const debuginfo::UnwoundFrame& frame : m_search.image().files().unwind(thread, kMostFrames)) {
            stack.push_back({frame.pc, frame.code, frame.cfa});
        }
        seek::ExecutedPlace found{
            .moment = {}, .stretch = {}, .stack = m_places.framesOf(stack), .instruction = {}};
        found.stretch.event = m_search.replays().reach({m_query.mark.calls})->event();
        found.hasMoment = false;
        return found;
    }

    seek::ExecutedPlace placeAt(const Mark& moment) {
        seek::ExecutedPlace found;
        found.moment = moment;
        const auto probe = m_search.replays().reach(found.moment);
        found.stack = m_places.framesOf(m_search.image().unwind(probe->tracee()));
        found.stretch.event = probe->event();
        seek::CodeMap code;
        if (const flow::Instruction* instruction = code.at(m_unpatched, probe->registers().pc())) {
            found.instruction = instruction->name;
        }
        if (probe->tracee().followsWorker()) {
            found.stretch.thread = numberOf(*probe, probe->registers().threadPointer());
            found.stretch.segment = found.moment.calls - segmentAfter(found.stretch.event);
        }
        return found;
    }

    std::uint64_t numberOf(const seek::Probe& probe, Address thread) {
        const std::int64_t offset = scan::libraryFacts(m_inquiry, m_search.replays()).slotOffset;
        return probe.memory().word(thread + Address(offset), sizeof(std::uint16_t));
    }

    Address pointerOfThread(std::uint64_t segment) {
        const auto probe = m_search.replays().reach(Mark::endOf(segment));
        for (const int thread : probe->tracee().otherThreads()) {
            const auto registers = probe->tracee().stopOther(thread);
            if (registers && numberOf(*probe, registers->threadPointer()) == m_request.stretch.thread) {
                return registers->threadPointer();
            }
        }
        throw SearchError("has no such thread there");
    }

    /// The number of the context's calls that are under way in a stack.
    [[nodiscard]] std::size_t enteredLevels(const seek::SourceStack& stack) const {
        std::size_t level = 0;
        while (level < stack.size() && level + 1 < m_request.lines.size() &&
               m_request.lines[level].holds(stack[level].file, stack[level].line)) {
            ++level;
        }
        return level;
    }

    /// Returns nothing unless all requested lines have code.
    std::optional<PathRecord> follow(const ContextSites& context, Goal goal, seek::Path& path) {
        path.levelsWithCode = context.levelsWithCode();
        if (path.levelsWithCode < m_request.lines.size()) {
            return std::nullopt;
        }
        PathRecord record = replay(context.sites(), goal, path);
        STOPLINE_LOG("path of ", record.decisions().size(), " decisions at ", context.sites().size(),
                     " sites after event ", m_request.stretch.event, "; the mark is at ", path.position);
        return record;
    }

    PathRecord replay(const std::vector<Site>& sites, Goal goal, seek::Path& path) {
        const seek::Stretch& stretch = m_request.stretch;
        const Mark mark = m_request.hasMark ? m_query.mark : Mark{UINT64_MAX};
        std::uint64_t segment = segmentAfter(stretch.event) + stretch.segment;
        SiteReader reader(sites, m_search.image(), m_request.mostRecords);
        std::optional<scan::TranslatedReplay> replay;
        const auto startAt = [&](const Mark& moment) {
            replay.emplace(m_inquiry, m_search.replays(), seek::Window{seek::Position::on(moment), mark},
                           reader, scan::ReplayOptions{.oneThread = true});
        };
        if (stretch.thread != 0) {
            startAt(seek::inThread(segment, m_request.hasMark ? mark.threadOfHops().pointer
                                                              : pointerOfThread(segment)));
        } else {
            startAt({segment});
            path.start = m_places.framesOf(reader.stack());
        }
        PathRecord record(sites, m_request.lines.size(), enteredLevels(path.start));
        const auto runTo = [&](const Mark& moment) {
            const bool arrived = replay->runTo(moment);
            record.add(reader.takeRecords());
            return arrived;
        };
        while (true) {
            record.beginAt(replay->moment());
            if (mark.calls == segment) {
                if (!runTo(mark)) {
                    throw SearchError("takes too many branches before that place");
                }
                path.position = record.decisions().size();
                path.ordinal = record.ordinal();
                const bool isEnough =
                    goal == Goal::Path ? path.position >= m_request.index : path.position > m_request.index;
                if (isEnough) {
                    return record;
                }
            }
            if (!runTo(replay->moment().then({Trigger::Kind::End})) || stretch.thread != 0 ||
                segment >= m_inquiry.context.end.calls) {
                return record;
            }
            if (startsRoot(++segment)) { // marks hold only in the replays of their own checkpoint
                startAt({segment});
            } else if (!runTo({segment})) {
                return record;
            }
            if (replay->probe().event() != stretch.event) {
                return record;
            }
        }
    }

    seek::Inquiry& m_inquiry;
    const seek::HistorySearch& m_search;
    const seek::Query& m_query;
    PathRequest m_request;
    seek::CallLog m_log;
    SourcePlaces& m_places;
    process::ProcessMemory m_unpatched;
};

} // namespace

SourcePlaces& PathQueries::placesOf(const seek::HistorySearch& search) {
    if (!m_places) {
        m_places.emplace(search.image());
    }
    return *m_places;
}

seek::ProgramFiles PathQueries::answer(seek::Inquiry& /*inquiry*/, const seek::HistorySearch& search,
                                       const seek::Query& /*query*/, const seek::FilesRequest& /*request*/) {
    return placesOf(search).files(search.replays().roots().back().slot->pid.load());
}

seek::SourceStack PathQueries::answer(seek::Inquiry& inquiry, const seek::HistorySearch& search,
                                      const seek::Query& /*query*/, const seek::OwnersRequest& request) {
    seek::SourceStack owners;
    for (const seek::LineRange& lines : request.lines) {
        inquiry.tick();
        owners.push_back({lines.file, lines.first, placesOf(search).ownerOf(lines)});
    }
    return owners;
}

seek::CallList PathQueries::answer(seek::Inquiry& inquiry, const seek::HistorySearch& search,
                                   const seek::Query& query, const seek::CallsRequest& request) {
    return PathSearch(inquiry, search, query, {}, placesOf(search)).calls(request.call);
}

seek::ExecutedPlace PathQueries::answer(seek::Inquiry& inquiry, const seek::HistorySearch& search,
                                        const seek::Query& query, const seek::PlaceRequest& request) {
    return PathSearch(inquiry, search, query, {}, placesOf(search)).placeOfCallOrMark(request.call);
}

seek::ExecutedPlace PathQueries::answer(seek::Inquiry& inquiry, const seek::HistorySearch& search,
                                        const seek::Query& query, const seek::StopPlaceRequest& /*request*/) {
    return PathSearch(inquiry, search, query, {}, placesOf(search)).placeOfStop();
}

std::optional<seek::Thrown> PathQueries::answer(seek::Inquiry& inquiry, const seek::HistorySearch& search,
                                                const seek::Query& query,
                                                const seek::LastThrowRequest& /*request*/) {
    return PathSearch(inquiry, search, query, {}, placesOf(search)).lastThrow();
}

std::optional<seek::Thrown> PathQueries::answer(seek::Inquiry& inquiry, const seek::HistorySearch& search,
                                                const seek::Query& query,
                                                const seek::OpenThrowRequest& request) {
    return PathSearch(inquiry, search, query, {}, placesOf(search)).openThrow(request.call);
}

seek::Path PathQueries::answer(seek::Inquiry& inquiry, const seek::HistorySearch& search,
                               const seek::Query& query, const seek::PathRequest& request) {
    return PathSearch(inquiry, search, query, request, placesOf(search)).recordPath();
}

seek::Spot PathQueries::answer(seek::Inquiry& inquiry, const seek::HistorySearch& search,
                               const seek::Query& query, const seek::BranchRequest& request) {
    return PathSearch(inquiry, search, query, request.path, placesOf(search)).findOnPath(Goal::Branch);
}

seek::Spot PathQueries::answer(seek::Inquiry& inquiry, const seek::HistorySearch& search,
                               const seek::Query& query, const seek::CounterpartRequest& request) {
    return PathSearch(inquiry, search, query, request.path, placesOf(search)).findOnPath(Goal::Counterpart);
}

} // namespace stopline::path
