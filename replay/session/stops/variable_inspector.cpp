#include "replay/session/stops/variable_inspector.h"

#include "gdbmi/gdb/gdb_libraries.h"
#include "gdbmi/gdb/gdb_requests.h"
#include "replay/job/python_frames.h"
#include "replay/job/rank_table.h"
#include "replay/job/user_frames.h"
#include "replay/session/core/core.h"
#include "replay/session/stops/assignment_log.h"
#include "replay/session/stops/fortran_modules.h"
#include "replay/session/stops/python_values.h"

#include <QPointer>

#include <optional>
#include <utility>

namespace stopline::replay {

namespace {

QString keeperOf(const RankProcess& process) {
    return QStringLiteral("%1.%2").arg(process.link()->status().pid).arg(process.link()->status().gdbPid);
}

/// A handle names its process and its gdb: any other one counts its values from one again.
QString handleOf(const RankProcess& process, const QString& gdbName) {
    return QStringLiteral("%1/%2").arg(keeperOf(process), gdbName);
}

/// gdb's name of a value, or nothing when the gdb that keeps it is gone.
std::optional<QString> gdbNameOf(const RankProcess& process, const QString& handle) {
    const qsizetype slash = handle.indexOf(u'/');
    if (slash < 0 || handle.left(slash) != keeperOf(process)) {
        return std::nullopt;
    }
    return handle.mid(slash + 1);
}

template <typename T>
void refuse(QObject* context, const ResultHandler<T>& handler, ErrorCode code, const QString& why) {
    QMetaObject::invokeMethod(
        context, [handler, error = Error{code, why}] { handler(error); }, Qt::QueuedConnection);
}

bool isPython(mi::Scope scope) {
    return scope.frame >= kFirstPythonLevel;
}

} // namespace

template <typename T, typename Work>
void VariableInspector::inFrame(RankId rank, int frame, const ResultHandler<T>& handler, const Work& work) {
    RankProcess* process = m_ranks.current(rank);
    if (process == nullptr || !process->stopped()) {
        refuse(this, handler, ErrorCode::NotStopped, tr("the rank is not stopped"));
        return;
    }
    const auto start = [process, handler, work](int level) {
        if (process->stopped()) {
            work(process, mi::Scope{process->thread(), level});
        } else {
            handler(Error{ErrorCode::NotStopped, tr("the rank is not stopped")});
        }
    };
    if (const auto selected = selectedFrame(rank); frame >= 0 || selected) {
        start(frame >= 0 ? frame : selected->level);
    } else {
        findUserFrame(process, start);
    }
}

VariableInspector::VariableInspector(Core& core) : m_ranks(core.ranks), m_events(core.events) {}

template <typename T>
ResultHandler<T> VariableInspector::loggingAssignment(RankProcess* rank, int frame, const QString& expression,
                                                      ResultHandler<T> handler) {
    if (!isAssignment(expression) || !rank->stopped()) {
        return handler;
    }
    return [this, guarded = QPointer<RankProcess>(rank), frame, expression,
            handler](const Result<T>& result) {
        if (!result || !guarded) {
            handler(result);
            return;
        }
        guarded->gdb()->stack(guarded->thread(), 256, [=, this](const Result<QVector<mi::Frame>>& frames) {
            const auto isInner = [frame](const mi::Frame& one) { return one.level < frame && one.line > 0; };
            if (guarded) {
                emit assigned(*guarded, expression,
                              frames ? int(std::ranges::count_if(frames.value(), isInner)) : 0);
            }
            handler(result);
        });
    };
}

void VariableInspector::stack(RankId rank, const ResultHandler<QVector<mi::Frame>>& handler) {
    RankProcess* process = m_ranks.current(rank);
    if (process == nullptr || !process->stopped()) {
        refuse(this, handler, ErrorCode::NotStopped, tr("the rank is not stopped"));
        return;
    }
    readSourceStack(process, process->thread(), 256, handler);
}

void VariableInspector::variables(RankId rank, int frame,
                                  const ResultHandler<QVector<mi::Variable>>& handler) {
    inFrame(rank, frame, handler, [handler](RankProcess* process, mi::Scope scope) {
        if (isPython(scope)) {
            PythonValues(*process->gdb(), scope).variables(handler);
        } else {
            process->gdb()->variables(scope.thread, scope.frame, handler);
        }
    });
}

void VariableInspector::modules(RankId rank, int frame, const ResultHandler<QVector<mi::Variable>>& handler) {
    inFrame(rank, frame, handler, [handler](RankProcess* process, mi::Scope scope) {
        FortranModules::of(*process->gdb()).list(scope, handler);
    });
}

void VariableInspector::evaluate(RankId rank, int frame, const QString& expression,
                                 const ResultHandler<QString>& handler) {
    inFrame(rank, frame, handler, [this, expression, handler](RankProcess* process, mi::Scope scope) {
        if (isPython(scope)) {
            PythonValues(*process->gdb(), scope).evaluate(expression, handler);
            return;
        }
        FortranModules::of(*process->gdb())
            .qualify(scope, expression, [this, process, scope, handler](const Result<QString>& qualified) {
                if (qualified) {
                    process->gdb()->evaluate(
                        qualified.value(), scope.thread, scope.frame,
                        loggingAssignment(process, scope.frame, qualified.value(), handler));
                } else {
                    handler(qualified);
                }
            });
    });
}

void VariableInspector::openValue(RankId rank, int frame, const QString& expression,
                                  const ResultHandler<mi::ValueTree>& handler) {
    inFrame(rank, frame, handler, [this, expression, handler](RankProcess* process, mi::Scope scope) {
        const auto opened = [process, handler](Result<mi::ValueTree> answer) {
            if (answer) {
                answer.value().handle = handleOf(*process, answer.value().handle);
            }
            handler(answer);
        };
        FortranModules& fortran = FortranModules::of(*process->gdb());
        if (isPython(scope)) {
            PythonValues(*process->gdb(), scope).open(expression, opened);
        } else if (FortranModules::isModule(expression)) {
            fortran.open(scope, expression, opened);
        } else {
            fortran.qualify(
                scope, expression, [this, process, scope, opened](const Result<QString>& qualified) {
                    if (qualified) {
                        process->gdb()->openValue(qualified.value(), scope.thread, scope.frame,
                                                  loggingAssignment<mi::ValueTree>(
                                                      process, scope.frame, qualified.value(), opened));
                    } else {
                        opened(qualified.error());
                    }
                });
        }
    });
}

void VariableInspector::describeArray(RankId rank, int frame, const QString& expression,
                                      const ResultHandler<QJsonValue>& handler) {
    callHelper(rank, frame, "arrays.describe", {expression}, handler);
}

bool VariableInspector::readable(RankId rank) const {
    const RankProcess* process = m_ranks.current(rank);
    return process != nullptr && process->stopped();
}

void VariableInspector::readMemory(RankId rank, quint64 address, qsizetype size,
                                   const ResultHandler<QByteArray>& handler) {
    if (readable(rank)) {
        mi::readMemory(*m_ranks.current(rank)->gdb(), address, size, handler);
    } else {
        refuse(this, handler, ErrorCode::NotStopped, tr("the rank is not stopped"));
    }
}

QStringList VariableInspector::ownLibraries(RankId rank) const {
    QStringList paths;
    if (const RankProcess* process = m_ranks.current(rank)) {
        for (const mi::Library& library : process->gdb()->libraries()) {
            if (!mi::isRuntimeLibrary(library.path)) {
                paths << library.path;
            }
        }
    }
    return paths;
}

void VariableInspector::callHelper(RankId rank, int frame, const char* name, const QJsonArray& arguments,
                                   const ResultHandler<QJsonValue>& handler) {
    inFrame(rank, frame, handler, [name, arguments, handler](RankProcess* process, mi::Scope scope) {
        if (isPython(scope)) {
            PythonValues(*process->gdb(), scope).callCounterpart(name, arguments, handler);
            return;
        }
        process->gdb()->loadCxxLibrary();
        mi::callHelper(*process->gdb(), scope, name, arguments, handler);
    });
}

void VariableInspector::console(RankId rank, const QString& command, const ResultHandler<QString>& handler) {
    inFrame(rank, -1, handler, [this, command, handler](RankProcess* process, mi::Scope scope) {
        process->gdb()->loadCxxLibrary();
        mi::runConsole(
            *process->gdb(), {scope.thread, isPython(scope) ? 0 : scope.frame}, command,
            loggingAssignment(process, scope.frame, AssignmentLog::expressionOf(command), handler));
    });
}

void VariableInspector::selectFrame(RankId rank, const std::optional<mi::Frame>& frame) {
    if (frame) {
        m_selected[rank] = *frame;
        emit m_events.frameSelected(rank, frame->level);
    } else {
        m_selected.erase(rank);
    }
}

std::optional<mi::Frame> VariableInspector::selectedFrame(RankId rank) const {
    const auto selected = m_selected.find(rank);
    return selected == m_selected.end() ? std::nullopt : std::optional(selected->second);
}

void VariableInspector::valueParts(RankId rank, const QString& handle, int from, int to,
                                   const ResultHandler<QVector<mi::ValueTree>>& handler) {
    RankProcess* process = m_ranks.current(rank);
    const auto name = process != nullptr ? gdbNameOf(*process, handle) : std::nullopt;
    if (!name || !process->stopped()) {
        refuse(this, handler, name ? ErrorCode::NotStopped : ErrorCode::Unavailable,
               name ? tr("the rank is not stopped") : tr("the value is of a process that has ended"));
        return;
    }
    const auto listed = [process, handler](Result<QVector<mi::ValueTree>> answer) {
        if (answer) {
            for (mi::ValueTree& part : answer.value()) {
                part.handle = handleOf(*process, part.handle);
            }
        }
        handler(answer);
    };
    if (PythonValues::isHandle(*name)) {
        PythonValues(*process->gdb(), {process->thread()}).parts(*name, from, to, listed);
    } else if (FortranModules::isModule(*name)) {
        FortranModules::of(*process->gdb()).parts(*name, from, to, listed);
    } else {
        process->gdb()->valueParts(*name, from, to, listed);
    }
}

void VariableInspector::updateValues(RankId rank, const ResultHandler<QVector<mi::ValueChange>>& handler) {
    RankProcess* process = m_ranks.current(rank);
    if (process == nullptr || !process->stopped()) {
        refuse(this, handler, ErrorCode::NotStopped, tr("the rank is not stopped"));
        return;
    }
    process->gdb()->updateValues([process, handler](const Result<QVector<mi::ValueChange>>& answer) {
        if (!answer) {
            handler(answer);
            return;
        }
        const auto report = [process, handler](QVector<mi::ValueChange> changes) {
            for (mi::ValueChange& change : changes) {
                change.handle = handleOf(*process, change.handle);
            }
            handler(changes);
        };
        FortranModules::of(*process->gdb())
            .update([process, report, answer](const QVector<mi::ValueChange>& reallocated) {
                PythonValues(*process->gdb(), {process->thread()})
                    .update([report, native = answer.value() + reallocated](
                                const QVector<mi::ValueChange>& python) { report(native + python); });
            });
    });
}

void VariableInspector::closeValue(RankId rank, const QString& handle) {
    const RankProcess* process = m_ranks.current(rank);
    if (process == nullptr || process->ended()) {
        return;
    }
    if (const auto name = gdbNameOf(*process, handle); name && FortranModules::isModule(*name)) {
        FortranModules::of(*process->gdb()).close(*name);
    } else if (name && PythonValues::isHandle(*name)) {
        PythonValues(*process->gdb(), {}).close(*name);
    } else if (name) {
        process->gdb()->closeValue(*name);
    }
}

void VariableInspector::gdbCommand(RankId rank, const QString& command, ResultHandler<QString> handler) {
    RankProcess* process = m_ranks.current(rank);
    if (process == nullptr || !process->attached()) {
        refuse(this, handler, ErrorCode::Unavailable, tr("the rank has no gdb"));
        return;
    }
    process->gdb()->console(
        command,
        loggingAssignment<QString>(process, 0, AssignmentLog::expressionOf(command), std::move(handler)));
}

void VariableInspector::findUserFrame(RankProcess* rank, const std::function<void(int)>& handler) {
    readSourceStack(rank, rank->thread(), 64,
                    [handler, guarded = QPointer<RankProcess>(rank)](Result<QVector<mi::Frame>> frames) {
                        const mi::Frame* frame = frames ? innermostUserFrame(frames.value()) : nullptr;
                        const int user = frame != nullptr ? frame->level : 0;
                        if (guarded && guarded->stopped()) {
                            guarded->setLocation(guarded->view().location, user);
                        }
                        handler(user);
                    });
}

} // namespace stopline::replay
