#include "replay/debugger/session/stops/variable_inspector.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/gdb/gdb_libraries.h"
#include "gdbmi/gdb/user_expressions.h"
#include "replay/debugger/job/clients/peeker.h"
#include "replay/debugger/job/frames/python_frames.h"
#include "replay/debugger/job/frames/user_frames.h"
#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/language/python_console.h"
#include "replay/debugger/session/stops/assignment_log.h"
#include "replay/debugger/session/stops/kept_value_doubts.h"
#include "replay/debugger/session/stops/part_summaries.h"
#include "replay/debugger/session/stops/unknown_names.h"

#include <QPointer>

#include <optional>
#include <utility>

namespace stopline::replay {

namespace {

constexpr int kDeepestStack = 256;

QString keeperOf(const RankProcess& process) {
    return QStringLiteral("%1.%2").arg(process.link()->status().pid).arg(process.link()->status().gdbPid);
}

/// A handle names its process and its gdb: any other one counts its values from one again.
template <typename T, typename Handler>
std::function<void(QVector<T>)> withHandlesOf(const RankProcess& process, const Handler& handler) {
    return [keeper = keeperOf(process), handler](QVector<T> values) {
        for (T& one : values) {
            one.handle = keeper + u'/' + one.handle;
        }
        handler(values);
    };
}

template <typename T, typename Step>
std::function<void(QVector<T>)> withSummaries(KeptValueTable& kept, const RankProcess& process, Step step,
                                              const ResultHandler<QVector<T>>& handler) {
    return [summaries = QPointer(&kept.of(*process.gdb()).summaries), step,
            done = withHandlesOf<T>(process, handler)](const QVector<T>& values) {
        summaries ? (*summaries.*step)(values, done) : done(values);
    };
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

template <typename T>
void refuse(QObject* context, const ResultHandler<T>& handler, const Error& error) {
    refuse(context, handler, error.code, error.text);
}

/// A helper's texts about some expressions, or about all variables. They arrive before the answer to gdb's
/// next request.
std::shared_ptr<QJsonObject> askAbout(const Language& language, FrameContext in, const char* helper,
                                      const QJsonArray& expressions = {}) {
    auto texts = std::make_shared<QJsonObject>();
    if (&language != &pythonLanguage()) {
        mi::callHelper(in.gdb, in.scope, helper, expressions, [texts](const Result<QJsonValue>& found) {
            *texts = found ? found.value().toObject() : QJsonObject();
        });
    }
    return texts;
}

/// Adapts `handler` to a request that answers with text. The doubt is the entry `key` of `doubts`, if there
/// is one.
ResultHandler<QString> takingText(const ResultHandler<EvaluatedValue>& handler,
                                  const std::shared_ptr<QJsonObject>& doubts = {}, const QString& key = {}) {
    return [handler, doubts, key](const Result<QString>& text) {
        if (!text) {
            handler(text.error());
            return;
        }
        const QString doubt = doubts ? doubts->value(key).toString() : QString();
        handler(EvaluatedValue{.text = text.value(), .doubt = doubt});
    };
}

void lookAtValue(const Language& language, FrameContext in, const QString& expression,
                 const ResultHandler<EvaluatedValue>& handler) {
    const auto facts = askAbout(language, in, "statement_order.about_value", {expression});
    const auto marked = [=](const Result<QString>& value) {
        if (!value) {
            handler(value.error());
            return;
        }
        handler(EvaluatedValue{.text = value.value(),
                               .doubt = applicableDoubt(value.value(), facts->value(u"doubt").toString()),
                               .mayBeOptimised = facts->value(u"optimised").toBool(true)});
    };
    language.qualify(in, expression, [=, &language](const Result<QString>& text) {
        if (text) {
            language.evaluate(in, text.value(), marked);
        } else {
            handler(text.error());
        }
    });
}

/// The expression of a command of gdb that shows a value, if it assigns and must not. Otherwise it is empty.
QString hiddenAssignment(const Language& language, const QString& command) {
    static const QRegularExpression kShows(QStringLiteral(
        R"(^\s*(?:(p|print|inspect)|printf|output|x|display)\b\s*(?:/\w+|-\w.*?\s--\s)?\s*(.*))"));
    const QRegularExpressionMatch match = kShows.match(command);
    const QString expression = match.captured(2);
    const bool isAllowed = match.hasCaptured(1) && language.isAssignment(expression);
    return language.assigns(expression) && !isAllowed ? expression : QString();
}

/// Appends the changes of each language to `found`. Only the first one, which is gdb itself, can fail the
/// request.
void collectChanges(KeptValueTable& kept, RankProcess* process, QVector<const Language*> left,
                    const QVector<mi::ValueChange>& found,
                    const ResultHandler<QVector<mi::ValueChange>>& handler) {
    if (left.isEmpty()) {
        kept.of(*process->gdb())
            .doubts.markChanges(found, withSummaries(kept, *process, &PartSummaries::update, handler));
        return;
    }
    const Language* language = left.takeFirst();
    language->update(kept.contextOf(*process->gdb(), {process->thread()}),
                     [=, &kept](const Result<QVector<mi::ValueChange>>& answer) {
                         const auto more = answer ? answer.value() : QVector<mi::ValueChange>();
                         answer || language != &cLanguage()
                             ? collectChanges(kept, process, left, found + more, handler)
                             : handler(answer);
                     });
}

} // namespace

template <typename T, typename Work>
void VariableInspector::enterFrame(RankId rank, FrameId frame, const ResultHandler<T>& handler,
                                   const Work& work) {
    RankProcess* process = m_ranks.current(rank);
    if (process == nullptr || !process->stopped()) {
        refuse(this, handler, ErrorCode::NotStopped, tr("the rank is not stopped"));
        return;
    }
    const auto start = [this, process, handler, work](FrameId found) {
        STOPLINE_ASSERT(found.level >= 0, "a request works in a definite frame");
        if (!process->stopped()) {
            handler(Error{ErrorCode::NotStopped, tr("the rank is not stopped")});
            return;
        }
        const FrameContext in = m_kept.contextOf(*process->gdb(), {process->thread(), found.level});
        findLanguage(in, found.language, [=](const Language& language) { work(process, language, in); });
    };
    if (const auto selected = selectedFrame(rank); frame.level >= 0 || selected) {
        start(frame.level >= 0 ? frame : *selected);
    } else {
        findUserFrame(process, start);
    }
}

template <typename T, typename Work>
Task<T> VariableInspector::inFrame(RankId rank, FrameId frame, const Work& work) {
    return fromCallback<T>([=, this](const ResultHandler<T>& handler) {
        enterFrame(rank, frame, handler,
                   [work, handler](RankProcess* process, const Language& language, FrameContext in) {
                       work(process, language, in, handler);
                   });
    });
}

VariableInspector::VariableInspector(Core& core)
    : m_ranks(core.ranks), m_events(core.events), m_unknownNames(core.job) {}

template <typename T>
ResultHandler<T> VariableInspector::loggingAssignment(RankProcess* rank, const Language& language,
                                                      mi::Scope scope, const QString& expression,
                                                      ResultHandler<T> handler, bool isCall) {
    if ((!isCall && !language.assigns(expression)) || !rank->stopped()) {
        return handler;
    }
    return [=, this, guarded = QPointer<RankProcess>(rank)](const Result<T>& result) {
        // A call that gdb has abandoned may have changed something before.
        const bool ran = result || (isCall && result.error().text.contains(u"program being debugged"));
        if (!ran || !guarded) {
            handler(result);
            return;
        }
        const auto log = [=, this](const Result<QVector<mi::Frame>>& frames) {
            const auto isInner = [scope](const mi::Frame& one) {
                return one.level < scope.frame && one.line > 0;
            };
            if (guarded) {
                emit assigned(*guarded, expression,
                              frames ? int(std::ranges::count_if(frames.value(), isInner)) : 0);
            }
            handler(result);
        };
        // A command of gdb has been judged as C, so gdb's own language has the last word.
        findLanguage({*guarded->gdb(), scope}, LanguageId::Unknown, [=](const Language& used) {
            const bool changed = guarded && (isCall || used.assigns(expression));
            changed ? guarded->gdb()->stack(guarded->thread(), 256, log) : handler(result);
        });
    };
}

Task<QVector<mi::Frame>> VariableInspector::stack(RankId rank) {
    return fromCallback<QVector<mi::Frame>>([=, this](const ResultHandler<QVector<mi::Frame>>& handler) {
        RankProcess* process = m_ranks.current(rank);
        if (process == nullptr || !process->stopped()) {
            refuse(this, handler, ErrorCode::NotStopped, tr("the rank is not stopped"));
            return;
        }
        readSourceStack(process, process->thread(), kDeepestStack, handler);
    });
}

Task<QVector<mi::Frame>> VariableInspector::mainThreadStack(RankId rank) {
    return fromCallback<QVector<mi::Frame>>([=, this](const ResultHandler<QVector<mi::Frame>>& handler) {
        const QPointer process = m_ranks.current(rank);
        if (!process || !process->stopped() || process->thread() <= 1) {
            handler(QVector<mi::Frame>());
            return;
        }
        process->gdb()->threads([process, handler](const Result<QVector<mi::Thread>>& listed) {
            if (!listed) {
                handler(listed.error());
            } else if (!process || listed.value().isEmpty() ||
                       listed.value().first().id == process->thread()) {
                handler(QVector<mi::Frame>());
            } else {
                readSourceStack(process, listed.value().first().id, kDeepestStack, handler);
            }
        });
    });
}

Task<QVector<mi::Variable>> VariableInspector::variables(RankId rank, FrameId frame) {
    return inFrame<QVector<mi::Variable>>(
        rank, frame,
        [=](RankProcess*, const Language& language, FrameContext in,
            const ResultHandler<QVector<mi::Variable>>& handler) {
            const auto doubts = askAbout(language, in, "statement_order.doubts");
            const auto corrected = askAbout(language, in, "evaluation.corrected_variables");
            const auto bounds = language.hasModules() ? askAbout(language, in, "fortran.bounds")
                                                      : std::make_shared<QJsonObject>();
            const auto objects = language.hasModules() ? askAbout(language, in, "fortran.texts")
                                                       : std::make_shared<QJsonObject>();
            language.variables(in, [=](Result<QVector<mi::Variable>> rows) {
                for (qsizetype i = 0; rows && i < rows.value().size(); ++i) {
                    mi::Variable& row = rows.value()[i];
                    row.bounds = bounds->take(row.name).toString();
                    row.value = corrected->take(row.name).toString(row.value);
                    row.value = objects->take(row.name).toString(row.value);
                    row.doubt = applicableDoubt(row.value, doubts->value(row.name).toString());
                }
                handler(rows);
            });
        });
}

Task<QVector<mi::Variable>> VariableInspector::modules(RankId rank, FrameId frame) {
    return inFrame<QVector<mi::Variable>>(
        rank, frame,
        [=](RankProcess*, const Language& language, FrameContext in,
            const ResultHandler<QVector<mi::Variable>>& handler) { language.modules(in, handler); });
}

Task<EvaluatedValue> VariableInspector::evaluate(RankId rank, FrameId frame, const QString& expression) {
    return inFrame<EvaluatedValue>(rank, frame,
                                   [=, this](RankProcess*, const Language& language, FrameContext in,
                                             const ResultHandler<EvaluatedValue>& handler) {
                                       if (language.assigns(expression)) {
                                           refuse(this, handler, refusedAssignment(expression));
                                       } else {
                                           lookAtValue(language, in, expression, handler);
                                       }
                                   });
}

Task<EvaluatedValue> VariableInspector::assign(RankId rank, FrameId frame, const QString& expression) {
    return inFrame<EvaluatedValue>(
        rank, frame,
        [=, this](RankProcess* process, const Language& language, FrameContext in,
                  const ResultHandler<EvaluatedValue>& handler) {
            if (!language.assigns(expression)) { // such as n /= 0, which the caller has read as C
                lookAtValue(language, in, expression, handler);
                return;
            }
            language.qualifyChange(in, expression, [=, this, &language](const Result<QString>& text) {
                if (text) {
                    language.assign(
                        in, text.value(),
                        loggingAssignment(process, language, in.scope, text.value(), takingText(handler)));
                } else {
                    handler(text.error());
                }
            });
        });
}

Task<EvaluatedValue> VariableInspector::peek(RankId rank, QString function, QString expression) {
    Task<EvaluatedValue> askGdb = InspectorApi::peek(rank, function, expression);
    RankProcess* process = m_ranks.current(rank);
    if (process == nullptr || !Peeker::spares(*process, m_ranks) || selectedFrame(rank) ||
        cLanguage().assigns(expression)) {
        co_return co_await askGdb;
    }
    Future<peek::Answer> peeked;
    process->peeker(m_ranks).value(function, expression, peeked.handler());
    const peek::Answer answer = co_await peeked;
    if (!answer.value.empty()) {
        co_return EvaluatedValue{.text = QString::fromStdString(answer.value)};
    }
    if (answer.scope.empty()) {
        co_return co_await askGdb;
    }
    const QString question = QString::fromStdString(answer.scope) + u' ' + expression;
    Task<EvaluatedValue> shared = m_unknownNames->evaluate(question, std::move(askGdb));
    co_return co_await shared;
}

Task<mi::ValueTree> VariableInspector::openValue(RankId rank, FrameId frame, const QString& expression) {
    return inFrame<mi::ValueTree>(
        rank, frame,
        [=, this](RankProcess* process, const Language& own, FrameContext in,
                  const ResultHandler<mi::ValueTree>& handler) {
            const ResultHandler<mi::ValueTree> opened = [=, this, &own](const Result<mi::ValueTree>& answer) {
                if (!answer) {
                    handler(answer);
                    return;
                }
                const auto done = withHandlesOf<mi::ValueTree>(
                    *process, [handler](const auto& all) { handler(all.first()); });
                &own == &pythonLanguage() ? done({answer.value()})
                                          : m_kept.of(in.gdb).doubts.markOpened(
                                                answer.value(), expression, in.scope, own.hasModules(), done);
            };
            const Language& language =
                languageOfHandle(expression).hasModules() ? languageOfHandle(expression) : own;
            if (language.assigns(expression)) {
                refuse(this, handler, refusedAssignment(expression));
                return;
            }
            language.qualify(in, expression, [=, &language](const Result<QString>& text) {
                if (text) {
                    language.open(in, text.value(), opened);
                } else {
                    opened(text.error());
                }
            });
        });
}

Task<QJsonValue> VariableInspector::describeArray(RankId rank, FrameId frame, const QString& expression) {
    return fromCallback<QJsonValue>([=, this](const ResultHandler<QJsonValue>& handler) {
        callHelper(rank, frame, "arrays.describe", {expression}, handler);
    });
}

QString VariableInspector::returnedValue(RankId rank) const {
    return readable(rank) ? m_ranks.current(rank)->lastStop().returnValue : QString();
}

bool VariableInspector::readable(RankId rank) const {
    const RankProcess* process = m_ranks.current(rank);
    return process != nullptr && process->stopped();
}

Task<QByteArray> VariableInspector::readMemory(RankId rank, quint64 address, qsizetype size) {
    return fromCallback<QByteArray>([=, this](const ResultHandler<QByteArray>& handler) {
        if (readable(rank)) {
            mi::readMemory(*m_ranks.current(rank)->gdb(), address, size, handler);
        } else {
            refuse(this, handler, ErrorCode::NotStopped, tr("the rank is not stopped"));
        }
    });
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

void VariableInspector::callHelper(RankId rank, FrameId frame, const char* name, const QJsonArray& arguments,
                                   const ResultHandler<QJsonValue>& handler) {
    enterFrame(rank, frame, handler, [=](RankProcess*, const Language& language, FrameContext in) {
        language.locate(in, name, arguments, handler);
    });
}

Task<EvaluatedValue> VariableInspector::console(RankId rank, const QString& command) {
    return inFrame<EvaluatedValue>(
        rank, {},
        [=, this](RankProcess* process, const Language& language, FrameContext in,
                  const ResultHandler<EvaluatedValue>& handler) {
            if (const QString hidden = hiddenAssignment(language, command); !hidden.isEmpty()) {
                refuse(this, handler, refusedAssignment(hidden));
                return;
            }
            const mi::Scope scope = language.gdbScope(in.scope);
            in.gdb.loadPrinters();
            const auto run = [=, this, &gdb = in.gdb](const QString& qualified,
                                                      const ResultHandler<QString>& done) {
                const bool isCall = AssignmentLog::isCall(command);
                const ResultHandler<QString> logging = loggingAssignment(
                    process, cLanguage(), scope, AssignmentLog::expressionOf(qualified), done, isCall);
                if (!isCall) {
                    mi::runConsole(gdb, scope, qualified, logging);
                    return;
                }
                mi::callHelper(gdb, scope, "edits.call", {qualified},
                               [logging](const Result<QJsonValue>& text) {
                                   logging(text ? Result<QString>(text.value().toString()) : text.error());
                               });
            };
            if (&language == &pythonLanguage()) {
                consoleInPython(in, command, std::bind_front(run, command), takingText(handler));
                return;
            }
            std::shared_ptr<QJsonObject> doubts;
            if (mi::takesExpression(command)) {
                doubts = askAbout(language, in, "commands.doubt_about", {command});
            }
            mi::qualifyCommand(in.gdb, scope, command, [=](const Result<QString>& text) {
                if (text) {
                    run(text.value(), takingText(handler, doubts, QStringLiteral("doubt")));
                } else {
                    handler(text.error());
                }
            });
        });
}

void VariableInspector::selectFrame(RankId rank, const std::optional<mi::Frame>& frame) {
    if (frame) {
        m_selected[rank] = *frame;
        emit m_events.frameSelected(rank, *frame);
    } else {
        m_selected.erase(rank);
    }
}

std::optional<mi::Frame> VariableInspector::selectedFrame(RankId rank) const {
    const auto selected = m_selected.find(rank);
    return selected == m_selected.end() ? std::nullopt : std::optional(selected->second);
}

Task<QVector<mi::ValueTree>> VariableInspector::valueParts(RankId rank, const QString& handle, int from,
                                                           int to) {
    return listParts(rank, handle, from, to, PartTexts::Summaries);
}

Task<QVector<mi::ValueTree>> VariableInspector::plainParts(RankId rank, const QString& handle, int from,
                                                           int to) {
    return listParts(rank, handle, from, to, PartTexts::Placeholders);
}

Task<QVector<mi::ValueTree>> VariableInspector::listParts(RankId rank, const QString& handle, int from,
                                                          int to, PartTexts texts) {
    return fromCallback<QVector<mi::ValueTree>>(
        [=, this](const ResultHandler<QVector<mi::ValueTree>>& handler) {
            RankProcess* process = m_ranks.current(rank);
            const auto name = process != nullptr ? gdbNameOf(*process, handle) : std::nullopt;
            if (!name || !process->stopped()) {
                refuse(this, handler, name ? ErrorCode::NotStopped : ErrorCode::Unavailable,
                       name ? tr("the rank is not stopped") : tr("the value is of a process that has ended"));
                return;
            }
            const auto done = texts == PartTexts::Placeholders
                                  ? withHandlesOf<mi::ValueTree>(*process, handler)
                                  : withSummaries(m_kept, *process, &PartSummaries::describe, handler);
            const auto listed = [this, process, handler, done,
                                 whole = *name](const Result<QVector<mi::ValueTree>>& answer) {
                answer ? m_kept.of(*process->gdb()).doubts.markParts(whole, answer.value(), done)
                       : handler(answer);
            };
            languageOfHandle(*name).parts(m_kept.contextOf(*process->gdb(), {process->thread()}), *name, from,
                                          to, listed);
        });
}

Task<QVector<mi::ValueChange>> VariableInspector::updateValues(RankId rank) {
    return fromCallback<QVector<mi::ValueChange>>([=, this](const ResultHandler<QVector<mi::ValueChange>>&
                                                                handler) {
        RankProcess* process = m_ranks.current(rank);
        if (process == nullptr || !process->stopped()) {
            refuse(this, handler, ErrorCode::NotStopped, tr("the rank is not stopped"));
            return;
        }
        collectChanges(m_kept, process, {&cLanguage(), &fortranLanguage(), &pythonLanguage()}, {}, handler);
    });
}

void VariableInspector::closeValue(RankId rank, const QString& handle) {
    const RankProcess* process = m_ranks.current(rank);
    if (const auto name =
            process != nullptr && !process->ended() ? gdbNameOf(*process, handle) : std::nullopt) {
        languageOfHandle(*name).close(m_kept.contextOf(*process->gdb(), {}), *name);
        m_kept.of(*process->gdb()).doubts.close(*name);
        m_kept.of(*process->gdb()).summaries.close(*name);
    }
}

Task<QString> VariableInspector::gdbCommand(RankId rank, const QString& command) {
    return fromCallback<QString>([=, this](const ResultHandler<QString>& handler) {
        RankProcess* process = m_ranks.current(rank);
        if (process == nullptr || !process->attached()) {
            refuse(this, handler, ErrorCode::Unavailable, tr("the rank has no gdb"));
            return;
        }
        const auto run = [=, this] {
            process->gdb()->console(command, loggingAssignment(process, cLanguage(), {},
                                                               AssignmentLog::expressionOf(command), handler,
                                                               AssignmentLog::isCall(command)));
        };
        if (hiddenAssignment(cLanguage(), command).isEmpty()) {
            run();
            return;
        }
        // No helper removes keyword arguments here, so in Fortran only /= differs from C.
        findLanguage({*process->gdb(), {}}, LanguageId::Unknown, [=, this](const Language& used) {
            const QString asC = &used == &cLanguage()
                                    ? command
                                    : QString(command).replace(QStringLiteral("/="), QStringLiteral("!="));
            if (const QString hidden = hiddenAssignment(cLanguage(), asC); !hidden.isEmpty()) {
                refuse(this, handler, refusedAssignment(hidden));
            } else {
                run();
            }
        });
    });
}

void VariableInspector::findUserFrame(RankProcess* rank, const std::function<void(FrameId)>& handler) {
    readSourceStack(rank, rank->thread(), 64,
                    [handler, guarded = QPointer<RankProcess>(rank)](Result<QVector<mi::Frame>> frames) {
                        const mi::Frame* frame = frames ? innermostUserFrame(frames.value()) : nullptr;
                        const FrameId user = frame != nullptr ? *frame : FrameId(0, LanguageId::Unknown);
                        if (guarded && guarded->stopped()) {
                            guarded->setLocation(guarded->view().location, user);
                        }
                        handler(user);
                    });
}

} // namespace stopline::replay
