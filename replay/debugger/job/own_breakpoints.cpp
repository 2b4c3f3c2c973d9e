#include "replay/debugger/job/own_breakpoints.h"

#include "gdbmi/source/source_file.h"
#include "replay/debugger/job/agent_tracer.h"
#include "replay/debugger/job/frames/inlined_program.h"
#include "replay/debugger/job/frames/python_lines.h"
#include "replay/debugger/job/rank_process.h"
#include "replay/model/describe/words.h"
#include "replay/protocol/host/agent_guard.h"
#include "tracelib/format/control/recorder_holds.h"
#include "tracelib/format/errors.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

/// The main programs of gfortran and Flang come first, since their C main is not the user's code.
constexpr std::array kMainFunctions{"MAIN__", "_QQmain", "main"};

QString mpiErrorText(trace::ErrorClass error) {
    if (error == trace::ErrorClass::Success) {
        return u"an error in MPI would end the job"_s;
    }
    return QString::fromStdString(std::string(trace::errorName(error))) + u" would end the job"_s;
}

} // namespace

// The breakpoint is set by name, because gdb forgets the address of a name at an exec. One at an address
// would stay, could not be inserted into the new program, and gdb would hang before it reports the exec. The
// address serves only for a library without symbols.
void OwnBreakpoints::watchStopFunction(const std::function<void()>& done) {
    // A rank that was joined in an earlier library's constructor has not told the address yet, but has the
    // name.
    const quint64 address = m_process.link()->status().stopFunction;
    const auto watched = [this, address, done, gdb = m_process.gdb()](const Result<mi::Breakpoint>& set) {
        if (gdb != m_process.gdb() || (!set && m_process.leaving())) {
            return;
        }
        if (set) {
            m_numbers.stopFunction = set.value().number;
        } else if (address != 0) {
            emit m_process.fault(u"Rank %1: the stop function could not be watched: %2"_s.arg(
                                     rankText(m_process.rank()), set.error().text),
                                 u"Stoplines will not stop this rank; Pause does."_s);
        }
        done();
    };
    const auto setAtAddress = [this, address, watched](const Status& deleted) {
        if (!deleted && deleted.error().code == ErrorCode::GdbDied) {
            return;
        }
        if (address == 0) {
            watched(Error{ErrorCode::Cancelled, u"the library is not loaded yet"_s});
        } else {
            m_process.gdb()->insertBreakpoint(u"*0x%1"_s.arg(address, 0, 16), {}, false, watched);
        }
    };
    m_process.gdb()->loadSymbols(u"libstopline-mpi-"_s, [](const Status&) {});
    m_process.gdb()->insertBreakpoint(
        u"stopline_stop_here"_s, {}, false, [this, watched, setAtAddress](const Result<mi::Breakpoint>& set) {
            if (set && set.value().pending) {
                m_process.gdb()->deleteBreakpoint(set.value().number, setAtAddress);
            } else {
                watched(set);
            }
        });
}

void OwnBreakpoints::unwatchStopFunction(const std::function<void()>& done) {
    if (m_numbers.stopFunction == 0) {
        done();
        return;
    }
    m_process.gdb()->deleteBreakpoint(std::exchange(m_numbers.stopFunction, 0), [this, done](const Status&) {
        if (!m_process.ended()) {
            done();
        }
    });
}

void OwnBreakpoints::watchPythonExceptions() {
    watchPython(*m_process.gdb(), [this](const Result<mi::Breakpoint>& set) {
        m_numbers.pythonException = set ? set.value().number : 0;
    });
}

void OwnBreakpoints::runToMain(const std::function<void()>& otherwise) {
    runToFunction(0, otherwise);
}

void OwnBreakpoints::startAt(int number) {
    if (m_process.stopped()) { // it was paused meanwhile, and whoever lets it go says how far
        m_process.gdb()->deleteBreakpoint(number, [](const Status&) {});
    } else {
        m_numbers.start = number;
        m_process.letGo();
    }
}

void OwnBreakpoints::runToFunction(std::size_t candidate, const std::function<void()>& otherwise) {
    if (isScriptBeforeInit(m_process)) {
        insertFirstLineStop(m_process, [this](const Result<mi::Breakpoint>& set) {
            m_numbers.start = set ? set.value().number : 0;
            if (!m_process.stopped()) {
                m_process.letGo();
            }
        });
        return;
    }
    const bool isLast = candidate + 1 == kMainFunctions.size();
    const auto tryNext = [this, candidate, isLast, otherwise](const Status&) {
        if (m_process.ended() || m_process.stopped()) {
            return;
        }
        if (isLast) {
            otherwise();
        } else {
            runToFunction(candidate + 1, otherwise);
        }
    };
    const bool takesAny = isLast && !otherwise;
    const auto decide = [this, isLast, takesAny, tryNext](const Result<mi::Breakpoint>& set) {
        if (m_process.ended() || (!set && (set.error().code == ErrorCode::GdbDied || m_process.stopped()))) {
            return;
        }
        if (!set && takesAny) {
            startAt(0);
        } else if (!set) {
            tryNext(Unit{});
        } else if (isLast && !m_process.stopped() &&
                   source::isFortranFile(set.value().fullName.toStdString())) {
            moveToInlinedProgram(*m_process.gdb(), set.value(), [this](int number) { startAt(number); });
        } else if (m_process.stopped() || !set.value().pending || takesAny) {
            startAt(set.value().number);
        } else {
            m_process.gdb()->deleteBreakpoint(set.value().number, tryNext);
        }
    };
    m_process.gdb()->insertBreakpoint(QString::fromLatin1(kMainFunctions.at(candidate)), {}, true, decide);
}

std::optional<OwnBreakpoints::Reason> OwnBreakpoints::reasonOf(const mi::StopEvent& event) const {
    const auto isAt = [&event](int number) { return number != 0 && event.breakpoints.contains(number); };
    if (isAt(m_numbers.stopFunction) || isAt(AgentTracer::kStopFunction)) {
        return reasonInStopFunction();
    }
    if (event.cause != mi::StopCause::BreakpointHit) {
        return std::nullopt;
    }
    if (isAt(m_numbers.destination)) {
        return Reason{StopWhy::Step};
    }
    if (isAt(m_numbers.start)) {
        return Reason{StopWhy::Start};
    }
    if (isAt(m_numbers.pythonException)) {
        return Reason{StopWhy::Abort, u"uncaught Python exception"_s};
    }
    return std::nullopt;
}

OwnBreakpoints::Reason OwnBreakpoints::reasonInStopFunction() const {
    const agent::AgentLink& link = *m_process.link();
    const auto* header = reinterpret_cast<const trace::MappingHeader*>(link.image().header.data());
    const int code = header->stopCode.load();
    switch (static_cast<trace::StopReason>(header->stopReason.load())) {
    case trace::StopReason::Abort:
        if (code == trace::kExceptionStopCode) {
            return {StopWhy::Abort, u"uncaught Python exception"_s};
        }
        return {StopWhy::Abort, u"MPI_Abort, code %1"_s.arg(code)};
    case trace::StopReason::MpiError:
        return {StopWhy::MpiError, mpiErrorText(static_cast<trace::ErrorClass>(code))};
    case trace::StopReason::ExitNoFinalize:
        return {StopWhy::ExitNoFinalize, u"exits with code %1 without MPI_Finalize"_s.arg(code)};
    case trace::StopReason::Threshold:
    case trace::StopReason::None:
        if (link.status().recordingOff == static_cast<int>(agent::kOverwritten)) {
            return {StopWhy::Abort, u"MPI_Abort, an error in MPI, or an exit without MPI_Finalize"_s};
        }
        // A rank holds by itself after it has sent other data than in the recording.
        const std::uint64_t differs = header->sentDiffers.load();
        const bool checksData = (header->alsoNoted.load() & trace::kNoteSent) != 0;
        const bool hasDeparted =
            checksData && differs != 0 && m_process.view().place.event.value() - differs <= 1;
        return {hasDeparted ? StopWhy::Departure : StopWhy::Stopline};
    }
    return {}; // the program has overwritten the reason
}

} // namespace stopline::replay
