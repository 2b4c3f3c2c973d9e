#include "replay/seeker/mechanisms/scan/intervals.h"
#include "replay/seeker/mechanisms/scan/translated_replay.h"
#include "replay/seeker/mechanisms/search/stops/python_search.h"
#include "replay/seeker/mechanisms/search/stops/site_conditions.h"
#include "replay/seeker/mechanisms/search/stops/stop_resolver.h"
#include "replay/seeker/mechanisms/search/stops/thread_search.h"
#include "replay/seeker/questions/lines/call_reader.h"
#include "replay/seeker/questions/lines/entry_finder.h"
#include "replay/seeker/questions/lines/line_questions.h"
#include "replay/seeker/questions/lines/open_call_reader.h"
#include "replay/seeker/questions/lines/source_index.h"
#include "replay/seeker/questions/python/python_calls.h"

namespace stopline::seek {

namespace {

constexpr const char* kWalkAdvice = "; check that the code was compiled with -g";

Mark shownMoment(const LineInquiry& asked) {
    return ThreadSearch(asked.inquiry, asked.search)
        .inOwnThread(resolveStop(asked.inquiry, asked.search, asked.stop));
}

Address entryOf(const StackFrame& frame) {
    return frame.function->entry();
}

bool isFrameOf(const std::string& function, const StackFrame& frame) {
    return frame.function != nullptr && frame.function->name() == function;
}

Stack::const_iterator chosenFrame(const Stack& stack, FrameChoice choice) {
    for (auto frame = stack.begin(); frame != stack.end(); ++frame) {
        const bool matches = choice.pc != 0 ? frame->pc == choice.pc : isFrameOf(choice.function, *frame);
        if (matches && frame->function != nullptr && choice.skipped-- == 0) {
            return frame;
        }
    }
    throw SearchError("does not have this call in a replay");
}

/// The frame is about to execute the instruction at its pc.
bool standsBeforeInstruction(const Stack& stack, const StackFrame& frame, const Mark& end) {
    return &frame == stack.data() && !end.endsWith(Trigger::Kind::End);
}

Position startOfCall(const HistorySearch& search, const StackFrame& frame, const Mark& end) {
    // A search does not count the instruction at its end.
    if (frame.pc == entryOf(frame) && !end.endsWith(Trigger::Kind::End)) {
        return Position::on(end);
    }
    const auto entered = search.last(end, search.inFrame(frame, {entryOf(frame)}));
    if (!entered) {
        throw search.nothingFound("start of this call");
    }
    return entered->hit.position;
}

/// The call was already under way at `from`, and in no recursion.
bool canResume(const LineInquiry& asked, const StackFrame& frame, const Mark& from, const Mark& end) {
    const HistorySearch& search = asked.search;
    if (from.calls <= search.replays().roots().front().firstSegment) {
        return false;
    }
    const Stack stack = search.at(from).stack;
    const auto innermost = std::ranges::find(stack, frame.function, &StackFrame::function);
    const auto hasEntry = [&](const Window& part) {
        return search.lastIn(part, search.inFrame(frame, {entryOf(frame)})).has_value();
    };
    return innermost != stack.end() && innermost->cfa == frame.cfa &&
           std::ranges::none_of(scan::intervalsOf(asked.inquiry, search.replays(), {Position::on(from), end}),
                                hasEntry);
}

class CallWalk {
  public:
    CallWalk(const LineInquiry& asked, CallReader& reader)
        : m_asked(asked), m_image(asked.search.image()), m_index(m_image, asked.inquiry.tick),
          m_reader(reader) {}

    WalkedCall ofShownPlace() {
        const HistorySearch& search = m_asked.search;
        const Mark end = shownMoment(m_asked);
        const Stack stack = search.at(end).stack;
        if (const PythonSearch python(search); python.covers(stack) || python.isLine(stack.front().pc)) {
            return PythonCalls(m_asked.inquiry, search)
                .walkCurrent(scan::windowOf(m_asked.inquiry, search, {}, end));
        }
        const StackFrame* frame = authorFrame(stack);
        if (frame == nullptr) {
            throw SearchError(std::string("is in no compiled function with source lines") + kWalkAdvice);
        }
        follow(*frame);
        const std::string name = m_image.functionAt(entryOf(*frame))->name();
        WalkedCall call = replay({startOfCall(search, *frame, end), end}, name);
        if (standsBeforeInstruction(stack, *frame, end) && frame->pc == frame->function->body &&
            call.arguments.empty()) {
            call.arguments = search.replays().look(
                end, [&](Probe& probe) { return m_reader.argumentsAt(frame->pc, viewOfHit({}, probe)); });
        }
        return call;
    }

    void follow(const StackFrame& frame) {
        if (isOptimisedAt(m_image.files(), frame.code)) {
            m_reader.listStatements(m_index.statementsBeside(frame.code));
        }
        addFunction(*m_image.functionAt(entryOf(frame)));
        m_reader.requireFrame(frame.cfa - sizeof(Address));
    }

    WalkedCall byNumber(const WalkRequest& request) {
        if (PythonSearch(m_asked.search).present() && m_index.functionsNamed(request.function).empty()) {
            return PythonCalls(m_asked.inquiry, m_asked.search)
                .walkByNumber(m_asked.window(request.range), request);
        }
        const std::set<Address> entries = findEntries(request);
        const auto callsIn = [&entries](const scan::CodeCounts& counts) {
            std::uint64_t sum = 0;
            for (const Address entry : entries) {
                sum += counts.at(entry);
            }
            return sum;
        };
        const RangeCounts counts = m_asked.count(request.range);
        const std::uint64_t calls = callsIn(counts.code);
        const std::uint64_t number = request.number != 0 ? request.number : calls;
        if (number == 0 || number > calls) {
            throw SearchError(
                "has made " + std::to_string(calls) + " calls of " + request.function +
                (m_reader.result().isBlurred ? ", apart from inlined ones; a debug build has them all" : ""));
        }
        std::uint64_t earlier = number - 1;
        auto interval = counts.intervals.begin();
        for (; earlier >= callsIn((*interval)->code); ++interval) {
            earlier -= callsIn((*interval)->code);
        }
        const Position start = aimAt(**interval, entries, earlier);
        WalkedCall call = replay({start, counts.intervals.back()->window.to}, request.function);
        call.number = number;
        call.calls = calls;
        return call;
    }

    WalkedCall replay(const Window& whole, const std::string& name) {
        Replays& replays = m_asked.search.replays();
        for (const Window& window : scan::intervalsOf(m_asked.inquiry, replays, whole)) {
            if (!scan::TranslatedReplay(m_asked.inquiry, replays, window, m_reader).runTo(window.to)) {
                break;
            }
        }
        WalkedCall call = m_reader.result();
        call.function = name;
        return call;
    }

  private:
    /// Lets the reader take the call after `earlier` ones of the interval, and returns the start of its
    /// replay.
    Position aimAt(const IntervalCounts& interval, const std::set<Address>& entries, std::uint64_t earlier) {
        const Window& window = interval.window;
        EntryFinder finder(entries);
        scan::TranslatedReplay(m_asked.inquiry, m_asked.search.replays(), window, finder).runTo(window.to);
        const std::optional<EntryFinder::Entry> entry = finder.find(earlier);
        if (!entry) {
            throw SearchError("makes fewer calls of this function in some replays; look for a data race");
        }
        // The taps also run in the calls that are skipped, so a later start saves time. A worker can still be
        // in an earlier segment's call there.
        if (entry->thread == 0 && entry->segment > window.from.at.calls) {
            m_reader.skipEntries(entry->thread, entry->earlierInSegment);
            return Position::on({entry->segment});
        }
        m_reader.skipEntries(entry->thread, entry->earlierInReplay);
        return window.from;
    }

    std::set<Address> findEntries(const WalkRequest& request) {
        const std::vector<SourceIndex::Definition> definitions = m_index.functionsNamed(request.function);
        if (definitions.empty()) {
            throw SearchError("has no compiled function `" + request.function + "`" + kWalkAdvice);
        }
        std::set<Address> entries;
        for (const SourceIndex::Definition& one : definitions) {
            entries.insert(one.entries.begin(), one.entries.end());
        }
        if (entries.empty()) {
            throw SearchError("has " + request.function +
                              " only inlined into its callers; use `values`, or a debug build");
        }
        for (const Address entry : entries) {
            addFunction(*m_image.functionAt(entry));
        }
        return entries;
    }

    void addFunction(const Function& function) {
        m_reader.addFunction(function);
        for (const Function* other : m_index.functionsWith({*function.rows.front().file, 1, INT_MAX})) {
            if (other->hotPart == function.begin) {
                m_reader.addFunction(*other);
            } else if (other->symbol.starts_with(function.symbol + "._omp_fn") ||
                       other->symbol.starts_with(function.symbol + ".omp_outlined")) {
                m_asked.inquiry.doubts.insert("has parallel regions in this function, whose lines are not "
                                              "listed; use `counts` and `values`");
            }
        }
    }

    const LineInquiry& m_asked;
    ProgramImage& m_image;
    SourceIndex m_index;
    CallReader& m_reader;
};

} // namespace

WalkedCall walkCall(const LineInquiry& asked, const WalkRequest& request) {
    CallReader reader(asked.search.image(), asked.checkpoint(), asked.inquiry.tick);
    CallWalk walk(asked, reader);
    return request.function.empty() ? walk.ofShownPlace() : walk.byNumber(request);
}

CallReading readCall(const LineInquiry& asked, const ReadingRequest& request) {
    const HistorySearch& search = asked.search;
    const Mark end = shownMoment(asked);
    if (request.frame.isPython) {
        return PythonCalls(asked.inquiry, search)
            .read(scan::windowOf(asked.inquiry, search, {}, end), request);
    }
    const Stack stack = search.at(end).stack;
    const auto frame = chosenFrame(stack, request.frame);
    const std::string name = frame->function->name();
    OpenCallReader reader(search.image(), asked.checkpoint(), asked.inquiry.tick, request);
    CallWalk walk(asked, reader);
    const Mark recent = ReadingRequest::recentStart(end);
    const bool isMidway =
        request.onlyRecent && frame->pc != entryOf(*frame) && canResume(asked, *frame, recent, end);
    walk.follow(*frame);
    reader.begin(isMidway);
    walk.replay({isMidway ? Position::on(recent) : startOfCall(search, *frame, end), end}, name);
    if (standsBeforeInstruction(stack, *frame, end) &&
        (reader.isCurrentRow(frame->pc) || frame->pc == frame->function->body)) {
        search.replays().look(end, [&](Probe& probe) {
            reader.endBefore(frame->pc, viewOfHit({}, probe));
            return true;
        });
    }
    CallReading reading = reader.finish();
    reading.frame = {0, name,
                     std::uint64_t(std::count_if(stack.begin(), frame, std::bind_front(isFrameOf, name)))};
    return reading;
}

} // namespace stopline::seek
