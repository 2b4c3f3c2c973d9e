// Runs a rank twice from one moment, without and with a change.
#include "replay/seeker/mechanisms/search/replayed_call.h"
#include "replay/seeker/mechanisms/search/stops/output_search.h"
#include "replay/seeker/questions/experiment/free_replay.h"
#include "replay/seeker/questions/experiment/program_state.h"
#include "tracelib/format/functions.h"

#include <sys/syscall.h>

namespace stopline::experiment {

namespace {

bool isTraced(std::string_view name) {
    for (unsigned id = 0; id < unsigned(trace::FunctionId::Count); ++id) {
        if (trace::functionName(trace::FunctionId(id)) == name) {
            return true;
        }
    }
    return false;
}

class TrialRunner {
  public:
    explicit TrialRunner(const Setup& setup)
        : m_setup(setup), m_change(setup.request.change), m_witness(setup.request.witness),
          m_log(setup.inquiry, setup.search.replays()) {
        if (m_change.kind == Change::Kind::Message) {
            locateMessage();
        }
        if (setup.request.kind == Request::Kind::ToWitness) {
            locateWitness();
        }
    }

    Trial run() {
        Trial trial;
        const auto begin = Clock::now();
        FreeReplay control(m_setup, m_change.moment);
        prepare(control);
        trial.control = observe(control);
        if (m_change.kind != Change::Kind::None && trial.control.ending != Ending::Lost) {
            // The change can lead into an endless loop.
            runWithin(m_setup.inquiry, 4 * (Clock::now() - begin) + std::chrono::seconds(5), [&] {
                FreeReplay changed(m_setup, m_change.moment);
                prepare(changed);
                apply(changed);
                trial.changed = observe(changed);
            });
        }
        return trial;
    }

  private:
    using Stop = FreeReplay::Stop;
    using Ending = Outcome::Ending;

    void locateMessage() {
        const std::uint64_t serial = m_log.callOfEvent(m_change.event);
        const seek::ReplayedCall call(m_setup.search.replays(), m_log, serial);
        const seek::Cell& bad = m_change.cell;
        const auto fits = [&](const seek::ReplayedCall::Piece& piece) {
            return bad.address + m_change.value.size() <= piece.layout.bytes &&
                   m_log.contents(piece.position + bad.address, bad.bytes.size()) == bad.bytes;
        };
        if (std::ranges::count_if(call.filled(), fits) != 1) {
            throw seek::SearchError("has no single buffer with that message");
        }
        m_buffer = std::ranges::find_if(call.filled(), fits)->layout;
        m_change.moment = call.entry();
    }

    void locateWitness() {
        if (m_witness.sent.event != 0) {
            const auto call =
                seek::ReplayedCall::atEvent(m_setup.search.replays(), m_log, m_witness.sent.event);
            m_witness.moment = call.entry();
            m_witness.cell.address = call.sentAddress(m_witness.sent);
        } else if (!m_witness.moment.endsWith(seek::Trigger::Kind::End)) {
            m_witnessCode = {
                seek::Trigger::code(m_setup.search.replays().reach(m_witness.moment)->registers().pc())};
        }
    }

    /// Runs to the instant of the change.
    void prepare(FreeReplay& replay) {
        const seek::Cell& cell = m_change.cell;
        if (m_change.kind == Change::Kind::Message && !replay.runToSegment(m_change.moment.calls + 1)) {
            replay.probe().fail();
        }
        if (m_change.kind == Change::Kind::Memory &&
            replay.probe().tracee().machine().read(cell.address, cell.bytes.size()) != cell.bytes) {
            throw seek::SearchError("does not have that value there");
        }
        if (m_change.kind != Change::Kind::Store) {
            return;
        }
        const auto contents = [&] { return replay.probe().memory().read(cell.address, cell.bytes.size()); };
        m_change.value = m_change.value.empty() ? contents() : m_change.value;
        const seek::Resumption watching{{seek::writeTriggers(cell.address, cell.bytes.size()).front()}};
        do {
            if (replay.advance(watching) != Stop::Hit) {
                throw seek::SearchError("does not repeat that store");
            }
        } while (contents() != cell.bytes);
    }

    void apply(FreeReplay& replay) const {
        if (m_change.kind == Change::Kind::Branch) {
            replay.flipBranch();
        } else if (m_change.kind == Change::Kind::Message) {
            const std::size_t size = m_change.cell.bytes.size();
            for (std::size_t at = 0; at < m_change.value.size(); at += size) {
                replay.write(m_buffer.addressOf(m_change.cell.address + at), m_change.value.substr(at, size));
            }
        } else {
            replay.write(m_change.cell.address, m_change.value);
        }
    }

    Outcome observe(FreeReplay& replay) {
        const Request::Kind kind = m_setup.request.kind;
        switch (kind) {
        case Request::Kind::ToWitness:
            return readWitness(replay);
        case Request::Kind::ToStore:
            return readStore(replay);
        case Request::Kind::ToNextCall:
            return findCall(replay);
        default:
            return finish(replay);
        }
    }

    /// Marks do not hold after a change. So the control counts the visits of the witness's instruction.
    Outcome readWitness(FreeReplay& replay) {
        if (!replay.runToSegment(m_witness.moment.calls)) {
            return {};
        }
        const Stop wanted = m_witnessCode.empty() ? Stop::Call : Stop::Hit;
        const bool isThere =
            wanted == Stop::Hit && replay.probe().registers().pc() == m_witnessCode.front().address;
        for (std::uint64_t visits = 1; (visits == 1 && isThere) || replay.advance({m_witnessCode}) == wanted;
             ++visits) {
            std::string value =
                replay.probe().tracee().machine().read(m_witness.cell.address, m_witness.cell.bytes.size());
            if (m_visits == 0 ? value == m_witness.cell.bytes : visits == m_visits) {
                m_visits = visits;
                return {.ending = Ending::Arrived, .value = std::move(value), .spot = replay.spot()};
            }
        }
        return {};
    }

    /// The control counts the stores to the cell.
    Outcome readStore(FreeReplay& replay) {
        const seek::Cell& cell = m_witness.cell;
        const seek::Resumption watching{{seek::writeTriggers(cell.address, cell.bytes.size()).front()}};
        std::uint64_t stores = 0;
        for (Stop stop = replay.advance(watching);
             !FreeReplay::isOver(stop) && replay.segment() <= m_witness.moment.calls;
             stop = replay.advance(watching)) {
            std::string value = replay.probe().memory().read(cell.address, cell.bytes.size());
            if (stop == Stop::Hit && (++stores == m_visits || (m_visits == 0 && value == cell.bytes))) {
                m_visits = stores;
                return {.ending = Ending::Arrived, .value = std::move(value), .spot = replay.spot()};
            }
        }
        return {};
    }

    Outcome findCall(FreeReplay& replay) const {
        Stop stop = replay.advance();
        for (; !FreeReplay::isOver(stop); stop = replay.advance()) {
            if (const trace::CallFacts& call = replay.call(); stop == Stop::Call && isTraced(call.name)) {
                std::vector<int> lines;
                for (const seek::StackFrame& frame : m_setup.search.image().unwind(replay.probe().tracee())) {
                    if (const auto line = frame.function != nullptr
                                              ? m_setup.search.image().files().lineAt(frame.code)
                                              : std::nullopt) {
                        lines.push_back(line->line);
                        std::ranges::transform(line->callers, std::back_inserter(lines),
                                               &debuginfo::CodeLine::line);
                    }
                }
                return {Ending::Arrived, {},   call.name, {std::begin(call.words), std::end(call.words)},
                        replay.spot(),   lines};
            }
        }
        return {endingOf(stop)};
    }

    Outcome finish(FreeReplay& replay) const {
        constexpr std::size_t kMostOutput = 4 << 20;
        constexpr std::uint64_t kMostMemory = std::uint64_t{1} << 30;
        Outcome outcome;
        const auto note = [&outcome](const std::string& bytes) {
            outcome.effects = outcome.effects * 31 + std::hash<std::string>()(bytes);
        };
        seek::Probe& probe = replay.probe();
        Stop stop = Stop::Hit;
        while (!FreeReplay::isOver(stop = replay.advance({{}, true}))) {
            const trace::CallFacts& call = replay.call();
            const long number = stop == Stop::SystemCall ? probe.registers().systemCall() : -1;
            outcome.call = stop == Stop::Call ? call.name : "";
            if (stop == Stop::Call && call.inPlace) { // the log has no hash of such data
                note(probe.memory().read(call.words[call.receive.argument % trace::kArgumentBases],
                                         call.receive.bytes));
            } else if (number == SYS_write || number == SYS_pwrite64 || number == SYS_writev) {
                const std::string bytes = seek::bytesToWrite(probe);
                note(bytes);
                outcome.output +=
                    probe.registers().argument(0) == 1 && outcome.output.size() < kMostOutput ? bytes : "";
            }
        }
        outcome.written = outcome.effects;
        outcome.differs = trace::isSerious(probe.replay().differs);
        if (m_change.kind == Change::Kind::Message) {
            const ProgramState state(m_setup.search.image(), probe, kMostMemory);
            std::ranges::for_each(state.cells, note, &seek::Cell::bytes);
            outcome.differs = outcome.differs || !state.isComplete;
        }
        outcome.ending = endingOf(stop);
        outcome.spot = replay.spot();
        return outcome;
    }

    static Ending endingOf(Stop stop) {
        if (stop == Stop::Crash) {
            return Ending::Crash;
        }
        return stop == Stop::EndOfLog ? Ending::EndOfLog : Ending::Lost;
    }

    const Setup& m_setup;
    Change m_change;
    Witness m_witness;
    seek::CallLog m_log;
    seek::BufferLayout m_buffer{};
    std::vector<seek::Trigger> m_witnessCode; ///< empty: the witness is at the end of its segment
    std::uint64_t m_visits = 0;
};

} // namespace

Trial runTrial(const Setup& setup) {
    return TrialRunner(setup).run();
}

} // namespace stopline::experiment
