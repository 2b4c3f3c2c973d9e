#include "replay/seeker/mechanisms/search/stops/reverse_stepper.h"

#include "gdbmi/debuginfo/function_names.h"

#include <algorithm>
#include <span>

namespace stopline::seek {

namespace {

const Row& rowOf(const Found& found) {
    return found.stack.front().function->rowAt(found.stack.front().pc);
}

/// The first frame from `level` outwards whose function is no library's; null if there is none.
const StackFrame* steppedFrame(const Stack& stack, std::size_t level = 0) {
    const StackFrame* frame = programFrame(stack, level);
    while (frame != nullptr && !frame->function->isAuthors()) {
        frame = programFrame(stack, static_cast<std::size_t>(frame - stack.data()) + 1);
    }
    return frame;
}

/// A statement in the body of the same function and on the same line.
bool continuesLine(const Function& function, const Row& row, const Row& line) {
    return row.sameLine(line) && row.address >= function.body && row.address != function.begin;
}

/// A step that returns into the middle of a line goes on to the next one.
bool stepStopsAt(const Found& entry, const Found& before) {
    const StackFrame& frame = entry.stack.front();
    if (rowOf(entry).continues) {
        return false;
    }
    if (before.stack.size() < 2 || before.stack[1].cfa != frame.cfa) {
        return true;
    }
    const Address returned = before.stack[1].pc;
    return !rowOf(entry).sameLine(returned == frame.pc ? rowOf(before) : frame.function->rowAt(returned));
}

} // namespace

Found ReverseStepper::lastOrFail(const Mark& before, const Wanted& wanted) const {
    if (auto found = m_search.image().hasLines() ? m_search.last(before, wanted) : std::nullopt) {
        return *std::move(found);
    }
    // Only a library that has not run may have lines.
    if (!m_search.image().hasLines() || programFrame(m_search.at(before).stack) == nullptr) {
        throw SearchError(
            "has no line information; compile the program with -g, and do not replace it while it runs");
    }
    throw m_search.nothingFound("earlier line");
}

/// In a large program it pays to get close with the current function's lines first.
Found ReverseStepper::lastAnywhere(const Found& before, const Wanted& wanted) const {
    constexpr std::size_t kManyStatements = 5000;
    const StackFrame* frame = steppedFrame(before.stack);
    Mark moment = before.moment();
    if (wanted.observed.code.size() > kManyStatements && frame != nullptr && !moment.hops.empty()) {
        const auto isWanted = [&](const Row& row) {
            return std::ranges::binary_search(wanted.observed.code, row.address);
        };
        if (const auto near = m_search.lastIn({Position::on(moment.back(1)), moment},
                                              {{frame->function->addresses(isWanted)}})) {
            moment = near->hit.position.onTo(moment);
        }
    }
    return lastOrFail(moment, wanted);
}

Found ReverseStepper::lineEntry(const Found& other, const Found& last) const {
    const StackFrame& frame = last.stack.front();
    const Function& function = *frame.function;
    if (other.stack.front().pc == function.body && other.stack.front().cfa == frame.cfa &&
        rowOf(other).sameLine(rowOf(last))) {
        return other; // there is no prologue
    }
    const auto code = function.addresses(
        [&](const Row& row) { return row.statement && continuesLine(function, row, rowOf(last)); });
    // `last` is among these hits, so the walk ends before its destination.
    const Mark segment{other.moment().calls};
    const Position from{other.moment(), segment};
    const Window window{from, Mark::endOf(last.moment().calls)};
    return m_search.firstIn(window, m_search.inFrame(frame, code)).value_or(last);
}

Found ReverseStepper::step(const Mark& from) const {
    ProgramImage& image = m_search.image();
    Found last = lastAnywhere(m_search.at(from), {{image.statements()}});
    while (true) {
        const StackFrame frame = last.stack.front();
        const Function& function = *frame.function;
        if (frame.pc < function.body) {
            last = lastAnywhere(last, {{image.statements()}});
            continue;
        }
        if (frame.pc == function.begin) {
            return last;
        }
        const auto onLine = [&function, line = rowOf(last)](Address address) {
            return address >= function.begin && address < function.end &&
                   continuesLine(function, function.rowAt(address), line);
        };
        // The last row stays, because it reveals the return of a recursive call.
        Wanted others{{image.statements()}, [&](const Hit& hit, Probe& probe) {
                          return !onLine(hit.trigger.address) ||
                                 image.unwind(probe.tracee(), 1).front().cfa != frame.cfa;
                      }};
        std::erase_if(others.observed.code, [&](Address address) {
            return onLine(address) && address != function.rows.back().address;
        });
        Found other = lastAnywhere(last, others);
        if (Found entry = lineEntry(other, last);
            entry.moment() == other.moment() || stepStopsAt(entry, other)) {
            return entry;
        }
        last = std::move(other);
    }
}

Found ReverseStepper::next(const Mark& from) const {
    Found here = m_search.at(from);
    if (steppedFrame(here.stack) == nullptr) {
        return step(from);
    }
    while (true) {
        const StackFrame& top = here.stack.front();
        const bool isEntry =
            top.function != nullptr && top.pc == top.function->begin && top.function->hotPart == 0;
        const StackFrame* frame = steppedFrame(here.stack, isEntry ? 1 : 0);
        if (frame == nullptr) {
            throw m_search.nothingFound("earlier line");
        }
        std::vector<Address> statements = frame->function->addresses(&Row::statement);
        if (const Function* hot = m_search.image().functionAt(frame->function->hotPart)) {
            std::ranges::copy(hot->addresses(&Row::statement), std::back_inserter(statements));
            std::ranges::sort(statements);
        }
        Found last = lastOrFail(here.moment(), m_search.inFrame(*frame, statements));
        const Function& function = *last.stack.front().function;
        if (last.stack.front().pc < function.body) {
            here = std::move(last);
            continue;
        }
        if (last.stack.front().pc == function.begin) {
            return last;
        }
        const auto others = function.addresses(
            [&](const Row& row) { return row.statement && !continuesLine(function, row, rowOf(last)); });
        here = lineEntry(lastOrFail(last.moment(), m_search.inFrame(*frame, others)), last);
        if (!rowOf(here).continues) {
            return here;
        }
    }
}

Address ReverseStepper::codeOfStatement(const Function& function, Address code) const {
    constexpr std::ptrdiff_t kMostRows = 24;
    debuginfo::ProcessImage& files = m_search.image().files();
    const Row& start = function.rowAt(code);
    const std::ptrdiff_t left = function.rows.data() + function.rows.size() - &start;
    for (const Row& row :
         std::span(&start, start.statement && start.address == code ? std::min(left, kMostRows) : 0)) {
        if (const auto own = row.sameLine(start) ? files.lineAt(row.address) : std::nullopt;
            own && own->line == start.line) {
            return row.address;
        }
    }
    return code;
}

Spot ReverseStepper::nextOverInlined(const Mark& from) const {
    debuginfo::ProcessImage& files = m_search.image().files();
    const Found found = next(from);
    const StackFrame& frame = found.stack.front();
    const auto callsAt = [&](Address code) {
        return files.inlinedCalls(codeOfStatement(*frame.function, code));
    };
    const std::vector<Address> calls = callsAt(frame.pc);
    const Stack stack = calls.empty() ? Stack() : m_search.at(from).stack;
    const auto own = std::ranges::find(stack, frame.cfa, &StackFrame::cfa);
    const auto entered =
        own != stack.end() ? std::ranges::mismatch(calls, callsAt(own->code)).in1 : calls.end();
    const auto line = files.lineAt(codeOfStatement(*frame.function, frame.pc));
    if (entered == calls.end() || !line || line->callers.size() != calls.size()) {
        return spotOf(found);
    }
    const auto statements = [&](bool inside) {
        return m_search.inFrame(frame, frame.function->addresses([&](const Row& row) {
            return row.statement && inside == (row.address != frame.function->begin &&
                                               std::ranges::count(callsAt(row.address), *entered) != 0);
        }));
    };
    const debuginfo::CodeLine& call = line->callers[static_cast<std::size_t>(calls.end() - entered - 1)];
    Found first = frame.pc != frame.function->begin ? lastOrFail(found.moment(), statements(false)) : found;
    // The calling line has no row of its own if it begins with the called function's code.
    if (frame.pc != frame.function->begin && rowOf(first).line != call.line) {
        const Window window{{first.moment(), Mark{first.moment().calls}}, Mark::endOf(found.moment().calls)};
        first = m_search.firstIn(window, statements(true)).value_or(first);
    }
    Spot spot = spotOf(first);
    spot.file = call.file;
    spot.line = call.line;
    return spot;
}

Found ReverseStepper::lastLine(std::uint64_t segment) const {
    const Mark end = Mark::endOf(segment);
    const Stack earlier = m_search.at({segment}).stack;
    const auto main = std::ranges::find_if(earlier, [](const StackFrame& frame) {
        return frame.function != nullptr &&
               (debuginfo::isFortranMain(frame.function->symbol) || frame.function->symbol == "main");
    });
    // Static destructors run later, but the user's variables are out of their scope.
    if (main != earlier.end() && steppedFrame(m_search.at(end).stack) == nullptr) {
        return lastOrFail(end, m_search.inFrame(*main, main->function->addresses(&Row::statement)));
    }
    return next(end);
}

/// gdb shows the first instruction of an inlined call inside that call, so this stops at the caller's last
/// row before it.
std::optional<Found> ReverseStepper::inlinedCall(const Mark& from, const StackFrame& frame) const {
    debuginfo::ProcessImage& files = m_search.image().files();
    const Function& function = *frame.function;
    std::vector<Address> outer = files.inlinedCalls(codeOfStatement(function, frame.code));
    if (outer.empty() || frame.pc == function.begin) {
        return std::nullopt;
    }
    const Address entry = std::max(outer.back(), function.begin);
    outer.pop_back();
    Mark before = from;
    if (frame.pc != entry) { // optimised code can also enter the call elsewhere
        const Found found = lastOrFail(from, m_search.inFrame(frame, {function.begin, entry}));
        before = found.stack.front().pc != function.begin ? found.moment() : from;
    }
    const auto isCallers = [&](const Row& row) {
        return row.address == function.begin || files.inlinedCalls(row.address) == outer;
    };
    return lastOrFail(before, m_search.inFrame(frame, function.addresses(isCallers)));
}

Found ReverseStepper::finish(const Mark& from) const {
    const auto probe = m_search.replays().reach(from);
    const Stack stack = m_search.image().unwind(probe->tracee());
    const StackFrame* frame = steppedFrame(stack);
    if (const auto call = frame != nullptr ? inlinedCall(from, *frame) : std::nullopt) {
        return *call;
    }
    const StackFrame* caller =
        frame != nullptr ? steppedFrame(stack, static_cast<std::size_t>(frame - stack.data()) + 1) : nullptr;
    if (frame == nullptr) {
        throw SearchError("is in code without line information; compile that program or library with -g, and "
                          "do not strip it");
    }
    if (debuginfo::isFortranMain(frame->function->symbol) ||
        (caller == nullptr && frame->function->symbol == "main")) {
        throw SearchError("is in its outermost function");
    }
    if (caller == nullptr) {
        throw SearchError("is in its outermost function that has line information");
    }
    const Address size = processor::kLongestInstruction;
    const std::string code = probe->memory().read(caller->pc - size, size);
    if (const Address call = processor::directCall(code, caller->pc, frame->function->begin)) {
        return lastOrFail(from, m_search.inFrame(*caller, {call}));
    }
    return m_search.lastRow(from, *caller);
}

} // namespace stopline::seek
