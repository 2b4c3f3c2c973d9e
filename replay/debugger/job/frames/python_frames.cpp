#include "replay/debugger/job/frames/python_frames.h"

#include "gdbmi/gdb/gdb_requests.h"
#include "replay/debugger/job/frames/statement_frames.h"
#include "replay/debugger/job/frames/user_frames.h"
#include "replay/model/symbols/code_owner.h"

#include <QFile>
#include <QRegularExpression>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

seek::PythonLine lineOfRoute(const QJsonValue& route) {
    const auto word = [](const QJsonValue& number) { return quint64(number.toInteger()); };
    seek::PythonLine line{route.isObject(), word(route[u"event"]), word(route[u"calls"])};
    for (const QJsonValue hop : route[u"hops"].toArray()) {
        line.hops.push_back({word(hop[0]), word(hop[1]), word(hop[2])});
    }
    return line;
}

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
        frame.level = index;
        frame.interpreted = true;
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
    process->gdb()->stack(thread, limit, [process, thread, handler](Result<QVector<mi::Frame>> native) {
        if (native) {
            process->statements().adjust(native.value());
        }
        if (!native || !runsPython(*process->gdb())) {
            handler(native);
            return;
        }
        mi::callHelper(*process->gdb(), {thread, 0}, "python.stack", {},
                       [process, native, handler](const Result<QJsonValue>& python) {
                           const QJsonValue found = python ? python.value() : QJsonValue();
                           if (found[u"detail"].isString()) {
                               process->setDetail(found[u"detail"].toString());
                           }
                           process->setPythonStop(lineOfRoute(found[u"route"]), found[u"problem"].toString());
                           const QJsonArray frames = found[u"frames"].toArray();
                           handler(frames.isEmpty() ? native.value()
                                                    : withPythonFrames(native.value(), frames));
                       });
    });
}

} // namespace stopline::replay
