#include "replay/seeker/questions/python/reference_writes.h"

#include "gdbmi/base/process/process_memory.h"
#include "replay/seeker/mechanisms/probe/python_memory.h"
#include "replay/seeker/mechanisms/scan/intervals.h"
#include "replay/seeker/questions/origins/allocation_search.h"
#include "replay/seeker/questions/origins/operand_search.h"
#include "replay/seeker/questions/origins/python_reference.h"
#include "replay/seeker/questions/process_state/python_reader.h"
#include "replay/seeker/questions/python/python_calls.h"

#include <algorithm>
#include <utility>

namespace stopline::seek {

namespace {

/// A container shows no contents, because later statements can change them.
std::string textOfObjectAt(Probe& probe, Address object) {
    constexpr std::size_t kLongest = 60;
    verify::AddressSpace space(probe.tracee().pid());
    const auto layout =
        readControl<trace::PythonLayout>(probe.memory(), offsetof(trace::PythonControl, layout));
    const verify::PythonObject found = verify::PythonReader(space, layout).read(object);
    if (found.type == "bool") {
        return found.text == "0" ? "False" : "True";
    }
    if (found.type.starts_with("numpy.bool")) {
        constexpr Address kValue = 16;
        return probe.memory().word(object + kValue, 1) == 0 ? "False" : "True";
    }
    if (found.type == "NoneType") {
        return "None";
    }
    if (found.text.empty() || found.data.begin != 0) {
        return '<' + found.type + '>';
    }
    return found.text.size() <= kLongest ? found.text : found.text.substr(0, kLongest) + "...";
}

/// Watches the word that refers to the object. Its life begins with its call, or when it was last cleared or
/// its block freed. A container that grows moves its references, and the search then goes on at the old word.
class ReferenceSearch {
  public:
    ReferenceSearch(Inquiry& inquiry, const HistorySearch& search, Window history)
        : m_inquiry(inquiry), m_search(search), m_history(std::move(history)) {}

    WriteList run(Cell cell) {
        OperandSearch operands(m_inquiry, m_search, 0);
        for (Mark end = m_history.to;;) {
            listLife(end, cell.address);
            if (!m_isLocal) {
                m_inquiry.doubts.insert(
                    "runs Python, which may skip the write when the same object is assigned again");
            }
            if (m_list.begin != WriteList::Begin::Allocation || !m_first) {
                return m_list;
            }
            m_list.birth = m_list.writes.front().spot;
            const auto source =
                sourceOfReference(m_search, operands, m_search.at(m_list.birth.moment), *m_first);
            if (!source) {
                return m_list;
            }
            m_inquiry.doubts.insert(
                "has moved or copied its container; the earlier writes went to the original");
            m_list.writes.erase(m_list.writes.begin());
            end = source->moment;
            cell = source->cell;
        }
    }

  private:
    static constexpr std::size_t kMostWrites = 2000;

    Window findLife(const Mark& end, Address slot) {
        Window life{m_history.from, end};
        m_list.begin = WriteList::Begin::Range;
        const auto frames = m_search.replays().look(end, [&](Probe& probe) {
            m_watched = m_search.watch(probe, slot, sizeof slot);
            m_block = smallBlockAt(probe.memory(), slot);
            m_finalText = textOfObjectAt(probe, objectIn(probe));
            return pythonFramesOf(probe.memory());
        });
        const auto owner = std::ranges::find_if(
            frames, [slot](const PythonFrame& one) { return slot - one.address < one.bytes; });
        m_isLocal = owner != frames.end();
        if (m_isLocal) {
            const auto call =
                PythonCalls(m_inquiry, m_search).openAt(life, std::uint64_t(owner - frames.begin()) + 1);
            if (call.first.number != 0) {
                life.from = Position::on({call.first.calls});
                m_callBegin = call.first;
                m_list.begin = WriteList::Begin::Call;
                m_list.birth.function = call.function;
            }
        } else if (!m_block) {
            if (const auto block = AllocationSearch(m_inquiry, m_search).lastBefore(end, slot)) {
                life.from = block->found.hit.position;
                m_list.begin = WriteList::Begin::Allocation;
            }
        }
        return life;
    }

    void listLife(const Mark& end, Address slot) {
        m_first.reset();
        const Window life = findLife(end, slot);
        for (auto windows = scan::intervalsOf(m_inquiry, m_search.replays(), life); !windows.empty();
             windows.pop_back()) {
            if (!m_search.carryInto(windows.back(), m_watched)) {
                m_list.begin = WriteList::Begin::Lost;
                return;
            }
            if (!listWrites(windows.back())) {
                return;
            }
        }
    }

    [[nodiscard]] Address objectIn(const Probe& probe) const {
        return probe.memory().word(m_watched.front().address) &
               ~Address{3}; // without the flags of Python 3.14
    }

    /// The allocator's list of free blocks is about to get this block.
    [[nodiscard]] static bool isBeingFreed(const process::ProcessMemory& memory, Address block) {
        const auto minor = readControl<std::uint64_t>(memory, offsetof(trace::PythonControl, layout.minor));
        const Address poolBytes = minor < 10 ? 4096 : 16384;
        const Address firstFree = memory.word(block / poolBytes * poolBytes + sizeof(Address));
        return firstFree == block || firstFree == memory.word(block);
    }

    [[nodiscard]] bool precedesCall(const Probe& probe, const Hit& hit) const {
        const auto now =
            readControl<trace::PythonVisit>(probe.memory(), offsetof(trace::PythonControl, current));
        return hit.position.at.calls == m_callBegin.calls &&
               (now.calls != m_callBegin.calls || now.number < m_callBegin.number);
    }

    /// False if the list begins in this window.
    bool listWrites(const Window& window) {
        const Trigger slot = m_watched.front();
        std::vector<Trigger> watched{slot};
        if (!m_isLocal && m_block && m_block->before != 0) {
            watched.emplace_back(slot).address -= m_block->before;
        }
        std::uint64_t writes = 0;
        std::uint64_t earlier = 0; // than the life
        auto probe = m_search.replays().reach(window.from.at);
        bool isBorn = !m_isLocal && objectIn(*probe) == 0;
        for (Walk walk(*probe, window.from, window.to, {{}, watched});
             const std::optional<Hit> hit = walk.next();) {
            const bool isOfSlot = hit->trigger.address == slot.address;
            const bool isOfBlock = m_block && hit->trigger.address == watched.back().address;
            writes += isOfSlot ? 1 : 0;
            if (m_isLocal) {
                earlier = precedesCall(*probe, *hit) ? writes : earlier;
            } else if ((isOfSlot && objectIn(*probe) == 0) ||
                       (isOfBlock && isBeingFreed(probe->memory(), hit->trigger.address))) {
                earlier = writes;
                isBorn = true;
            }
        }
        probe.reset();
        // The last write before the call's first line passes an argument, or clears another variable.
        const bool beginsCall = m_isLocal && earlier > 0;
        earlier -= beginsCall ? 1 : 0;
        const std::size_t room = kMostWrites - m_list.writes.size();
        const bool overflows = writes - earlier > room;
        if (writes > earlier) {
            describeWrites(window, overflows ? writes - room : earlier);
        }
        if (overflows || isBorn) {
            m_list.begin = overflows ? WriteList::Begin::Limit : WriteList::Begin::Allocation;
        }
        return !overflows && !isBorn && !beginsCall;
    }

    void describeWrites(const Window& window, std::uint64_t skipped) {
        std::vector<Write> writes;
        const Address slot = m_watched.front().address;
        const auto probe = m_search.replays().reach(window.from.at);
        std::uint64_t seen = 0;
        for (Walk walk(*probe, window.from, window.to, {{}, m_watched});
             const std::optional<Hit> hit = walk.next();) {
            if (++seen <= skipped || objectIn(*probe) == 0) {
                continue;
            }
            if (hit->threadPc != 0 || hit->inCall) {
                throw SearchError("has assigned it in another thread, or in a callback of MPI");
            }
            if (writes.empty()) {
                m_first = Cell{slot, probe->memory().read(slot, sizeof slot)};
            }
            Write& write =
                writes.emplace_back(Write{{hit->position.at, probe->event(), probe->registers().pc()},
                                          textOfObjectAt(*probe, objectIn(*probe))});
            PythonSearch::addPlace(*probe, write.spot);
        }
        if (!writes.empty() && m_finalText && writes.back().bytes != *std::exchange(m_finalText, {})) {
            throw SearchError("keeps it at another address in each replay");
        }
        m_list.writes.insert(m_list.writes.begin(), writes.begin(), writes.end());
    }

    Inquiry& m_inquiry;
    const HistorySearch& m_search;
    Window m_history;
    WriteList m_list;
    // Of the word that is being watched.
    std::vector<Trigger> m_watched;
    std::optional<SmallBlock> m_block;
    bool m_isLocal = false;
    trace::PythonVisit m_callBegin{};
    std::optional<Cell> m_first; ///< after its earliest write
    /// The object at the end of the life. It is kept until the latest write, which must agree, is found.
    std::optional<std::string> m_finalText;
};

} // namespace

WriteList findReferenceWrites(Inquiry& inquiry, const HistorySearch& search, const Window& history,
                              const Cell& cell) {
    return ReferenceSearch(inquiry, search, history).run(cell);
}

} // namespace stopline::seek
