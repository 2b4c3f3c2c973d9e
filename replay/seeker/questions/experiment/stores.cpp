// Looks forwards for the stores to a cell: those that were made, and those that a branch has skipped.
#include "gdbmi/base/process/process_memory.h"
#include "replay/seeker/mechanisms/flow/arithmetic.h"
#include "replay/seeker/mechanisms/search/code_map.h"
#include "replay/seeker/questions/experiment/free_replay.h"

namespace stopline::experiment {

namespace {

/// Marks hold only in the replays of one checkpoint, so the window ends before the next one.
seek::Window windowAfter(const Setup& setup, const seek::Mark& from, std::uint64_t last) {
    for (const seek::Root& root : setup.search.replays().roots()) {
        last = root.firstSegment > from.calls ? std::min(last, root.firstSegment - 1) : last;
    }
    if (last > from.calls) {
        return {seek::Position::on(from), seek::Mark::endOf(last)};
    }
    return {seek::Position::on(from),
            from.endsWith(seek::Trigger::Kind::End) ? from : from.then({seek::Trigger::Kind::End})};
}

std::vector<seek::Hit> firstVisits(const Setup& setup, const seek::Window& window,
                                   const std::set<seek::Address>& code, std::size_t most) {
    const auto probe = setup.search.replays().reach(window.from.at);
    seek::Walk walk(*probe, window.from, window.to, {{code.begin(), code.end()}});
    std::vector<seek::Hit> hits;
    for (auto hit = walk.next(); hit && hits.size() < most; hit = walk.next()) {
        walk.ignore(hit->trigger);
        hits.push_back(*hit);
    }
    return hits;
}

/// Those of the running functions, and of the first ones that are called in the window.
std::set<seek::Address> jumpsIn(const Setup& setup, const seek::Window& window) {
    constexpr std::size_t kMostFunctions = 60;
    const seek::ProgramImage& image = setup.search.image();
    std::set<const seek::Function*> functions;
    std::set<seek::Address> entries;
    for (const seek::Address statement : image.statements()) {
        if (const seek::Function* function = image.functionAt(statement);
            function != nullptr && !entries.contains(function->begin) && function->isAuthors()) {
            entries.insert(function->begin);
        }
    }
    for (const seek::Hit& hit : firstVisits(setup, window, entries, kMostFunctions)) {
        functions.insert(image.functionAt(hit.trigger.address));
    }
    for (const seek::StackFrame& frame : setup.search.at(window.from.at).stack) {
        functions.insert(frame.function);
    }
    functions.erase(nullptr);
    const process::ProcessMemory memory(setup.search.replays().roots().back().slot->pid.load());
    seek::CodeMap code;
    std::set<seek::Address> jumps;
    for (const seek::Function* function : functions) {
        for (const flow::Instruction* one : code.instructionsOf(memory, *function)) {
            if (one->branch == flow::Instruction::Branch::Jump && one->fallsThrough) {
                jumps.insert(one->address);
            }
        }
    }
    return jumps;
}

/// By the address of the store: the last branch that has skipped it, and the store.
using SkippedStores = std::map<seek::Address, std::array<seek::Link, 2>>;

void tryBranch(const Setup& setup, const seek::Hit& hit, SkippedStores& found) {
    constexpr int kNearLines = 20;
    const seek::Cell& cell = setup.request.change.cell;
    FreeReplay replay(setup, hit.position.at);
    const auto contents = [&] { return replay.probe().memory().read(cell.address, cell.bytes.size()); };
    if (contents() != cell.bytes) {
        return;
    }
    const seek::Found branch = setup.search.describe(hit, replay.probe());
    const seek::Spot spot = seek::authorsSpot(setup.search.image(), branch);
    replay.flipBranch();
    runWithin(setup.inquiry, std::chrono::milliseconds(500), [&] {
        if (replay.advance({{seek::writeTriggers(cell.address, cell.bytes.size()).front()}}) !=
                FreeReplay::Stop::Hit ||
            contents() == cell.bytes) {
            return;
        }
        // The store, or the call that leads to it, must lie just below the branch.
        for (const seek::StackFrame& frame : setup.search.image().unwind(replay.probe().tracee())) {
            if (frame.function != branch.stack.front().function) {
                continue;
            }
            if (const seek::Row& row = frame.function->rowAt(frame.pc - 1);
                row.line >= spot.line && row.line <= spot.line + kNearLines) {
                const seek::Spot store{{}, spot.event, 0, *row.file, row.line, spot.function};
                found[replay.probe().registers().pc()] = {
                    {{seek::Link::Kind::Decided, spot}, {seek::Link::Kind::Assigned, store}}};
            }
        }
    });
}

/// A fault that has acted before leaves small errors everywhere, so the wanted value is seldom met exactly.
bool isAbout(const Change& wanted, const std::string& value) {
    constexpr double kMostRemainder = 1e-3;
    const double goal = flow::realOf(wanted.value);
    return areClose(wanted.value, value) ||
           (std::isnormal(goal) && std::abs(flow::realOf(value) - goal) <
                                       kMostRemainder * std::abs(flow::realOf(wanted.cell.bytes) - goal));
}

} // namespace

std::vector<SkippedStore> findSkippedStores(const Setup& setup) {
    constexpr std::size_t kMostBranches = 300;
    const std::uint64_t last = std::min(setup.request.witness.moment.calls, setup.inquiry.context.end.calls);
    SkippedStores found;
    runWithin(setup.inquiry, std::chrono::seconds(10), [&] {
        for (seek::Mark from = setup.request.change.moment; from.calls <= last && found.empty();) {
            const seek::Window window = windowAfter(setup, from, last);
            for (const seek::Hit& hit : firstVisits(setup, window, jumpsIn(setup, window), kMostBranches)) {
                tryBranch(setup, hit, found);
            }
            from = {window.to.calls + 1};
        }
    });
    std::vector<SkippedStore> skipped;
    skipped.reserve(found.size());
    for (const auto& [store, pair] : found) {
        skipped.push_back({.branch = pair.front().spot, .store = pair.back().spot});
    }
    return skipped;
}

seek::Link findFirstBadStore(const Setup& setup) {
    const Change& late = setup.request.change;
    const seek::HistorySearch& search = setup.search;
    const seek::Function* function = search.image().functionAt(setup.request.until);
    seek::Trigger watch =
        search.watch(*search.replays().reach(late.moment), late.cell.address, late.cell.bytes.size()).front();
    seek::Link found;
    for (seek::Mark from{search.replays().roots().front().firstSegment};
         from.calls <= late.moment.calls && found.spot.pc == 0;) {
        const seek::Window window = windowAfter(setup, from, late.moment.calls);
        watch.lineage = watch.lineage != 0 ? search.replays().rootOf(from.calls).lineage : 0;
        search.forEach(window, {{{}, {watch}}}, [&](const seek::Hit& hit, seek::Probe& probe) {
            found.value = probe.memory().read(late.cell.address, late.cell.bytes.size());
            if (!hit.inCall && hit.threadPc == 0 &&
                search.image().functionAt(probe.registers().pc()) == function &&
                !std::isfinite(flow::realOf(found.value))) {
                found.spot = {hit.position.at, probe.event(), probe.registers().pc()};
            }
            return found.spot.pc == 0;
        });
        from = {window.to.calls + 1};
    }
    return found;
}

std::vector<seek::Link> findNextStore(const Setup& setup) {
    constexpr int kMostStores = 32;
    const Change& from = setup.request.change;
    const seek::HistorySearch& search = setup.search;
    const auto probe = search.replays().reach(from.moment);
    const std::uint64_t last = setup.inquiry.context.end.calls;
    const seek::Window own = windowAfter(setup, from.moment, last);
    seek::Observed observed{{}, {search.watch(*probe, from.cell.address, from.cell.bytes.size()).front()}};
    observed.code.assign(setup.request.until != 0 ? 1 : 0, setup.request.until);
    seek::Walk walk(*probe, own.from, last > from.moment.calls ? seek::Mark::endOf(last) : own.to, observed);
    int stores = 0;
    for (auto hit = walk.next(); hit && stores < kMostStores; hit = walk.next()) {
        const bool isStore = hit->trigger.kind != seek::Trigger::Kind::Code;
        if (from.event != 0 && probe->event() >= from.event + (isStore ? 1 : 0)) {
            break;
        }
        stores += isStore ? 1 : 0;
        const std::string value = probe->memory().read(from.cell.address, from.cell.bytes.size());
        if (!isStore || hit->inCall || hit->threadPc != 0 || value == from.cell.bytes ||
            (!from.value.empty() && !isAbout(from, value))) {
            continue;
        }
        seek::Found write = search.describe(*hit, *probe);
        const seek::StackFrame* frame = seek::authorFrame(write.stack);
        const bool hasMark = frame != nullptr && write.moment().calls <= own.to.calls;
        seek::Spot spot =
            seek::authorsSpot(search.image(), hasMark ? search.rowOfWrite(write, *frame) : write);
        spot.pc = hasMark ? spot.pc : 0;
        return {{seek::Link::Kind::Assigned, spot, value}};
    }
    return {};
}

} // namespace stopline::experiment
