#include "replay/session/stops/python_frames.h"

#include "gdbmi/gdb/gdb_requests.h"
#include "replay/job/user_frames.h"

#include <QRegularExpression>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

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
    for (int index = 0; index < python.size(); ++index) {
        const QJsonValue entry = python[index];
        mi::Frame frame;
        frame.level = kFirstPythonLevel + index;
        frame.function = entry[u"function"].toString();
        frame.file = frame.fullName = entry[u"file"].toString();
        frame.line = entry[u"line"].toInt();
        frames << frame;
    }
    return frames;
}

} // namespace

void readSourceStack(RankProcess* process, int thread, int limit,
                     const ResultHandler<QVector<mi::Frame>>& handler) {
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
                               const QJsonArray frames = found[u"frames"].toArray();
                               handler(frames.isEmpty() ? native.value()
                                                        : withPythonFrames(native.value(), frames));
                           });
        });
}

void readPythonVariables(RankProcess* process, int level,
                         const ResultHandler<QVector<mi::Variable>>& handler) {
    mi::callHelper(*process->gdb(), {process->thread(), 0}, "python.variables", {level - kFirstPythonLevel},
                   [handler](const Result<QJsonValue>& found) {
                       if (!found) {
                           handler(found.error());
                           return;
                       }
                       QVector<mi::Variable> variables;
                       for (const QJsonValue row : found.value().toArray()) {
                           variables.append({row[0].toString(), row[1].toString(), row[2].toString()});
                       }
                       handler(variables);
                   });
}

void readPythonVariable(RankProcess* process, int level, const QString& name,
                        const ResultHandler<QString>& handler) {
    mi::callHelper(*process->gdb(), {process->thread(), 0}, "python.lookup",
                   {level - kFirstPythonLevel, name}, [handler](const Result<QJsonValue>& found) {
                       handler(found ? Result<QString>(found.value().toString()) : found.error());
                   });
}

} // namespace stopline::replay
