#include "gdbmi/base/process/process_memory.h"
#include "replay/seeker/mechanisms/probe/python_memory.h"
#include "replay/seeker/mechanisms/scan/intervals.h"
#include "replay/seeker/mechanisms/search/call_log.h"
#include "replay/seeker/mechanisms/search/stops/python_search.h"
#include "replay/seeker/mechanisms/search/stops/site_conditions.h"
#include "replay/seeker/mechanisms/search/stops/stop_resolver.h"
#include "replay/seeker/questions/lines/line_questions.h"
#include "replay/seeker/questions/lines/named_cell.h"
#include "replay/seeker/questions/lines/source_values.h"
#include "replay/seeker/questions/lines/write_walk.h"
#include "replay/seeker/questions/origins/allocation_search.h"
#include "replay/seeker/questions/origins/python_reference.h"
#include "replay/seeker/questions/origins/shared_store.h"
#include "replay/seeker/questions/python/reference_writes.h"

namespace stopline::seek {

namespace {

struct WriteLimit {
    std::size_t most = 0;
    /// Finding the last write of an interval that has too many takes another replay.
    bool listsLast = false;
};

/// Lists the writes to a cell with a watchpoint, from the latest interval back to the variable's birth.
class WriteSearch {
  public:
    WriteSearch(const LineInquiry& asked, const WriteRequest& request, Mark end, WriteLimit limit)
        : m_inquiry(asked.inquiry), m_search(asked.search), m_image(asked.search.image()), m_request(request),
          m_python(asked.search), m_log(m_inquiry, m_search.replays()), m_end(std::move(end)), m_limit(limit),
          m_unpatched(asked.checkpoint()) {}

    WriteList run() {
        const Window range = scan::windowOf(m_inquiry, m_search, m_request.range, m_end);
        Window life = range;
        if (m_request.isInReplay && isPythonReference(m_search, m_end, m_request.cell)) {
            return ofReference(life);
        }
        if (m_request.range.from.before != 0 || life.from.at.calls != 0) {
            m_list.begin = WriteList::Begin::Range;
        }
        const std::optional<Allocation> block = findBirth(life);
        // A heap address is carried from checkpoint to checkpoint, also through the time after the range.
        const Window later{Position::on({life.to.calls}), m_end};
        if (carryThrough(later, [](const Window&) { return true; }) && listWritesIn(life) && block) {
            listBeforeRealloc(*block, range);
        }
        if (m_list.begin == WriteList::Begin::Range) {
            scan::doubtLateStart(m_inquiry, m_search.replays(), m_request.range);
        }
        return m_list;
    }

    [[nodiscard]] const Mark& end() const { return m_end; }
    // These are known after run().
    [[nodiscard]] const NamedCell& name() const { return m_name; }
    /// The calls of realloc that the list has passed.
    [[nodiscard]] std::size_t reallocations() const { return m_reallocations; }

  private:
    [[nodiscard]] Spot spotOfBirth(const Found& birth) const {
        Spot spot = authorsSpot(m_image, birth);
        if (m_python.covers(birth.stack)) {
            PythonSearch::addPlace(*m_search.replays().reach(birth.moment()), spot);
        }
        return spot;
    }

    bool listWritesIn(const Window& life) {
        return carryThrough(life, [this](const Window& window) { return listWrites(window); });
    }

    /// Goes on in the blocks from which realloc has taken the cell.
    void listBeforeRealloc(Allocation block, const Window& range) {
        while (block.block.old != 0 && block.found.moment().calls <= range.to.calls) {
            Window life{range.from, AllocationSearch(m_inquiry, m_search).startOfRealloc(block)};
            const auto old = AllocationSearch(m_inquiry, m_search).lastBefore(life.to, block.block.old);
            if (old && block.offset() >= old->block.bytes) {
                return;
            }
            const Address address = block.block.old + block.offset();
            m_watched = m_search.replays().look(life.to, [&](Probe& probe) {
                return m_search.watch(probe, address, m_request.cell.bytes.size());
            });
            ++m_reallocations;
            const bool isInRange = old && old->found.moment().calls >= range.from.at.calls;
            m_list.begin = isInRange ? WriteList::Begin::Allocation : WriteList::Begin::Range;
            if (isInRange) {
                life.from = old->found.hit.position;
                m_list.birth = spotOfBirth(old->found);
            }
            if (!listWritesIn(life) || !isInRange) {
                return;
            }
            const std::uint64_t offset = block.offset();
            block = *old;
            block.block.address = block.block.begin + offset;
        }
    }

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

    /// Returns the heap block, if the life begins with it.
    std::optional<Allocation> findBirth(Window& life) {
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
                entry = m_search.inFrame(*owner, {owner->function->entry()});
            }
            if (!m_python.covers(stack)) {
                m_name = NamedCell::find(m_image, probe, m_request.expression, *address, cell.bytes.size());
            }
            return m_search.watch(probe, *address, cell.bytes.size());
        });
        std::optional<Found> birth;
        std::optional<Allocation> block;
        if (entry) {
            birth = m_search.last(m_end, *entry);
        } else if (m_watched.front().lineage != 0) {
            block = AllocationSearch(m_inquiry, m_search).lastBefore(m_end, m_watched.front().address);
            birth = block ? std::optional(block->found) : std::nullopt;
        }
        if (!birth || birth->moment().calls < life.from.at.calls) {
            return std::nullopt;
        }
        life.from = birth->hit.position;
        m_list.begin = entry ? WriteList::Begin::Call : WriteList::Begin::Allocation;
        m_list.birth = spotOfBirth(*birth);
        return block;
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
        const std::string bytes = probe.memory().read(m_watched.front().address, m_request.cell.bytes.size());
        return m_name.field ? m_name.field->valueIn(bytes) : bytes;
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

    [[nodiscard]] Stack stackOf(const Hit& hit, Probe& probe) const {
        const Tracee& tracee = probe.tracee();
        Stack stack =
            m_image.unwind(tracee, hit.threadPc != 0 ? tracee.otherRegisters() : tracee.registers());
        --stack.front().code; // a watchpoint fires after its instruction
        return stack;
    }

    /// Gives a write the statement that has assigned the cell, if several share the store.
    void settleSharedStore(const Hit& hit, Probe& probe, Address end, Spot& spot) {
        const SharedStore& store =
            m_stores.try_emplace(end, m_image, m_unpatched, m_code, end, m_request.cell.bytes.size())
                .first->second;
        std::vector<int> lines = store.linesFor(m_watched.front().address, viewOfHit(hit, probe));
        if (lines.size() != 1 && !store.linesOfVariable().empty()) {
            lines = store.linesOfVariable();
        }
        lines = lines.empty() ? store.branches() : lines;
        std::string others;
        for (std::size_t i = 1; i < lines.size(); ++i) {
            others += (i == 1 ? "" : " or ") + std::to_string(lines[i]);
        }
        spot.line = lines.empty() ? spot.line : lines.front();
        if (!others.empty()) {
            m_inquiry.doubts.insert("has one store for several statements, so the writes at line " +
                                    std::to_string(spot.line) + " may be at line " + others + " instead");
        }
    }

    [[nodiscard]] Write describe(const Hit& hit, Probe& probe, const Stack& stack, const Mark& moment) {
        Write write{authorsSpot(m_image, {{{}, Position::on(moment)}, stack, probe.event()}), valueIn(probe),
                    calleeIn(stack)};
        if (m_python.covers(stack)) {
            PythonSearch::addPlace(probe, write.spot);
        } else if (authorFrame(stack) == &stack.front()) {
            settleSharedStore(hit, probe, stack.front().pc, write.spot);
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

    /// The write has rewritten the cell of a bit field for the sake of another member.
    [[nodiscard]] bool isForOtherMember(const Write& write, const std::string& old) {
        const auto statement =
            m_name.field && write.bytes == old ? m_statements.statementOf(write.spot) : std::nullopt;
        return statement && m_name.field->isSparedBy(*statement);
    }

    /// Another thread's stores have moments of their own, also within one MPI call.
    [[nodiscard]] static bool continuesCallOfThread(const Write& earlier, const Write& later) {
        return later.by.starts_with("MPI_") && later.by == earlier.by &&
               later.spot.event == earlier.spot.event &&
               later.spot.moment.calls == earlier.spot.moment.calls && later.spot.line == earlier.spot.line;
    }

    /// False if there are too many.
    bool listWrites(const Window& window) {
        std::vector<Write> writes;
        auto probe = m_search.replays().reach(window.from.at);
        std::string known = valueIn(*probe);
        WriteWalk walk(*probe, window, m_watched);
        Address thread = 0; // of the latest write
        while (const std::optional<WriteWalk::Store> store = walk.next()) {
            const Stack stack = stackOf(store->hit, *probe);
            Write write = describe(store->hit, *probe, stack, store->moment);
            if (isForOtherMember(write, std::exchange(known, write.bytes))) {
                continue;
            }
            // A copy can store an element twice, or in parts.
            const bool isSameWorker =
                std::exchange(thread, store->hit.thread) == store->hit.thread && store->hit.threadPc != 0;
            if (!writes.empty() && (store->continuesCall || writes.back().spot.moment == store->moment ||
                                    (isSameWorker && continuesCallOfThread(writes.back(), write)))) {
                writes.pop_back();
            }
            if (writes.size() + m_list.writes.size() == m_limit.most) {
                m_list.begin = WriteList::Begin::Limit;
                probe.reset();
                if (m_limit.listsLast) {
                    addLastWrite(window);
                }
                return false;
            }
            writes.push_back(std::move(write));
            if (const StackFrame* author = authorFrame(stack);
                author != nullptr && author != &stack.front() && stack.front().function == nullptr &&
                !m_python.covers(stack)) {
                walk.continueUntilReturn(programFrame(stack)->pc);
            }
        }
        if (walk.sawRivals()) {
            m_inquiry.doubts.insert("has threads that write it at the same time, so a row can show the value "
                                    "of a later write");
        }
        if (valueIn(*probe) != known) {
            m_inquiry.doubts.insert("has also changed it without an instruction before event " +
                                    std::to_string(probe->event() + 1) + ", as a system call does");
        }
        m_list.writes.insert(m_list.writes.begin(), writes.begin(), writes.end());
        return true;
    }

    void addLastWrite(const Window& window) {
        const auto last = m_search.lastIn(window, {{{}, m_watched}});
        if (last && !last->hit.inCall && last->hit.threadPc == 0) {
            const auto probe = m_search.replays().reach(last->moment());
            m_list.writes.insert(m_list.writes.begin(),
                                 describe(last->hit, *probe, stackOf(last->hit, *probe), last->moment()));
        }
    }

    Inquiry& m_inquiry;
    const HistorySearch& m_search;
    ProgramImage& m_image;
    const WriteRequest& m_request;
    PythonSearch m_python;
    CallLog m_log;
    Mark m_end;
    WriteLimit m_limit;
    process::ProcessMemory m_unpatched;
    CodeMap m_code;
    StatementValues m_statements{m_image};
    std::map<Address, SharedStore> m_stores; ///< by their ends
    NamedCell m_name;
    std::size_t m_reallocations = 0;
    std::vector<Trigger> m_watched;
    WriteList m_list;
};

/// The pointer to the cell has had other targets than the blocks of its reallocations.
bool hasPointedElsewhere(const LineInquiry& asked, const WriteRequest& request, const WriteSearch& cell) try {
    constexpr std::size_t kMostWrites = 200;
    const std::string null(sizeof(Address), '\0');
    const WriteRequest pointer{
        .range = request.range, .cell = {cell.name().pointer, null}, .isInReplay = true};
    const WriteList list = WriteSearch(asked, pointer, cell.end(), {.most = kMostWrites}).run();
    std::set<std::string> targets;
    for (const Write& write : list.writes) {
        targets.insert(write.bytes);
    }
    targets.erase(null);
    return list.begin == WriteList::Begin::Limit || targets.size() > 1 + cell.reallocations();
} catch (const SearchError&) {
    return false;
}

} // namespace

WriteList findWrites(const LineInquiry& asked, const WriteRequest& request) {
    constexpr std::size_t kMostWrites = 10'000;
    WriteSearch search(asked, request, resolveStop(asked.inquiry, asked.search, asked.stop),
                       {.most = kMostWrites, .listsLast = true});
    WriteList list = search.run();
    if (search.name().pointer != 0) {
        const Doubts doubts = asked.inquiry.doubts; // those about the pointer do not matter
        const bool hasMoved = hasPointedElsewhere(asked, request, search);
        asked.inquiry.doubts = doubts;
        if (hasMoved) {
            asked.inquiry.doubts.insert("has had " + request.expression +
                                        " in other memory too, as after a swap of arrays; the list has only "
                                        "the writes to its present memory, under any name");
        }
    }
    return list;
}

} // namespace stopline::seek
