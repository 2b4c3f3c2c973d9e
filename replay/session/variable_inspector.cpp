#include "replay/session/variable_inspector.h"

#include "replay/job/rank_table.h"
#include "replay/job/user_frames.h"
#include "replay/session/assignment_log.h"

#include <QPointer>

#include <optional>
#include <utility>

namespace stopline::replay {

namespace {

/// A handle names its process: another process of the same rank counts its values from one again.
QString handleOf(const RankProcess& process, const QString& gdbName) {
    return QStringLiteral("%1/%2").arg(process.link()->status().pid).arg(gdbName);
}

/// gdb's name of a value, or nothing when the gdb that keeps it is gone.
std::optional<QString> gdbNameOf(const RankProcess& process, const QString& handle) {
    const qsizetype slash = handle.indexOf(u'/');
    if (slash < 0 || handle.left(slash) != QString::number(process.link()->status().pid)) {
        return std::nullopt;
    }
    return handle.mid(slash + 1);
}

template <typename T>
void refuse(QObject* context, const ResultHandler<T>& handler, ErrorCode code, const QString& why) {
    QMetaObject::invokeMethod(
        context, [handler, error = Error{code, why}] { handler(error); }, Qt::QueuedConnection);
}

} // namespace

VariableInspector::VariableInspector(const RankTable& ranks) : m_ranks(ranks) {}

template <typename T>
ResultHandler<T> VariableInspector::loggingAssignment(RankProcess* rank, int frame, const QString& expression,
                                                      ResultHandler<T> handler) {
    if (!AssignmentLog::isAssignment(expression) || !rank->stopped()) {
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

void VariableInspector::stack(RankId rank, ResultHandler<QVector<mi::Frame>> handler) {
    RankProcess* process = m_ranks.current(rank);
    if (process == nullptr || !process->stopped()) {
        refuse(this, handler, ErrorCode::NotStopped, tr("the rank is not stopped"));
        return;
    }
    process->gdb()->stack(process->thread(), 256, std::move(handler));
}

void VariableInspector::variables(RankId rank, int frame, ResultHandler<QVector<mi::Variable>> handler) {
    RankProcess* process = m_ranks.current(rank);
    if (process == nullptr || !process->stopped()) {
        refuse(this, handler, ErrorCode::NotStopped, tr("the rank is not stopped"));
        return;
    }
    if (frame >= 0) {
        process->gdb()->variables(process->thread(), frame, std::move(handler));
        return;
    }
    findUserFrame(process, [guarded = QPointer<RankProcess>(process), handler](int user) {
        if (!guarded || !guarded->stopped()) {
            handler(Error{ErrorCode::NotStopped, tr("the rank is not stopped")});
            return;
        }
        guarded->gdb()->variables(guarded->thread(), user, handler);
    });
}

void VariableInspector::evaluate(RankId rank, int frame, const QString& expression,
                                 ResultHandler<QString> handler) {
    RankProcess* process = m_ranks.current(rank);
    if (process == nullptr || !process->stopped()) {
        refuse(this, handler, ErrorCode::NotStopped, tr("the rank is not stopped"));
        return;
    }
    handler = loggingAssignment<QString>(process, frame, expression, std::move(handler));
    if (frame >= 0) {
        process->gdb()->evaluate(expression, process->thread(), frame, std::move(handler));
        return;
    }
    findUserFrame(process, [guarded = QPointer<RankProcess>(process), expression, handler](int user) {
        if (!guarded || !guarded->stopped()) {
            handler(Error{ErrorCode::NotStopped, tr("the rank is not stopped")});
            return;
        }
        guarded->gdb()->evaluate(expression, guarded->thread(), user, handler);
    });
}

void VariableInspector::openValue(RankId rank, int frame, const QString& expression,
                                  const ResultHandler<mi::ValueTree>& handler) {
    RankProcess* process = m_ranks.current(rank);
    if (process == nullptr || !process->stopped()) {
        refuse(this, handler, ErrorCode::NotStopped, tr("the rank is not stopped"));
        return;
    }
    const auto open = [guarded = QPointer<RankProcess>(process), expression,
                       logged =
                           loggingAssignment<mi::ValueTree>(process, frame, expression, handler)](int level) {
        if (!guarded || !guarded->stopped()) {
            logged(Error{ErrorCode::NotStopped, tr("the rank is not stopped")});
            return;
        }
        guarded->gdb()->openValue(expression, guarded->thread(), level,
                                  [guarded, logged](Result<mi::ValueTree> answer) {
                                      if (answer && guarded) {
                                          answer.value().handle = handleOf(*guarded, answer.value().handle);
                                      }
                                      logged(answer);
                                  });
    };
    if (frame >= 0) {
        open(frame);
    } else {
        findUserFrame(process, open);
    }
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
    process->gdb()->valueParts(
        *name, from, to,
        [guarded = QPointer<RankProcess>(process), handler](Result<QVector<mi::ValueTree>> answer) {
            if (answer && guarded) {
                for (mi::ValueTree& part : answer.value()) {
                    part.handle = handleOf(*guarded, part.handle);
                }
            }
            handler(answer);
        });
}

void VariableInspector::updateValues(RankId rank, const ResultHandler<QVector<mi::ValueChange>>& handler) {
    RankProcess* process = m_ranks.current(rank);
    if (process == nullptr || !process->stopped()) {
        refuse(this, handler, ErrorCode::NotStopped, tr("the rank is not stopped"));
        return;
    }
    process->gdb()->updateValues(
        [guarded = QPointer<RankProcess>(process), handler](Result<QVector<mi::ValueChange>> answer) {
            if (answer && guarded) {
                for (mi::ValueChange& change : answer.value()) {
                    change.handle = handleOf(*guarded, change.handle);
                }
            }
            handler(answer);
        });
}

void VariableInspector::closeValue(RankId rank, const QString& handle) {
    const RankProcess* process = m_ranks.current(rank);
    if (process == nullptr || process->ended()) {
        return;
    }
    if (const auto name = gdbNameOf(*process, handle)) {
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
    rank->gdb()->stack(rank->thread(), 64,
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
