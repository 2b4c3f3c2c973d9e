// What gdb says: its records as they come, stops, notices.
#include "gdbmi/base/diagnostics/debug_log.h"
#include "gdbmi/gdb/gdb_session_impl.h"
#include "gdbmi/gdb/gdb_values.h"
#include "gdbmi/gdb/rank_conditions.h"

#include <QLoggingCategory>
#include <QJsonArray>
#include <QJsonDocument>

#include <utility>

Q_DECLARE_LOGGING_CATEGORY(gdbmiLog)

namespace stopline::mi {

namespace {

constexpr int kMostMalformed = 200; ///< lines in a row after which the other side is no gdb
constexpr int kUnparsedKept = 5;
constexpr std::size_t kMostSaid = 2000; ///< bytes

} // namespace

void GdbSession::Impl::receive(const QByteArray& bytes) {
    if (state == GdbState::Dead) {
        return;
    }
    if (transcript) {
        transcript->received(bytes);
    }
    if (diagnostics::logIsOn) {
        const qsizetype complete = unlogged.append(bytes).lastIndexOf('\n') + 1;
        diagnostics::writeLog(q->objectName().toStdString(), unlogged.first(complete).toStdString());
        unlogged.remove(0, complete);
    }
    // All records first: a handler may delete the session, and the reader with it.
    std::vector<Record> records;
    reader.feed(std::string_view(bytes.constData(), static_cast<std::size_t>(bytes.size())),
                [&records](Record&& record) { records.push_back(std::move(record)); });
    const QPointer<GdbSession> alive(q);
    for (Record& record : records) {
        if (!alive || state == GdbState::Dead) {
            return;
        }
        handle(std::move(record));
    }
}

void GdbSession::Impl::handle(Record&& record) {
    if (record.type == RecordType::Malformed) {
        handleMalformed(record);
        return;
    }
    malformedRun = 0;
    if (readLimit.take(record)) {
        return;
    }
    switch (record.type) {
    case RecordType::Result:
        if (record.resultClass == ResultClass::Running) {
            const QPointer<GdbSession> alive(q);
            setRunning();
            if (!alive) {
                return;
            }
        }
        queue.answer(std::move(record));
        break;
    case RecordType::ExecAsync:
        handleExec(record);
        break;
    case RecordType::NotifyAsync:
        handleNotify(record);
        break;
    case RecordType::ConsoleStream:
        if (!queue.capture(record.text)) {
            emit q->consoleOutput(toText(record.text));
        }
        break;
    case RecordType::Prompt: {
        if (!promptSeen) {
            promptSeen = true;
            queue.hold(false);
            const QPointer<GdbSession> alive(q);
            setState(GdbState::Ready);
            if (!alive) {
                return;
            }
            if (initialiseHandler) {
                sendSettings(std::exchange(initialiseHandler, {}));
            }
        }
        break;
    }
    case RecordType::LogStream:
        qCDebug(gdbmiLog) << "gdb:" << record.text.c_str();
        if (constexpr std::string_view mark = "stopline-log "; record.text.starts_with(mark)) {
            const QJsonArray entry = QJsonDocument::fromJson(record.text.c_str() + mark.size()).array();
            LoggedMessage message{.text = entry.at(1).toString()};
            for (const QJsonValue doubt : entry.at(2).toArray()) {
                message.doubts.append({.expression = doubt[0].toString(), .reason = doubt[1].toString()});
            }
            emit q->logged(entry.at(0).toInt(), message);
            break;
        }
        if (constexpr std::string_view mark = "stopline-ignored "; record.text.starts_with(mark)) {
            emit q->hitIgnored(QByteArray(record.text.c_str() + mark.size()).trimmed().toInt());
            break;
        }
        if (RankConditions* conditions = q->conditions(); conditions != nullptr && conditions->takeMessage(record.text)) {
            break;
        }
        if (record.text.starts_with("stopline-condition-call")) {
            conditionCalled = true;
            break;
        }
        conditionComplaint.take(record.text);
        if (state == GdbState::Running && saidSinceResume.size() < kMostSaid) {
            saidSinceResume += record.text;
        }
        break;
    case RecordType::TargetStream:
    case RecordType::StatusAsync:
    case RecordType::Malformed:
        break;
    }
}

void GdbSession::Impl::handleMalformed(const Record& record) {
    if (malformedRun == 0 && !cutOff) {
        qCWarning(gdbmiLog).noquote() << "not MI:" << QString::fromStdString(record.error) << "in"
                                      << QString::fromUtf8(record.text.substr(0, 200));
    }
    unparsed.append(QByteArray::fromStdString(record.text).left(200));
    if (unparsed.size() > kUnparsedKept) {
        unparsed.removeFirst();
    }
    if (++malformedRun >= kMostMalformed) {
        closed(tr("what answers is not gdb"));
    }
}

void GdbSession::Impl::resumeTakenBack(const QString& error) {
    if (state != GdbState::Running) {
        return;
    }
    const QString said =
        QString::fromStdString(saidSinceResume).remove(QStringLiteral("Warning:")).simplified();
    if (const int number = std::exchange(advanceBreakpoint, 0); number != 0) {
        request("-break-delete " + QByteArray::number(number), {});
    }
    hiddenStop = false;
    const QPointer<GdbSession> alive(q);
    setState(GdbState::Stopped);
    if (alive) {
        emit q->resumeFailed(said.isEmpty() ? error : said);
    }
}

void GdbSession::Impl::handleExec(const Record& record) {
    if (record.name == "running") {
        setRunning();
    } else if (record.name == "stopped") {
        handleStop(record);
    }
}

void GdbSession::Impl::handleStop(const Record& record) {
    StopEvent event = toStopEvent(record);
    RankConditions* conditions = q->conditions();
    if (conditions == nullptr || !conditions->examinesStops() || state != GdbState::Running || isExit(event.cause)) {
        announceStop(std::move(event));
        return;
    }
    hiddenStop = true;
    interruptWanted = false;
    conditions->examine(
        record, [this](Command command) { queue.postFirst(std::move(command)); },
        [this](const RankConditions::Outcome& outcome) {
            if (outcome.resumes) {
                continueUnseen(outcome.event);
            } else if (std::exchange(hiddenStop, false) && state == GdbState::Running) {
                announceStop(outcome.event);
            }
        });
}

void GdbSession::Impl::announceStop(StopEvent event) {
    event.afterConditionCall = std::exchange(conditionCalled, false);
    libraries.nameRuntime(event.frame);
    const QPointer<GdbSession> alive(q); // whoever hears of a change may delete the session
    // If another thread gets a signal just then, gdb may report that one as the stop of its attach.
    const bool bySignal = event.cause == StopCause::SignalReceived;
    const bool byStopSignal = bySignal && event.signalName == u"SIGSTOP";
    const bool isOvertaken = attachPhase != AttachPhase::None && bySignal && !byStopSignal && event.threadId > 1;
    if (std::exchange(attachStopIsDue, isOvertaken) && byStopSignal && event.threadId == 1 && state == GdbState::Running) {
        hiddenStop = true;
        interruptWanted = false;
        continueUnseen(event);
        return;
    }
    if (attachPhase == AttachPhase::Accepted) {
        setState(GdbState::Stopped);
        if (alive) {
            finishAttach(Unit{});
        }
        return;
    }
    if (attachPhase == AttachPhase::Asked) {
        attachPhase = AttachPhase::StoppedFirst;
        if (!isExit(event.cause)) {
            queue.assumeDone("-target-attach"); // cuda-gdb withholds the result, but serves further commands
        }
        return;
    }
    const QString complaint = conditionComplaint.told();
    if (!complaint.isEmpty()) {
        emit q->conditionFailed(event.cause == StopCause::BreakpointHit ? event.breakpoints.value(0) : 0, complaint);
        if (!alive) {
            return;
        }
    }
    if (isExit(event.cause)) {
        hiddenStop = false;
        setState(GdbState::Ready);
        if (alive) {
            emit q->exited(event); // receivers can still list the libraries
        }
        if (alive) {
            libraries.clear();
        }
        return;
    }
    if (state == GdbState::Stopped && queue.callsFunctions() && event.cause != StopCause::BreakpointHit) {
        qCDebug(gdbmiLog) << "stop inside a called function belongs to the evaluation";
        return;
    }
    if (event.cause == StopCause::SolibEvent && loadCatchpoint != 0 &&
        event.breakpoints.contains(loadCatchpoint) && state == GdbState::Running) {
        userLibraryStop(event);
        return;
    }
    if (event.cause == StopCause::Exec) {
        libraries.clear(); // those of the program that is gone
        event.breakpoints.clear();
    }
    if (advanceBreakpoint != 0) {
        const int number = std::exchange(advanceBreakpoint, 0);
        if (event.breakpoints.contains(number)) {
            event.cause = StopCause::LocationReached;
            event.breakpoints.removeAll(number);
        } else {
            // May have gone by itself, when a breakpoint of the user's at the same place was reported
            // instead.
            request("-break-delete " + QByteArray::number(number), {});
        }
    }
    if (state == GdbState::Stopped && event.cause != StopCause::BreakpointHit) {
        qCInfo(gdbmiLog) << "a stop of a stopped program";
    }
    setState(GdbState::Stopped);
    if (!alive) {
        return;
    }
    if (followLibraries == Follow::On && !libraries.usersWithoutSymbols().isEmpty()) {
        loadUserLibrariesNow({});
    }
    emit q->stopped(event);
}

void GdbSession::Impl::handleNotify(const Record& record) {
    if (record.name == "library-loaded") {
        libraries.loaded(record);
        // While stepping the catchpoint is off, as its stop would end the step.
        if (followLibraries == Follow::On && !catchpointOn && state == GdbState::Running) {
            if (const QStringList paths = libraries.usersWithoutSymbols(); !paths.isEmpty()) {
                loadNext(paths, {});
            }
        }
    } else if (record.name == "library-unloaded") {
        libraries.unloaded(record);
    } else if (record.name == "breakpoint-modified" || record.name == "breakpoint-created") {
        const Breakpoint breakpoint = toBreakpoint(record["bkpt"]);
        if (breakpoint.number != advanceBreakpoint && breakpoint.number != loadCatchpoint) {
            emit q->breakpointChanged(breakpoint);
        }
    } else if (record.name == "breakpoint-deleted") {
        const int number = record["id"].toInt();
        if (number == loadCatchpoint) {
            loadCatchpoint = 0;
            catchpointOn = false;
        } else if (number > 0 && number != advanceBreakpoint) {
            emit q->breakpointDeleted(number);
        }
    }
}

} // namespace stopline::mi
