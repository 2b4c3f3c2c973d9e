#include "replay/seeker/questions/origins/origin_search.h"

#include "gdbmi/base/process/process_memory.h"
#include "replay/protocol/past_start.h"
#include "replay/seeker/mechanisms/flow/arithmetic.h"
#include "replay/seeker/mechanisms/probe/python_memory.h"
#include "replay/seeker/mechanisms/probe/relocation.h"
#include "replay/seeker/mechanisms/search/stops/site_conditions.h"
#include "replay/seeker/mechanisms/search/stops/stop_resolver.h"
#include "replay/seeker/mechanisms/search/stops/thread_search.h"
#include "replay/seeker/questions/origins/call_wrapper.h"
#include "replay/seeker/questions/origins/math_call.h"
#include "replay/seeker/questions/origins/merged_call.h"
#include "replay/seeker/questions/origins/merged_stores.h"
#include "replay/seeker/questions/origins/nan_search.h"
#include "replay/seeker/questions/origins/python_reference.h"
#include "replay/seeker/questions/origins/reused_slot.h"
#include "replay/seeker/questions/origins/shared_store.h"
#include "replay/seeker/questions/origins/spill.h"
#include "replay/seeker/questions/origins/window_search.h"

#include <algorithm>
#include <cmath>
#include <cstring>
#include <ranges>

namespace stopline::seek {

namespace {

/// As sourceOfMemoryCopy(), for a write by another thread than the main one.
std::optional<Operand> sourceOfThreadsCopy(Inquiry& inquiry, const HistorySearch& search, const Found& write,
                                           const Cell& cell) {
    if (write.stack.size() < 2 || search.image().moduleAt(write.stack[0].pc) != Module::C) {
        return std::nullopt;
    }
    const Mark& stored = write.moment();
    Site memmove;
    memmove.address = search.replays().reach(stored)->replay().probe.copyFunctions[1];
    const auto entry = ThreadSearch(inquiry, search).lastByOthers(stored.calls, stored, memmove);
    if (!entry || entry->stack.size() < 2 || entry->stack[1].pc != write.stack[1].pc) {
        return std::nullopt;
    }
    const auto probe = search.replays().reach(entry->moment());
    const Registers entered = probe->registers();
    const Address offset = cell.address - entered.argument(0);
    const Address source = entered.argument(1) + offset;
    if (offset >= entered.argument(2) || probe->memory().read(source, cell.bytes.size()) != cell.bytes) {
        return std::nullopt;
    }
    return Operand{Operand::Role::Value, {source, cell.bytes}, entry->moment(), false, true};
}

} // namespace

namespace {

constexpr const char* kNoInstruction =
    "has no instruction that wrote it; a system call such as read did, or it is uninitialised";

/// Python's pickles hold a float with its bytes in the opposite order.
bool isReversed(const std::string& bytes, const std::string& value) {
    return value.size() == sizeof(double) && std::ranges::equal(bytes, std::views::reverse(value));
}

} // namespace

void OriginSearch::expect(const Cell& cell) {
    if (!m_journal || m_journal->address() != cell.address) {
        m_journal.reset();
        m_journal = std::make_unique<WriteJournal>(m_inquiry, m_search, cell.address, cell.bytes.size());
    }
}

void OriginSearch::startAt(const Mark& moment, const Cell& cell) {
    const auto probe = m_search.replays().reach(moment);
    const auto address = addressInProbe(m_inquiry, m_search.image(), *probe, cell.address, cell.bytes.size());
    if (!address) {
        throw SearchError(
            "has this value in memory that cannot be found in a replay; it may be freed or shared");
    }
    m_moment = moment;
    m_address = *address;
    m_value = probe->memory().read(m_address, cell.bytes.size());
    Address pointer = 0;
    cell.bytes.copy(reinterpret_cast<char*>(&pointer), sizeof pointer);
    if (m_value != cell.bytes &&
        addressInProbe(m_inquiry, m_search.image(), *probe, pointer, 0) != probe->memory().word(m_address)) {
        m_inquiry.doubts.insert(Doubt::Kind::OtherValue, kOtherValue);
        m_inquiry.trust.raise({trust::Sign::OtherData, kOtherValue, probe->event()});
    }
}

void OriginSearch::startAt(const SentElement& element, const std::string& received) {
    const auto call = ReplayedCall::atEvent(m_search.replays(), m_log, element.event);
    m_moment = call.entry();
    m_address = call.sentAddress(element);
    m_value = call.probe().memory().read(m_address, received.size());
    m_value = m_python.present() && isReversed(m_value, received) ? received : m_value;
    add(Link::Kind::Sent, spotOfCall(call, element.event), nameWithCaller(call));
}

void OriginSearch::followPendingSend(const PendingSendRequest& request) {
    const auto call = ReplayedCall::atEvent(m_search.replays(), m_log, request.sent.event);
    const std::uint64_t firstSegment = call.entry().calls + 1;
    const Mark end = request.completion != 0 ? Mark::endOf(m_log.callOfEvent(request.completion) - 1)
                                             : Mark{m_inquiry.context.end.calls};
    m_address = call.sentAddress(request.sent);
    m_value = request.received;
    const Trigger write = m_search.watch(call.probe(), m_address, m_value.size()).front();
    const Wanted change{{{}, {write}}, [&](const Hit& hit, Probe& probe) {
                            return hit.position.at.calls >= firstSegment &&
                                   probe.memory().read(m_address, m_value.size()) == m_value;
                        }};
    for (const Window& window : m_search.windowsBefore(end)) {
        const bool hasAddress =
            write.lineage == 0 || write.lineage == m_search.replays().rootOf(window.from.at.calls).lineage;
        if (window.to.calls < firstSegment) {
            return;
        }
        const auto found = hasAddress ? m_search.lastIn(window, change) : std::nullopt;
        if (!found) {
            continue;
        }
        m_moment = found->hit.inCall ? Mark{found->moment().calls + 1} : found->moment();
        m_moment = found->hit.threadPc != 0 ? window.to : m_moment;
        if (m_search.replays().reach(m_moment)->memory().read(m_address, m_value.size()) == m_value) {
            add(Link::Kind::Sent, spotOfCall(call, request.sent.event), call.facts().name);
            follow();
            return;
        }
    }
}

void OriginSearch::followOperand(const Mark& moment, const Cell& cell) {
    if (isPythonReference(m_search, moment, cell)) {
        try {
            m_answer.links.push_back(findPythonBinding(m_search, m_operands, moment, cell));
        } catch (const SearchError& error) {
            m_answer.nextSegment = error.isAtStartOfPast ? kRepeatFromEarlier : 0;
            throw;
        }
        return;
    }
    m_moment = moment;
    m_address = cell.address;
    m_value = cell.bytes;
    flow::isRegister(cell.address) ? explainRegister() : follow();
}

Spot OriginSearch::spotOfInstruction(const Mark& moment) const {
    const Found found = m_search.at(moment);
    if (m_python.covers(found.stack)) {
        return m_python.next(moment);
    }
    const StackFrame* frame = authorFrame(found.stack);
    if (frame != nullptr && frame != &found.stack.front()) {
        return authorsSpot(m_search.image(), m_search.lastRow(moment, *frame));
    }
    Spot spot = authorsSpot(m_search.image(), found);
    spot.line = lineOfMergedArgument(m_search, found).value_or(spot.line);
    return spot;
}

void OriginSearch::explainRegister() {
    OperandSearch::Result result =
        m_operands.ofRegister(m_moment, {m_address, m_value}, flow::isVector(m_address));
    m_answer.computation = std::move(result.computation);
    m_source = result.source;
    add(Link::Kind::Computed, spotOfInstruction(result.source.value_or(m_moment)));
}

void OriginSearch::explainException(const Mark& moment) {
    const auto probe = m_search.replays().reach(moment);
    const Stack stack = m_search.image().unwind(probe->tracee());
    const flow::Instruction* instruction = m_operands.code().at(probe->memory(), stack.front().pc);
    const std::vector<flow::Flow> flows = instruction != nullptr
                                              ? flow::flowsOf(*instruction, probe->tracee().machine())
                                              : std::vector<flow::Flow>();
    const auto bad = std::ranges::find_if(flows, [&moment](const flow::Flow& one) {
        return (flow::exceptionOf(one) & moment.hops.back().trigger.size) != 0;
    });
    if (instruction == nullptr || bad == flows.end()) {
        throw SearchError(std::string("raises other exceptions in each replay") +
                          (m_inquiry.sawThreads ? kUnevenThreads : ""));
    }
    // The math library raises exceptions on purpose, so the operands are those of its call.
    const auto caller = std::ranges::find_if(stack, [this](const StackFrame& one) {
        return mathCodeAt(m_search.image(), one.code) == MathCode::None;
    });
    const bool inMath = caller != stack.begin() && caller != stack.end();
    m_moment = moment.then(Trigger::code(inMath ? caller->pc : instruction->next));
    m_address = inMath ? flow::vectorRegister(0) : bad->to.at;
    m_value = flow::resultOf(*bad);
    if (inMath && mathCodeAt(m_search.image(), std::prev(caller)->code) == MathCode::Vector) {
        const std::string results =
            m_search.replays().reach(m_moment)->tracee().machine().read(m_address, flow::kRegisterBytes);
        std::size_t lane = 0;
        while (lane < results.size() && std::isfinite(flow::realOf(results.substr(lane, m_value.size())))) {
            lane += m_value.size();
        }
        m_address += lane % results.size();
    }
    m_answer.computation = m_operands.ofRegister(m_moment, {m_address, m_value}, true).computation;
    m_answer.computation.summary.clear();
    add(Link::Kind::Computed, spotOfInstruction(moment), describeOperation(m_search.image(), stack, *bad));
}

void OriginSearch::findOperands(Found& write) {
    constexpr std::size_t kWatchedBytes = 8;
    OperandSearch::Result result =
        m_operands.ofWrite(m_search.throughNeighbour(write), {m_address, m_value.substr(0, kWatchedBytes)});
    m_answer.computation = std::move(result.computation);
    m_source = result.source;
    m_makers = std::move(result.makers);
    m_isSelected = result.selects;
    if (const auto& term = result.earlierWrite) {
        write = m_search.at(term->after);
        write.hit.trigger = term->after.hops.back().trigger;
        m_address = term->result.at;
        m_value.replace(0, term->result.size, term->result.value);
    }
}

void OriginSearch::followInWindow(const WindowElement& element, const std::string& value) {
    using Way = WindowElement::Way;
    const WindowSearch windows(m_search.replays(), m_log);
    if (const auto place = element.way != Way::Written ? windows.findValue(element, value) : std::nullopt) {
        followOperand(place->first, {place->second, value});
        const bool onlySawIt = m_answer.links.size() == 1 && (m_answer.window.way == Way::Shared ||
                                                              m_answer.links[0].kind == Link::Kind::Unknown);
        if (element.way == Way::Fetched || !onlySawIt) {
            return;
        }
        m_answer = {};
    }
    if (const auto sent = element.way != Way::Fetched ? windows.findWrite(element, value) : std::nullopt) {
        startAt(*sent, value);
        follow();
    }
}

void OriginSearch::add(Link::Kind kind, Spot spot, std::string by) {
    m_answer.address = m_address;
    m_answer.otherLines = {};
    m_answer.links.push_back({kind, std::move(spot), m_value, std::move(by)});
}

Spot OriginSearch::spotOfCall(const ReplayedCall& call, std::uint64_t event) const {
    const Found found = m_search.describe({}, call.probe());
    Spot spot = spotOf(found);
    if (const StackFrame* caller = programFrame(found.stack)) {
        spot.line = lineOfMergedCall(m_search, call.entry(), *caller).value_or(spot.line);
    }
    if (spot.line == 0 && m_python.present()) {
        PythonSearch::addPlace(call.probe(), spot);
    }
    spot.event = event;
    spot.pc = 0;
    return spot;
}

std::string OriginSearch::nameWithCaller(const ReplayedCall& call) const {
    ProgramImage& image = m_search.image();
    return call.facts().name +
           (m_compares ? "" : callerOfWrapper(image, image.unwind(call.probe().tracee())));
}

void OriginSearch::follow() {
    try {
        while (followOnce()) {
        }
    } catch (const SearchError& error) {
        add(Link::Kind::Unknown, {}, error.what()); // the links so far are still of use
        if (error.isAtStartOfPast && m_answer.nextSegment == 0) {
            m_answer.nextSegment = kRepeatFromEarlier;
        }
    }
}

std::optional<Found> OriginSearch::lastWrite(std::optional<Allocation>& allocation) {
    if (m_value.empty()) {
        throw SearchError("cannot read that memory in a replay");
    }
    expect({m_address, m_value});
    std::unique_ptr<WriteJournal> journal = std::move(m_journal);
    Wanted wanted;
    bool isPrivate = false;
    const Trigger write = m_search.replays().look(m_moment, [&](Probe& probe) {
        const Stack stack = m_search.image().unwind(probe.tracee());
        if (const StackFrame* owner = frameHolding(stack, probe.registers().sp(), m_address)) {
            // Earlier writes were to other variables.
            wanted = m_search.inFrame(*owner, {owner->function->entry()});
            isPrivate = isPrivateFrame(stack, *owner);
        }
        return m_search.watch(probe, m_address, m_value.size()).front();
    });
    wanted.observed.others = {write};
    if (!wanted.observed.code.empty()) {
        journal.reset();
    }
    // The way to a store follows the main thread, for which each write of a worker is a stop.
    if (isPrivate && m_moment.endsWith(Trigger::Kind::Store) &&
        m_moment.hops.back().trigger.address != wanted.observed.others.front().address) {
        m_moment = ThreadSearch(m_inquiry, m_search).inOwnThread(m_moment);
    }
    AllocationSearch allocations(m_inquiry, m_search);
    for (const Window& window : m_search.windowsBefore(m_moment)) {
        if (!m_search.carryInto(window, wanted.observed.others)) {
            throw SearchError(
                "has not written it since event " + std::to_string(m_search.at(window.to).event) +
                ", where its heap block is not found; it is probably unset since its allocation");
        }
        const Trigger& watched = wanted.observed.others.front();
        m_address = watched.address;
        // Inside a segment, another thread's write can lie before a window's end in one probe, and after it
        // in the next.
        const bool overlaps =
            m_inquiry.sawThreads && !window.to.hops.empty() && m_search.replays().assignments().empty();
        const Window searched{window.from, overlaps ? m_moment : window.to};
        if (auto entry = journal ? journal->find(searched, watched) : std::nullopt) {
            if (entry->lastWrite) {
                return std::move(entry->lastWrite);
            }
            continue;
        }
        const bool isOnHeap = watched.lineage != 0 && wanted.observed.code.empty();
        Wanted own = wanted;
        if (isOnHeap) {
            allocations.accompany(window, watched, own);
        }
        auto found = ThreadSearch(m_inquiry, m_search).lastIn(searched, own, isPrivate);
        if (isOnHeap) {
            allocation = allocations.lastIn(window, watched, found);
        }
        if (allocation && allocations.sawChange()) {
            throw SearchError(kNoInstruction);
        }
        if (found || allocation) {
            return found;
        }
    }
    if (m_search.replays().roots().front().firstSegment != 0) {
        m_answer.nextSegment = m_search.replays().roots().front().firstSegment;
        throw m_search.nothingFound("write to it");
    }
    const auto first = m_search.replays().reach({0});
    // Python's constants and small integers are objects that exist from the start.
    if (m_python.present() && !m_answer.links.empty() && m_answer.links.back().kind == Link::Kind::Copied &&
        (smallBlockAt(first->memory(), m_address) || m_search.image().isFixed(first->memory(), m_address))) {
        m_answer.links.back().kind = Link::Kind::Assigned;
        return std::nullopt;
    }
    std::string initial = first->memory().read(m_address, m_value.size());
    initial.resize(m_value.size()); // fresh pages are zero
    if (initial != m_value) {
        throw SearchError(kNoInstruction);
    }
    add(Link::Kind::Initial, {});
    return std::nullopt;
}

bool OriginSearch::followOnce() {
    std::optional<Allocation> allocation;
    std::optional<Found> write = lastWrite(allocation);
    if (allocation) {
        return explainAllocation(*allocation);
    }
    if (!write) {
        return false;
    }
    if (write->hit.trigger.kind == Trigger::Kind::Code) {
        add(Link::Kind::Unset, spotOf(*write));
        return false;
    }
    if (auto unset = unsetInReusedSlot(m_search, m_moment, {m_address, m_value}, *write)) {
        add(unset->kind, std::move(unset->spot), std::move(unset->by));
        return false;
    }
    if (write->moment().endsWith(Trigger::Kind::Store)) {
        const StackFrame& top = write->stack.front();
        const bool own = authorFrame(write->stack) == &top;
        if (const auto source = sourceOfThreadsCopy(m_inquiry, m_search, *write, {m_address, m_value})) {
            m_answer.computation = Computation{{*source}};
        } else {
            findOperands(*write);
        }
        add(own ? Link::Kind::Assigned : Link::Kind::Produced, authorsSpot(m_search.image(), *write),
            own ? "" : m_search.image().nameAt(top.pc));
        return own && settleStore(top, top.code);
    }
    if (const Address pc = write->hit.threadPc; pc != 0) {
        const Stack stack{{0, pc - 1, 0, m_search.image().functionAt(pc - 1)}};
        add(Link::Kind::Thread, authorsSpot(m_search.image(), {Hit(), stack, write->event}));
        return false;
    }
    if (write->hit.inCall) {
        return explainCall(*write);
    }
    const Mark stored =
        write->stack.front().function != nullptr ? m_search.throughNeighbour(*write) : write->moment();
    const auto probe = m_search.replays().reach(stored);
    if (const std::string written = probe->memory().read(m_address, m_value.size());
        written != m_value && !(m_python.present() && isReversed(written, m_value))) {
        if (m_python.covers(write->stack) && m_address % sizeof(double) == 0 &&
            written.compare(0, sizeof(double), m_value, 0, sizeof(double)) != 0) {
            throw SearchError(
                "wrote another value at the last write that was found; a system call such as read "
                "may have replaced it");
        }
        // A pointer can differ between checkpoints, and a wide value can be stored in parts.
        m_inquiry.doubts.insert("wrote another value at the last write that was found; a system call such as "
                                "read, or an assignment of yours, may have replaced it");
        m_value = written;
    }
    if (m_python.covers(write->stack)) {
        return explainPython(*write);
    }
    const StackFrame* frame = authorFrame(write->stack);
    if (frame == nullptr) {
        throw SearchError("wrote it in " + m_search.image().nameAt(write->stack.front().pc) +
                          ", where no frame has source lines; compile that program or library with -g");
    }
    if (frame != &write->stack.front()) {
        return explainLibrary(*write, *frame);
    }
    const std::string remark =
        m_inquiry.remarkOnStore ? m_inquiry.remarkOnStore(*probe, stored, m_address) : "";
    const Address cell = m_address;
    const Address store = explainAssignment(*write);
    if (m_answer.links.back().kind != Link::Kind::Assigned) {
        return false;
    }
    m_answer.links.back().by = remark;
    if (store == frame->pc - 1 && passSpill(*write, *probe)) {
        return false;
    }
    if (settleStore(*frame, store)) {
        return true;
    }
    if (store == frame->pc - 1) {
        settleSharedStore(*probe, cell);
    }
    return false;
}

bool OriginSearch::passSpill(const Found& write, Probe& probe) {
    const StackFrame& frame = write.stack.front();
    const process::ProcessMemory unpatched(m_search.replays().roots().back().slot->pid.load());
    const Address store = m_operands.code().storeBefore(unpatched, *frame.function, probe.registers().pc());
    const flow::Instruction* instruction = store != 0 ? m_operands.code().at(unpatched, store) : nullptr;
    const std::optional<Spill> spill =
        instruction != nullptr ? findSpill(m_search, m_moment, m_address, frame, *instruction, m_makers)
                               : std::nullopt;
    if (!spill) {
        return false;
    }
    Spot& spot = m_answer.links.back().spot;
    if (const Spot maker = m_source ? spotOfInstruction(*m_source) : Spot();
        maker.file == spill->file && maker.line == spill->lines.front()) {
        spot = maker;
    }
    spot.file = spill->file;
    spot.function = spill->function;
    chooseLine(spill->lines, true);
    return true;
}

void OriginSearch::keepOtherBranches(const SharedStore& store, std::vector<int>& lines) const {
    const Spot& spot = m_answer.links.back().spot;
    const auto isMissing = [&](int line) {
        return !store.hasCompared(line) && std::ranges::count(lines, line) == 0;
    };
    if (isMissing(spot.line)) {
        lines.insert(lines.begin(), spot.line);
    }
    if (const OtherLines others = otherLines(); !others.areUnlikely) {
        for (const int line : others.lines) {
            if (isMissing(line)) {
                lines.push_back(line);
            }
        }
    }
}

OtherLines OriginSearch::otherLines() const {
    return m_answer.otherLines;
}

void OriginSearch::chooseLine(std::vector<int> lines, bool isCertain) {
    Spot& spot = m_answer.links.back().spot;
    if (isCertain || !m_compares) {
        spot.line = lines.front();
    }
    std::erase(lines, spot.line);
    m_answer.otherLines = {.lines = lines};
}

void OriginSearch::settleSharedStore(Probe& probe, Address cell) {
    const process::ProcessMemory unpatched(m_search.replays().roots().back().slot->pid.load());
    const SharedStore store(m_search.image(), unpatched, m_operands.code(), probe.registers().pc(),
                            m_value.size());
    const Spot& spot = m_answer.links.back().spot;
    std::vector<int> lines = store.linesFor(cell, viewOfHit({}, probe));
    const bool hasOneTarget = lines.size() == 1;
    if (const std::vector<int>& assigning = store.linesOfVariable(); !assigning.empty() && !hasOneTarget) {
        // The instructions that have made the value can have led to one of them already.
        const int own = m_search.image().files().innermostLineAt(probe.registers().pc() - 1).line;
        if (spot.line == own || std::ranges::count(assigning, spot.line) == 0) {
            chooseLine(assigning, assigning.size() == 1);
        }
        return;
    }
    if (!lines.empty()) {
        keepOtherBranches(store, lines);
    }
    const auto lineAt = [this](Address code) { return m_search.image().files().innermostLineAt(code).line; };
    if (const int own = lineAt(probe.registers().pc() - 1);
        store.isMisplaced() && spot.line == own && otherLines().lines.empty()) {
        lines = store.branches();
        const auto maker = std::ranges::find_if(m_makers, [&](Address code) {
            return lineAt(code) != own && std::ranges::count(lines, lineAt(code)) != 0;
        });
        if (maker != m_makers.end()) { // the operands still have to confirm it
            std::iter_swap(lines.begin(), std::ranges::find(lines, lineAt(*maker)));
        }
    }
    if (lines.empty() && !store.successive().empty()) {
        lines = store.branches();
        std::ranges::copy(otherLines().lines, std::back_inserter(lines));
        std::ranges::sort(lines);
        lines.erase(std::ranges::unique(lines).begin(), lines.end());
        std::erase(lines, spot.line);
        lines.insert(lines.begin(), spot.line);
    }
    if (!lines.empty()) {
        chooseLine(lines, hasOneTarget || lines.size() == 1);
    }
}

bool OriginSearch::settleStore(const StackFrame& frame, Address code) {
    debuginfo::ProcessImage& files = m_search.image().files();
    const bool isOptimised = isOptimisedAt(files, code);
    const auto isOldValue = [this](const Operand& one) {
        return one.copied && one.cell.address == m_address;
    };
    if (isOptimised && m_isSelected && std::ranges::any_of(m_answer.computation.operands, isOldValue) &&
        followOnlyCopy()) {
        m_answer.links.pop_back();
        return true;
    }
    Spot& spot = m_answer.links.back().spot;
    const debuginfo::CodeLine own = files.innermostLineAt(code);
    const bool isNowhere = isOptimised && onlyDeclares(own);
    const auto placed = std::ranges::find_if(
        m_makers, [&](Address one) { return !isNowhere || files.innermostLineAt(one).line != own.line; });
    const auto last = isOptimised && placed != m_makers.end() && own.file == spot.file &&
                              m_search.image().functionAt(*placed) == frame.function
                          ? files.lineAt(*placed)
                          : std::nullopt;
    if (last && (last->line != own.line || last->file != own.file) && hasLostItsLine(own, *last)) {
        std::tie(spot.file, spot.line, spot.function) = std::tie(last->file, last->line, last->function);
    }
    StoreLines store{spot.file, spot.line, own.line == 0, isOptimised, m_isSelected};
    for (const Address maker : m_makers) {
        if (const auto made = files.innermostLineAt(maker).line != 0 ? files.lineAt(maker) : std::nullopt;
            made && made->file == spot.file && m_search.image().functionAt(maker) == frame.function) {
            store.makers.push_back(made->line);
        }
    }
    const std::vector<int> lines = possibleAssignments(store);
    chooseLine(lines, lines.size() == 1);
    if (isOptimised && lines.size() == 1) { // GCC 15 can give a whole branch the line of another
        m_answer.otherLines = {.lines = alternativeAssignments(spot.file, spot.line), .areUnlikely = true};
    }
    return false;
}

bool OriginSearch::explainAllocation(const Allocation& allocation) {
    const Found& call = allocation.found;
    const trace::BlockWatch::Record& block = allocation.block;
    const auto spot = [&] {
        return call.moment().endsWith(Trigger::Kind::Store) ? authorsSpot(m_search.image(), call)
                                                            : spotOfInstruction(call.moment());
    };
    if (block.old != 0) {
        const Mark start = AllocationSearch(m_inquiry, m_search).startOfRealloc(allocation);
        const auto old = AllocationSearch(m_inquiry, m_search).lastBefore(start, block.old);
        if (!old || allocation.offset() < old->block.bytes) {
            if (block.old != block.begin) {
                add(Link::Kind::Copied, spot(), allocation.by);
            }
            m_moment = start;
            m_address = block.old + allocation.offset();
            return true;
        }
    }
    add(block.allocator == trace::Allocator::Calloc ? Link::Kind::Produced : Link::Kind::Allocated, spot(),
        allocation.by);
    return false;
}

Address OriginSearch::explainAssignment(Found write) {
    findOperands(write);
    const StackFrame& frame = write.stack.front();
    const StackFrame* caller = programFrame(write.stack, 1);
    // The prologue stores the arguments. That of optimised code can seem to include a loop.
    if (frame.pc <= frame.function->body && caller != nullptr &&
        !isOptimisedAt(m_search.image().files(), frame.pc - 1)) {
        add(Link::Kind::Passed, authorsSpot(m_search.image(), m_search.lastRow(write.moment(), *caller)),
            frame.function->name());
    } else {
        add(Link::Kind::Assigned, authorsSpot(m_search.image(), m_search.rowOfWrite(write, frame)));
    }
    return frame.pc - 1;
}

/// The loops of memcpy keep data in registers for too long to be traced, but its arguments tell all.
/// The last link turns out to be a copy.
bool OriginSearch::followOnlyCopy() {
    const std::vector<Operand>& operands = m_answer.computation.operands;
    const auto isValue = [](const Operand& one) { return one.role != Operand::Role::Index; };
    const auto only = std::ranges::find_if(operands, isValue);
    if (std::ranges::count_if(operands, isValue) != 1 || !only->copied ||
        only->role != Operand::Role::Value || flow::isRegister(only->cell.address) ||
        !m_answer.computation.gap.empty()) {
        return false;
    }
    m_answer.links.back().kind = Link::Kind::Copied;
    m_moment = only->moment;
    m_address = only->cell.address;
    m_answer.computation = {};
    return true;
}

void OriginSearch::joinPickledBytes(std::vector<Operand>& operands, const std::string& value) const {
    const auto isPiece = [](const Operand& one) {
        return one.copied && one.cell.bytes.size() < sizeof(double);
    };
    if (operands.empty() || value.size() != sizeof(double) || !std::ranges::all_of(operands, isPiece)) {
        return;
    }
    Operand whole = std::ranges::min(operands, {}, [](const Operand& one) { return one.cell.address; });
    const auto probe = m_search.replays().reach(whole.moment);
    for (const Address address : {whole.cell.address, whole.cell.address / sizeof(double) * sizeof(double)}) {
        if (const std::string bytes = probe->memory().read(address, value.size());
            bytes == value || isReversed(bytes, value)) {
            whole.cell = {address, value};
            operands = {whole};
            return;
        }
    }
}

void OriginSearch::addPythonOperands(const Found& write, const Operand& result,
                                     const trace::PythonVisit& line, int& budget) {
    const auto copy = sourceOfMemoryCopy(m_search, write, result.cell);
    Computation own =
        copy ? Computation{{*copy}} : m_operands.ofWrite(write.moment(), result.cell).computation;
    std::erase_if(own.operands, [](const Operand& one) { // the interpreter's own
        return one.role == Operand::Role::Index || one.role == Operand::Role::Constant;
    });
    joinPickledBytes(own.operands, result.cell.bytes);
    Computation& all = m_answer.computation;
    all.gap = all.gap.empty() ? own.gap : all.gap;
    all.summary = all.summary.empty() ? own.summary : all.summary;
    all.isSelection = all.isSelection || own.isSelection;
    all.terms = all.partialSums.empty() ? own.terms : all.terms;
    all.partialSums = all.partialSums.empty() ? own.partialSums : all.partialSums;
    for (Operand operand : own.operands) {
        operand.real = operand.real || (operand.copied && result.real);
        operand.copied = operand.copied && result.copied;
        if (operand.remark.empty()) {
            operand.remark = result.remark;
            operand.remarkKind = result.remarkKind;
        }
        const bool inMemory = operand.role == Operand::Role::Value && !flow::isRegister(operand.cell.address);
        const Window segment{Position::on({operand.moment.calls}), operand.moment};
        const auto earlier =
            inMemory && --budget > 0 && !operand.moment.hops.empty()
                ? m_search.lastIn(
                      segment,
                      {{{}, {writeTriggers(operand.cell.address, operand.cell.bytes.size()).front()}}})
                : std::nullopt;
        if (earlier && !earlier->hit.inCall && earlier->hit.threadPc == 0 &&
            PythonSearch::lastLineOfUser(*m_search.replays().reach(earlier->moment())) == line) {
            addPythonOperands(*earlier, operand, line, budget);
        } else if (std::ranges::none_of(all.operands, [&operand](const Operand& one) {
                       return one.cell.address == operand.cell.address &&
                              one.cell.bytes == operand.cell.bytes;
                   })) {
            all.operands.push_back(std::move(operand));
        }
    }
}

bool OriginSearch::explainPython(const Found& write) {
    constexpr int kMostTemporaries = 60;
    const Spot spot = m_python.next(write.moment());
    int budget = kMostTemporaries;
    m_answer.computation = {};
    addPythonOperands(write,
                      {Operand::Role::Value, {m_address, m_value.substr(0, sizeof(double))}, {}, false, true},
                      PythonSearch::lastLineOfUser(*m_search.replays().reach(write.moment())), budget);
    // A line can move a value through several buffers.
    if (std::vector<Link>& links = m_answer.links; !links.empty() &&
                                                   links.back().kind == Link::Kind::Copied &&
                                                   links.back().spot.moment == spot.moment) {
        links.pop_back();
    }
    add(Link::Kind::Assigned, spot);
    return followOnlyCopy();
}

/// A library's entry can have jumped on, or its frames can be lost. The entry in the linkage table still
/// leads to it.
std::string OriginSearch::routineName(const StackFrame& caller, Address running) {
    ProgramImage& image = m_search.image();
    if (image.moduleAt(running) != Module::Other) {
        return image.nameAt(running);
    }
    const auto probe = m_search.replays().reach(m_moment);
    CodeMap& code = m_operands.code();
    const flow::Instruction* one = code.at(probe->memory(), code.callBefore(probe->memory(), caller.pc));
    while (one != nullptr &&
           (one->branch == flow::Instruction::Branch::Call ? one->target() != 0
                                                           : one->arguments.empty() && one->fallsThrough)) {
        one = code.at(probe->memory(), one->target() != 0 ? one->target() : one->next);
    }
    const flow::Argument* entry =
        one != nullptr && one->branch != flow::Instruction::Branch::None ? one->access() : nullptr;
    const Address target = entry != nullptr && entry->base == 0 ? probe->memory().word(entry->constant) : 0;
    return image.nameAt(target != 0 && !image.files().symbolAt(target).empty() ? target : running);
}

void OriginSearch::passLibraryBuffers(const Found& line) {
    constexpr int kMostSearches = 24;
    std::vector<Operand>& operands = m_answer.computation.operands;
    int searches = 0;
    for (std::size_t i = 0; i < operands.size() && searches < kMostSearches;) {
        const Operand own = operands[i];
        // The integer state of a random generator would lead through all its earlier steps.
        // Integers are the state of a parser or a generator, which can go back a long way.
        const bool isData = own.role == Operand::Role::Value && own.real;
        const bool mayBeBuffer = isData && own.real && !own.copied && !flow::isRegister(own.cell.address) &&
                                 own.cell.address != m_address && own.moment.calls == line.moment().calls;
        searches += mayBeBuffer ? 1 : 0;
        const auto write =
            mayBeBuffer
                ? m_search.lastIn({Position::on({own.moment.calls}), own.moment},
                                  {{{line.stack.front().pc},
                                    {writeTriggers(own.cell.address, own.cell.bytes.size()).front()}}})
                : std::nullopt;
        const bool isPartial = isData && m_answer.computation.terms != 0 &&
                               flow::isRegister(own.cell.address) &&
                               m_search.at(own.moment).stack.front().function == nullptr;
        searches += isPartial ? 1 : 0;
        if (!isPartial &&
            (!write || write->hit.trigger.kind != Trigger::Kind::Write || write->hit.threadPc != 0 ||
             write->hit.inCall || write->stack.front().function != nullptr)) {
            ++i;
            continue;
        }
        Computation inner = (isPartial ? m_operands.ofRegister(own.moment, own.cell, own.real)
                                       : m_operands.ofWrite(write->moment(), own.cell))
                                .computation;
        if (!inner.gap.empty() || (isPartial && inner.operands.empty())) {
            ++i;
            continue;
        }
        std::erase_if(inner.operands, [](const Operand& one) { return one.role == Operand::Role::Index; });
        for (Operand& one : inner.operands) {
            one.real = one.real || (std::exchange(one.copied, false) && own.real);
            one.remark = own.remark;
            one.remarkKind = own.remarkKind;
        }
        operands.insert(operands.erase(operands.begin() + std::ptrdiff_t(i)), inner.operands.begin(),
                        inner.operands.end());
    }
}

bool OriginSearch::explainLibrary(const Found& write, const StackFrame& caller) {
    const Found line = m_search.rowOfWrite(write, caller);
    const Spot spot = authorsSpot(m_search.image(), line);
    const Address called = std::prev(&caller)->code;
    const std::string name = routineName(caller, called);
    const Module module = m_search.image().moduleAt(called);
    const bool calledDirectly = &caller == &write.stack[1];
    // Input functions would lead into their own buffers, and random generators through all their states.
    const bool reads = module == Module::Stopline || (module == Module::C && !calledDirectly) ||
                       name.starts_with("_gfortran_transfer") || name.starts_with("_gfortran_st_") ||
                       name.starts_with("_gfortran_arandom") || name.starts_with("_gfortran_random") ||
                       name.starts_with("_FortranARandom") || name.starts_with("_FortranAio") ||
                       name.find("stream") != std::string::npos;
    const bool fillsFileBuffer = name.find("fwrite") != std::string::npos ||
                                 (name.starts_with("_gfortran_transfer") && name.ends_with("_write"));
    if (const auto source = reads && !fillsFileBuffer
                                ? std::nullopt
                                : sourceOfMemoryCopy(m_search, write, {m_address, m_value})) {
        m_moment = source->moment;
        m_address = source->cell.address;
        add(Link::Kind::Copied, spot, module == Module::C ? "" : name);
        return true;
    }
    if (Found same = write; !reads) {
        findOperands(same);
        if (module == Module::Other) {
            passLibraryBuffers(line);
        }
    }
    add(Link::Kind::Produced, spot, name);
    return followOnlyCopy();
}

bool OriginSearch::explainCall(const Found& write) {
    const std::uint64_t serial = write.moment().calls + 1;
    const ReplayedCall call(m_search.replays(), m_log, serial);
    const StackFrame* caller = authorFrame(write.stack);
    const auto callingLine = [&] {
        if (caller == nullptr) {
            return spotOfCall(call, call.endEvent());
        }
        Spot spot = authorsSpot(m_search.image(), m_search.lastRow(call.entry(), *caller));
        spot.line = lineOfMergedCall(m_search, call.entry(), *caller).value_or(spot.line);
        return spot;
    };
    m_moment = call.entry();
    if (const auto source = call.packingSource(m_address)) {
        add(Link::Kind::Copied, callingLine(), call.facts().name);
        m_address = *source;
        return true;
    }
    const auto holdsValue = [this](const ReplayedCall::Piece& one) {
        return one.layout.offsetOf(m_address).has_value();
    };
    const bool isEarly = std::ranges::any_of(call.arrived(), holdsValue);
    const auto& pieces = isEarly ? call.arrived() : call.filled();
    const auto piece = std::find_if(pieces.rbegin(), pieces.rend(), holdsValue);
    const WindowSearch windows(m_search.replays(), m_log);
    if (const auto changed = piece == pieces.rend() ? windows.changedBy(call, m_address) : std::nullopt) {
        m_answer.window = *changed;
        add(Link::Kind::Received, spotOfCall(call, call.endEvent()), call.facts().name);
        return false;
    }
    if (piece != pieces.rend()) {
        std::optional<ReplayedCall> post;
        if (piece->base >= trace::kArgumentBases) {
            const trace::CallRecord* record = m_log.postOf(piece->base, isEarly ? serial + 1 : serial);
            if (record == nullptr) {
                throw m_search.nothingFound("start of the request that received it");
            }
            post.emplace(m_search.replays(), m_log, record->call);
            if (const auto fetched = windows.fetchedBy(*post, *piece->layout.offsetOf(m_address))) {
                m_answer.window = *fetched;
                add(Link::Kind::Received, spotOfCall(call, call.endEvent()), post->facts().name);
                return false;
            }
        }
        const auto index = std::count_if(std::next(piece), pieces.rend(),
                                         [&](const auto& one) { return one.base == piece->base; });
        const auto element = (post ? *post : call)
                                 .receivedElement(static_cast<std::size_t>(index),
                                                  *piece->layout.offsetOf(m_address), piece->layout.bytes);
        if (!element) {
            return true;
        }
        // The peer of an element depends on the size of the whole buffer.
        const bool lacksPeer = isEarly && (element->movement == trace::Movement::Gather ||
                                           element->movement == trace::Movement::Scatter ||
                                           element->movement == trace::Movement::Alltoall);
        if (element->movement != trace::Movement::None && !lacksPeer) {
            m_answer.received = *element;
            add(Link::Kind::Received, spotOfCall(call, call.endEvent()),
                isEarly && post ? std::string(post->facts().name) + " before its wait"
                                : nameWithCaller(call));
            return false;
        }
    }
    std::string name = call.facts().name;
    if (name.empty() && caller != nullptr &&
        caller != write.stack.data()) { // the log does not name the calls of libc
        name = m_search.image().nameAt(std::prev(caller)->code);
    }
    add(Link::Kind::Produced, callingLine(),
        name.empty() ? "a clock, a random source or another input" : name);
    return false;
}

} // namespace stopline::seek
