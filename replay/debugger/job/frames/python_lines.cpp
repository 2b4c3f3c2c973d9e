#include "replay/debugger/job/frames/python_lines.h"

#include "gdbmi/gdb/gdb_requests.h"
#include "replay/debugger/job/frames/user_frames.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

/// The ids of the user's breakpoints are positive, and the helper takes -1 for steps and -3 for breakpoint().
constexpr int kRunToId = -2;

Result<mi::Breakpoint> breakpointOfReply(const Result<QJsonValue>& reply) {
    if (!reply) {
        return reply.error();
    }
    mi::Breakpoint made;
    made.number = reply.value()[u"number"].toInt();
    made.pending = reply.value()[u"pending"].toBool();
    made.file = made.fullName = reply.value()[u"file"].toString();
    made.line = reply.value()[u"line"].toInt();
    return made;
}

void deleteAtNextStop(RankProcess* rank, int number) {
    QObject::connect(
        rank, &RankProcess::stoppedNow, rank, [rank, number] { rank->gdb()->deleteBreakpoint(number, {}); },
        Qt::SingleShotConnection);
}

QString pythonStepName(Verb how) {
    switch (how) {
    case Verb::StepInto:
        return u"into"_s;
    case Verb::StepOut:
        return u"out"_s;
    default:
        return u"over"_s;
    }
}

} // namespace

void insertPythonBreakpoint(RankProcess& process, int id, const QString& location, const QJsonObject& rule,
                            const BreakpointHandler& handler, const std::function<void()>& otherwise) {
    if (!runsPython(*process.gdb())) {
        otherwise();
        return;
    }
    mi::callHelper(*process.gdb(), {}, "python_lines.add", {id, location.trimmed(), rule, id == kRunToId},
                   [handler, otherwise](const Result<QJsonValue>& reply) {
                       reply&& reply.value().isNull() ? otherwise() : handler(breakpointOfReply(reply));
                   });
}

void insertRunToBreakpoint(RankProcess& process, const QString& location, const BreakpointHandler& handler) {
    insertPythonBreakpoint(
        process, kRunToId, location, {{u"condition"_s, QString()}, {u"message"_s, QString()}}, handler,
        [gdb = process.gdb(), location, handler] { gdb->insertBreakpoint(location, {}, true, handler); });
}

void insertLineArrival(RankProcess& process, const seek::PythonLine& line, const BreakpointHandler& handler) {
    QJsonArray hops;
    for (const seek::LineHop& hop : line.hops) {
        hops.append(QJsonArray{qint64(hop.line), qint64(hop.visits), qint64(hop.fingerprint)});
    }
    mi::callHelper(*process.gdb(), {}, "python_lines.follow", {qint64(line.event), qint64(line.calls), hops},
                   [handler](const Result<QJsonValue>& reply) { handler(breakpointOfReply(reply)); });
}

void insertLateFunction(RankProcess& process, int id, const QString& name, const QJsonObject& rule,
                        const BreakpointHandler& handler) {
    mi::callHelper(*process.gdb(), {}, "python_lines.add_function", {id, name.trimmed(), rule},
                   [handler](const Result<QJsonValue>& reply) { handler(breakpointOfReply(reply)); });
}

void insertFirstLineStop(RankProcess& process, const BreakpointHandler& handler) {
    mi::callHelper(*process.gdb(), {}, "python_lines.start", {},
                   [rank = &process, handler](const Result<QJsonValue>& reply) {
                       if (reply) {
                           deleteAtNextStop(rank, reply.value()[u"number"].toInt());
                       }
                       handler(breakpointOfReply(reply));
                   });
}

void watchPython(mi::GdbSession& gdb, const BreakpointHandler& handler) {
    const bool known = runsPython(gdb);
    if (known) {
        gdb.loadSymbols(u"libpython"_s, {});
    }
    mi::callHelper(gdb, {}, "python_lines.watch", {known},
                   [&gdb, known, handler](const Result<QJsonValue>& reply) {
                       if (!known && reply && reply.value().isObject()) {
                           gdb.setRunsPython(true);
                           gdb.loadSymbols(u"libpython"_s, {});
                       }
                       handler(breakpointOfReply(reply));
                   });
}

bool linksPython(const mi::GdbSession& gdb) {
    return std::ranges::any_of(gdb.libraries(),
                               [](const mi::Library& one) { return one.path.contains(u"/libpython3"); });
}

bool isScriptBeforeInit(const RankProcess& process) {
    const agent::RankStatus& status = process.link()->status();
    return !status.mpiLinked && status.event.value() == 0 && runsPython(*process.gdb());
}

bool isAtPythonBreakpoint(const RankProcess& process) {
    return process.view().why == StopWhy::Breakpoint &&
           process.lastStop().frame.function == u"stopline_python_line";
}

void stepInPython(RankProcess& process, Verb how, int depth, FrameId& begunAt) {
    const QString kind = pythonStepName(how);
    mi::callHelper(*process.gdb(), {process.thread(), 0}, "python_lines.step", {kind, depth},
                   [rank = &process, &begunAt](const Result<QJsonValue>& reply) {
                       if (rank->ended()) {
                           return;
                       }
                       if (!reply) {
                           emit rank->gdb()->resumeFailed(reply.error().text);
                           return;
                       }
                       begunAt = {reply.value()[u"depth"].toInt(), LanguageId::Python};
                       const int number = reply.value()[u"number"].toInt();
                       deleteAtNextStop(rank, number); // any stop ends the step
                       rank->runTo(number);
                   });
}

} // namespace stopline::replay
