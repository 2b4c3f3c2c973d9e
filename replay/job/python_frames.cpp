#include "replay/job/python_frames.h"

#include "gdbmi/gdb/gdb_requests.h"
#include "replay/job/user_frames.h"
#include "replay/symbols/code_owner.h"
#include "tracelib/format/control/python_control.h"

#include <QFile>
#include <QRegularExpression>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

constexpr QStringView kRoutePrefix = u"python route ";

/// What the last reading of a stack has said about the stop.
class PythonStop : public QObject {
  public:
    static PythonStop& of(mi::GdbSession& gdb) {
        auto* stop = gdb.findChild<QObject*>(u"python stop"_s, Qt::FindDirectChildrenOnly);
        return stop != nullptr ? static_cast<PythonStop&>(*stop) : *new PythonStop(gdb);
    }

    QString route;
    QString problem;

  private:
    explicit PythonStop(mi::GdbSession& gdb) : QObject(&gdb) {
        setObjectName(u"python stop"_s);
        connect(&gdb, &mi::GdbSession::running, this, [this] { route = problem = QString(); });
    }
};

/// Keeps the native frames that Python has called: those of MPI, or of the user's extension module.
QVector<mi::Frame> withPythonFrames(QVector<mi::Frame> frames, const QJsonArray& python) {
    static const QRegularExpression interpreter(
        u"(^|/)(Python|Objects|Modules|Include)/|/mpi4py/|/libpython"_s);
    frames.erase(std::find_if(frames.begin(), frames.end(),
                              [](const mi::Frame& frame) {
                                  const QString origin = frame.file + frame.from;
                                  return origin.isEmpty() || origin.contains(interpreter);
                              }),
                 frames.end());
    if (frames.value(0).function.startsWith(u"stopline_python_")) { // the library's way to that stop
        frames.clear();
    }
    // An installed package can have debug information, but its sources are not at hand.
    for (mi::Frame& frame : frames) {
        frame.line = ownerOfSource(frame.fullName) == CodeOwner::User && QFile::exists(frame.fullName)
                         ? frame.line
                         : 0;
    }
    for (int index = 0; index < python.size(); ++index) {
        const QJsonValue entry = python[index];
        mi::Frame frame;
        frame.level = kFirstPythonLevel + index;
        frame.function = entry[u"function"].toString();
        frame.file = frame.fullName = entry[u"file"].toString();
        frame.line = entry[u"line"].toInt();
        frame.from = entry[u"library"].toBool() ? frame.file : QString();
        frames << frame;
    }
    return frames;
}

} // namespace

void readSourceStack(RankProcess* process, int thread, int limit,
                     const mi::GdbSession::Handler<QVector<mi::Frame>>& handler) {
    process->gdb()->stack(
        thread, limit, [process, thread, handler](const Result<QVector<mi::Frame>>& native) {
            if (!native || !runsPython(*process->gdb())) {
                handler(native);
                return;
            }
            mi::callHelper(*process->gdb(), {thread, 0}, "python.stack", {},
                           [process, native, handler](const Result<QJsonValue>& python) {
                               const QJsonValue found = python ? python.value() : QJsonValue();
                               if (found[u"exception"].isString()) {
                                   process->setDetail(u"uncaught "_s + found[u"exception"].toString());
                               }
                               PythonStop& stop = PythonStop::of(*process->gdb());
                               stop.problem = found[u"problem"].toString();
                               if (found[u"route"].isString()) {
                                   stop.route = kRoutePrefix.toString() + found[u"route"].toString();
                               }
                               const QJsonArray frames = found[u"frames"].toArray();
                               handler(frames.isEmpty() ? native.value()
                                                        : withPythonFrames(native.value(), frames));
                           });
        });
}

QString pythonRouteOf(const RankProcess& process) {
    return PythonStop::of(*process.gdb()).route;
}

QString pythonProblemOf(const RankProcess& process) {
    return PythonStop::of(*process.gdb()).problem;
}

bool isPythonRoute(const QString& condition) {
    return condition.startsWith(kRoutePrefix);
}

QByteArray bytesOfRoute(const QString& condition) {
    return QByteArray::fromHex(condition.mid(kRoutePrefix.size()).toLatin1());
}

bool routeHasHops(const QString& condition) {
    return std::size_t(bytesOfRoute(condition).size()) > offsetof(trace::PythonRoute, hops);
}

} // namespace stopline::replay
