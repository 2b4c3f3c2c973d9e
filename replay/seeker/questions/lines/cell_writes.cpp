#include "replay/seeker/mechanisms/probe/python_memory.h"
#include "replay/seeker/mechanisms/scan/intervals.h"
#include "replay/seeker/mechanisms/search/call_log.h"
#include "replay/seeker/mechanisms/search/stops/python_search.h"
#include "replay/seeker/mechanisms/search/stops/stop_resolver.h"
#include "replay/seeker/questions/lines/line_questions.h"
#include "replay/seeker/questions/origins/allocation_search.h"
#include "replay/seeker/questions/origins/python_reference.h"
#include "replay/seeker/questions/python/reference_writes.h"

namespace stopline::seek {

namespace {

/// Lists the writes to a cell with a watchpoint, from the latest interval back to the variable's birth.
class WriteSearch {
  public:
    WriteSearch(const LineInquiry& asked, const WriteRequest& request)
        : m_inquiry(asked.inquiry), m_search(asked.search), m_image(asked.search.image()), m_request(request),
          m_python(asked.search), m_log(m_inquiry, m_search.replays()),
          m_end(resolveStop(m_inquiry, m_search, asked.stop)) {}

    WriteList run() {
        Window life = scan::windowOf(m_inquiry, m_search, m_request.range, m_end);
        if (m_request.isInReplay && isPythonReference(m_search, m_end, m_request.cell)) {
            return ofReference(life);
        }
        if (m_request.range.from.before != 0 || life.from.at.calls != 0) {
            m_list.begin = WriteList::Begin::Range;
        }
        findBirth(life);
        if (m_list.begin == WriteList::Begin::Range) {
            scan::doubtLateStart(m_inquiry, m_search.replays(), m_request.range);
        }
        // A heap address is carried from checkpoint to checkpoint, also through the time after the range.
        const Window later{Position::on({life.to.calls}), m_end};
        if (carryThrough(later, [](const Window&) { return true; })) {
            carryThrough(life, [this](const Window& window) { return listWrites(window); });
        }
        return m_list;
    }

  private:
    static constexpr std::size_t kMostWrites = 10'000;

    WriteList ofReference(const Window& range) const {
        WriteList list = findReferenceWrites(m_inquiry, m_search,
                                             scan::windowOf(m_inquiry, m_search, {}, m_end), m_request.cell);
        if (list.begin == WriteList::Begin::Range) {
            m_inquiry.doubts.insert("had it already at MPI_Init, or at its oldest checkpoint");
        }
        if (m_request.range.from.before != 0) { // Python's steps begin at MPI calls
            std::erase_if(list.writes, [&range](const Write& one) {
                return one.spot.moment.calls <= range.from.at.calls || one.spot.moment.calls > range.to.calls;
            });
            list.begin = list.begin == WriteList::Begin::Limit ? list.begin : WriteList::Begin::Range;
        }
        return list;
    }

    void findBirth(Window& life) {
        std::optional<Wanted> entry;
        m_watched = m_search.replays().look(m_end, [&](Probe& probe) {
            const Cell& cell = m_request.cell;
            const auto address = m_request.isInReplay ? cell.address
                                                      : addressInProbe(m_inquiry, m_image, probe,
                                                                       cell.address, cell.bytes.size());
            if (!address) {
                throw SearchError(
                    "has this value in memory that cannot be found in a replay; it may be freed or shared");
            }
            const Stack stack = m_image.unwind(probe.tracee());
            if (m_python.covers(stack) &&
                (smallBlockAt(probe.memory(), *address) || m_image.isFixed(probe.memory(), *address))) {
                throw SearchError(
                    "has a Python number there, which is replaced and not written; use `origin` or `values`");
            }
            if (const StackFrame* owner = frameHolding(stack, probe.registers().sp(), *address)) {
                entry = m_search.inFrame(*owner, {owner->function->begin});
            }
            return m_search.watch(probe, *address, cell.bytes.size());
        });
        std::optional<Found> birth;
        if (entry) {
            birth = m_search.last(m_end, *entry);
        } else if (m_watched.front().lineage != 0) {
            if (const auto block =
                    AllocationSearch(m_inquiry, m_search).lastBefore(m_end, m_watched.front().address)) {
                birth = block->found;
            }
        }
        if (birth && birth->moment().calls >= life.from.at.calls) {
            life.from = birth->hit.position;
            m_list.begin = entry ? WriteList::Begin::Call : WriteList::Begin::Allocation;
            m_list.birth = authorsSpot(m_image, *birth);
        }
    }

    bool carryThrough(const Window& whole, const std::function<bool(const Window&)>& visit) {
        for (auto windows = scan::intervalsOf(m_inquiry, m_search.replays(), whole); !windows.empty();
             windows.pop_back()) {
            if (!m_search.carryInto(windows.back(), m_watched)) {
                m_list.begin = WriteList::Begin::Lost;
                return false;
            }
            if (!visit(windows.back())) {
                return false;
            }
        }
        return true;
    }

    [[nodiscard]] std::string valueIn(const Probe& probe) const {
        return probe.memory().read(m_watched.front().address, m_request.cell.bytes.size());
    }

    /// The function of MPI or of a library that the program has called.
    [[nodiscard]] std::string calleeIn(const Stack& stack) const {
        const StackFrame* author = authorFrame(stack);
        if (author == &stack.front()) {
            return {};
        }
        for (const StackFrame& frame : stack) {
            std::string name = m_image.nameAt(frame.code);
            if (name.starts_with("MPI_") || name.starts_with("PMPI_")) {
                return name.substr(name.find('M'));
            }
            if (&frame + 1 == author) {
                return name;
            }
        }
        return {};
    }

    [[nodiscard]] Write describe(const Hit& hit, Probe& probe, const Mark& moment) const {
        const Tracee& tracee = probe.tracee();
        Stack stack =
            m_image.unwind(tracee, hit.threadPc != 0 ? tracee.otherRegisters() : tracee.registers());
        --stack.front().code; // a watchpoint fires after its instruction
        Write write{authorsSpot(m_image, {{{}, Position::on(moment)}, stack, probe.event()}), valueIn(probe),
                    calleeIn(stack)};
        if (m_python.covers(stack)) {
            PythonSearch::addPlace(probe, write.spot);
        }
        for (const StackFrame& frame : stack) {
            if (frame.function != nullptr) {
                const Row& row = frame.function->rowAt(frame.code);
                write.stack.insert(write.stack.begin(), {*row.file, row.line});
            }
        }
        if (hit.inCall) {
            const trace::CallRecord* call = m_log.record(moment.calls + 1);
            write.spot.event = call != nullptr ? call->event : write.spot.event;
            write.spot.pc = 0;
        }
        return write;
    }

    /// False if there are too many.
    bool listWrites(const Window& window) {
        std::vector<Write> writes;
        auto probe = m_search.replays().reach(window.from.at);
        std::string known = valueIn(*probe);
        Mark start = window.from.at;
        std::map<Address, std::uint64_t> counts; // of all threads since `start`
        Walk walk(*probe, window.from, window.to, {{}, m_watched});
        while (const std::optional<Hit> hit = walk.next()) {
            if (writes.size() + m_list.writes.size() == kMostWrites) {
                probe.reset();
                addLastWrite(window);
                return false;
            }
            if (hit->position.at.calls != start.calls) {
                start = {hit->position.at.calls};
                counts.clear();
            }
            Trigger shared = hit->trigger;
            shared.kind = Trigger::Kind::SharedWrite;
            const std::uint64_t ordinal = ++counts[shared.address];
            const Mark moment = hit->threadPc != 0 ? start.then(shared, ordinal) : hit->position.at;
            if (!writes.empty() && writes.back().spot.moment == moment) { // a copy can store an element twice
                writes.pop_back();
            }
            writes.push_back(describe(*hit, *probe, moment));
            known = writes.back().bytes;
        }
        if (valueIn(*probe) != known) {
            m_inquiry.doubts.insert("has also changed it without an instruction before event " +
                                    std::to_string(probe->event() + 1) + ", as a system call does");
        }
        m_list.writes.insert(m_list.writes.begin(), writes.begin(), writes.end());
        return true;
    }

    void addLastWrite(const Window& window) {
        m_list.begin = WriteList::Begin::Limit;
        const auto last = m_search.lastIn(window, {{{}, m_watched}});
        if (last && !last->hit.inCall && last->hit.threadPc == 0) {
            m_list.writes.insert(
                m_list.writes.begin(),
                describe(last->hit, *m_search.replays().reach(last->moment()), last->moment()));
        }
    }

    Inquiry& m_inquiry;
    const HistorySearch& m_search;
    ProgramImage& m_image;
    const WriteRequest& m_request;
    PythonSearch m_python;
    CallLog m_log;
    Mark m_end;
    std::vector<Trigger> m_watched;
    WriteList m_list;
};

} // namespace

WriteList findWrites(const LineInquiry& asked, const WriteRequest& request) {
    return WriteSearch(asked, request).run();
}

} // namespace stopline::seek
