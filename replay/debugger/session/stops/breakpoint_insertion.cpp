#include "replay/debugger/session/stops/breakpoint_insertion.h"

#include "gdbmi/gdb/gdb_libraries.h"
#include "gdbmi/gdb/gdb_requests.h"
#include "gdbmi/gdb/resume_gate.h"
#include "gdbmi/gdb/user_expressions.h"
#include "replay/debugger/job/clients/seek_client.h"
#include "replay/debugger/job/countdown.h"
#include "replay/debugger/job/frames/python_frames.h"
#include "replay/debugger/job/frames/python_lines.h"
#include "replay/debugger/job/frames/statement_frames.h"
#include "replay/debugger/job/frames/user_frames.h"
#include "replay/debugger/session/language/language.h"
#include "replay/model/symbols/code_owner.h"
#include "replay/protocol/search_requests.h"

#include <QPointer>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

struct MpiPrototype {
    const char* name;
    const char* arguments;
};

constexpr MpiPrototype kMpiPrototypes[] = {
#define STOPLINE_FUNCTION(name, kind, ...) {"MPI_" #name, "" #__VA_ARGS__},
#include "tracelib/format/functions.def"
#include "tracelib/format/functions_mpi4.def"
#undef STOPLINE_FUNCTION
};

bool needsHelper(const InsertRequest& request) {
    const BreakpointSpec& spec = request.spec;
    if (spec.kind == BreakpointKind::Line) { // gdb counts the hits of each breakpoint by itself
        return (spec.ignore > 0 && !request.copies.isEmpty()) ||
               (!spec.condition.isEmpty() && !request.lineOfFrame.isEmpty());
    }
    return spec.kind == BreakpointKind::Log || !spec.condition.isEmpty() || spec.ignore > 0 ||
           spec.peer >= 0 || spec.tag >= 0;
}

bool namesLine(const BreakpointSpec& spec) {
    return spec.location.section(u':', -1).toInt() > 0;
}

QString gdbCondition(const InsertRequest& request, const MpiEntry& entry = {}) {
    return needsHelper(request)
               ? u"$_stopline_hit(%1, %2, %3)"_s.arg(request.id).arg(entry.peers).arg(entry.tags)
               : request.spec.condition;
}

void insertAtLocation(mi::GdbSession* gdb, const InsertRequest& request, const QString& location,
                      const ResultHandler<Insertion>& done) {
    const int ignore = needsHelper(request) ? 0 : request.spec.ignore;
    mi::insertWithCondition(*gdb, location, gdbCondition(request),
                            [gdb, id = request.id, ignore, done](const Result<mi::Breakpoint>& made) {
                                if (!made) {
                                    done(made.error());
                                    return;
                                }
                                if (ignore > 0) {
                                    gdb->setBreakpointIgnore(made.value().number, ignore, {});
                                    mi::callHelper(*gdb, {}, "breakpoints.follow_ignore_count",
                                                   {id, made.value().number, ignore},
                                                   [](const Result<QJsonValue>&) {});
                                }
                                done(Insertion{{made.value().number}, made.value(), {}});
                            });
}

void insertAtLine(mi::GdbSession* gdb, const InsertRequest& request, const QString& line,
                  const ResultHandler<Insertion>& done) {
    const QString first = request.address != 0 ? u"*0x%1"_s.arg(request.address, 0, 16) : line;
    insertAtLocation(gdb, request, first, [gdb, request, done](const Result<Insertion>& made) {
        if (!made) {
            done(made);
            return;
        }
        const auto all = std::make_shared<Insertion>(made.value());
        const Countdown inserted([all, done] { done(*all); });
        for (const quint64 address : request.copies) {
            inserted.begin();
            insertAtLocation(gdb, request, u"*0x%1"_s.arg(address, 0, 16),
                             [all, inserted](const Result<Insertion>& copy) {
                                 all->numbers << (copy ? copy.value().numbers : QVector<int>());
                                 inserted();
                             });
        }
        inserted();
    });
}

/// The symbols of installed libraries are read only on demand, so a function without a line may be in one.
/// gdb then finds nothing, or only the stub through which the program calls it.
void insertAtFunction(mi::GdbSession* gdb, const InsertRequest& request, const QString& function,
                      const ResultHandler<Insertion>& done) {
    insertAtLocation(gdb, request, function, [gdb, request, function, done](const Result<Insertion>& made) {
        QVector<mi::Library> unread = gdb->libraries();
        unread.removeIf([](const mi::Library& library) {
            return library.symbolsLoaded || ownerOfModule(library.path) != CodeOwner::Library;
        });
        if (!made || made.value().first.line > 0 || unread.isEmpty()) {
            done(made);
            return;
        }
        gdb->deleteBreakpoint(made.value().first.number, {});
        for (const mi::Library& library : std::as_const(unread)) {
            gdb->loadSymbols(QString::fromLatin1(mi::libraryPattern(library.path)), {});
        }
        insertAtLocation(gdb, request, function, done);
    });
}

/// Succeeds if the program's MPI has any of the functions.
void insertAtMpiCalls(mi::GdbSession* gdb, const InsertRequest& request,
                      const ResultHandler<Insertion>& done) {
    const auto all = std::make_shared<Insertion>();
    const auto error = std::make_shared<Error>();
    const Countdown inserted(
        [all, error, done] { done(all->numbers.isEmpty() ? Result<Insertion>(*error) : *all); });
    for (const MpiEntry& entry : mpiEntries(request.spec)) {
        inserted.begin();
        // Calls from C and from Fortran both pass the address of the profiling name.
        mi::insertEntryBreakpoint(*gdb, u'P' + entry.name, gdbCondition(request, entry),
                                  [all, error, inserted](const Result<mi::Breakpoint>& made) {
                                      if (made) {
                                          all->numbers << made.value().number;
                                      } else {
                                          *error = made.error();
                                      }
                                      inserted();
                                  });
    }
    inserted();
}

void watchMemory(mi::GdbSession* gdb, mi::Scope scope, const InsertRequest& request,
                 const WatchedMemory& memory, const ResultHandler<Insertion>& done) {
    if (memory.registers > request.freeRegisters) {
        done(Error{
            ErrorCode::Unavailable,
            u"The processor can watch only four values of 8 bytes per rank. Watch a single element, or delete another watchpoint."_s});
        return;
    }
    const bool local = memory.expression.isEmpty();
    mi::insertWatchpoint(
        *gdb, local ? std::optional(scope) : std::nullopt, local ? request.spec.location : memory.expression,
        [gdb, memory, done, condition = gdbCondition(request)](const Result<mi::Breakpoint>& made) {
            if (!made) {
                done(made.error());
                return;
            }
            if (!condition.isEmpty()) {
                gdb->setBreakpointCondition(made.value().number, condition, {});
            }
            done(Insertion{{made.value().number}, made.value(), memory});
        });
}

/// Translates between a past process and its live one. An address that cannot be translated stays.
void translateWatch(mi::GdbSession* gdb, const InsertRequest& request,
                    seek::AddressRequest::Direction direction, quint64 address,
                    const std::function<void(quint64)>& then) {
    if (request.live == nullptr) {
        then(address);
        return;
    }
    request.live->seeker().ask(seek::AddressRequest{direction, address}, [alive = QPointer(gdb), address,
                                                                          then](const seek::Answer& answer) {
        if (alive) {
            const seek::Address translated = answer.resultOf<seek::AddressRequest>();
            then(translated != 0 ? translated : address);
        }
    });
}

void watchExpression(RankProcess* process, const InsertRequest& request,
                     const ResultHandler<Insertion>& done) {
    mi::GdbSession* gdb = process->gdb();
    if (!request.memory.expression.isEmpty()) {
        translateWatch(gdb, request, seek::AddressRequest::Direction::ToPast, request.memory.liveAddress,
                       [gdb, request, done](quint64 address) {
                           WatchedMemory memory = request.memory;
                           memory.expression.replace(
                               QString::number(std::exchange(memory.address, address), 16),
                               QString::number(address, 16));
                           watchMemory(gdb, {}, request, memory, done);
                       });
        return;
    }
    readSourceStack(
        process, process->thread(), 64,
        [gdb, thread = process->thread(), request, done](const Result<QVector<mi::Frame>>& frames) {
            const mi::Frame* user = frames ? innermostUserFrame(frames.value()) : nullptr;
            const FrameId frame = request.frame.level < 0 && user != nullptr ? *user : request.frame;
            const mi::Scope scope{thread, frame.level};
            languageOf(frame).locate(
                {*gdb, scope}, "breakpoints.locate", {request.spec.location},
                [gdb, scope, request, done](const Result<QJsonValue>& found) {
                    if (!found) {
                        done(found.error());
                        return;
                    }
                    const QJsonValue& place = found.value();
                    const int registers = int(std::min<qint64>((place[u"bytes"].toInteger() + 7) / 8,
                                                               qint64(processor::kDebugRegisters) + 1));
                    const auto address = quint64(place[u"address"].toInteger());
                    translateWatch(
                        gdb, request, seek::AddressRequest::Direction::ToLive, address, [=](quint64 live) {
                            watchMemory(gdb, scope, request,
                                        {place[u"local"].toBool() ? QString() : place[u"memory"].toString(),
                                         registers, place[u"bytes"].toInteger(), address, live},
                                        done);
                        });
                });
        });
}

void insertByKind(RankProcess* process, const InsertRequest& request, const ResultHandler<Insertion>& done) {
    switch (request.spec.kind) {
    case BreakpointKind::Line:
    case BreakpointKind::Log:
        (namesLine(request.spec) ? insertAtLine : insertAtFunction)(process->gdb(), request,
                                                                    request.spec.location, done);
        break;
    case BreakpointKind::Throw:
        insertAtLocation(process->gdb(), request, u"__cxa_throw"_s, done);
        break;
    case BreakpointKind::Mpi:
        insertAtMpiCalls(process->gdb(), request, done);
        break;
    case BreakpointKind::Watch:
        watchExpression(process, request, done);
        break;
    }
}

QJsonObject ruleOf(const InsertRequest& request) {
    const BreakpointSpec& spec = request.spec;
    return {{u"frame"_s, request.lineOfFrame}, {u"condition"_s, spec.condition}, {u"message"_s, spec.message},
            {u"ignore"_s, spec.ignore},        {u"peer"_s, spec.peer},           {u"tag"_s, spec.tag}};
}

void insertInCompiledCode(RankProcess* process, const InsertRequest& request,
                          const ResultHandler<Insertion>& done) {
    const BreakpointSpec& spec = request.spec;
    if (spec.kind == BreakpointKind::Throw || needsHelper(request)) {
        process->gdb()->loadCxxLibrary();
    }
    if (!needsHelper(request)) {
        insertByKind(process, request, done);
        return;
    }
    if (spec.kind == BreakpointKind::Mpi && !spec.condition.isEmpty()) {
        process->gdb()->loadSymbols(u"libmpi"_s, {}); // to unwind through the Fortran layer
    }
    mi::callHelper(*process->gdb(), {}, "breakpoints.define", {request.id, ruleOf(request)},
                   [process, request, done](const Result<QJsonValue>& defined) {
                       if (defined) {
                           insertByKind(process, request, done);
                       } else {
                           done(defined.error());
                       }
                   });
}

/// A function that is not known yet may come with a Python module as well as with a library.
void insertInAnyLanguage(RankProcess* process, const InsertRequest& request,
                         const ResultHandler<Insertion>& done) {
    insertInCompiledCode(process, request, [process, request, done](const Result<Insertion>& compiled) {
        if (!runsPython(*process->gdb()) || (compiled && !compiled.value().first.pending)) {
            done(compiled);
            return;
        }
        insertLateFunction(*process, request.id, request.spec.location, ruleOf(request),
                           [compiled, done](const Result<mi::Breakpoint>& made) {
                               if (!made) {
                                   done(compiled);
                                   return;
                               }
                               Insertion both = compiled ? compiled.value() : Insertion{{}, made.value(), {}};
                               both.numbers << made.value().number;
                               done(both);
                           });
    });
}

/// An address can also belong to the calls that are inlined into its line. A stop there shows the line's
/// frame.
void nameAddresses(RankProcess& process, const InsertRequest& request, const Insertion& made) {
    if (request.address == 0 && request.copies.isEmpty()) {
        return;
    }
    for (const int number : made.numbers) {
        process.statements().setBreakpointLine(number, made.first.line);
    }
}

/// A line that gdb does not know yet has no copies.
void insertWithCopies(RankProcess* process, const InsertRequest& request,
                      const ResultHandler<Insertion>& done) {
    const bool counts = request.spec.kind == BreakpointKind::Log || request.spec.ignore > 0;
    mi::callHelper(*process->gdb(), {}, "copies.missed",
                   {request.spec.location, request.spec.condition, counts},
                   [process, request, done](const Result<QJsonValue>& found) {
                       InsertRequest whole = request;
                       const QJsonValue places = found ? found.value() : QJsonValue();
                       for (const QJsonValue address : places[u"addresses"].toArray()) {
                           whole.copies << quint64(address.toInteger());
                       }
                       whole.address = places[u"instead"].toBool() ? whole.copies.takeFirst() : 0;
                       whole.lineOfFrame = places[u"frame"].toArray();
                       const QStringList doubt = places[u"doubt"].toVariant().toStringList();
                       const int line = places[u"line"].toInt();
                       insertInAnyLanguage(process, whole, [=](Result<Insertion> made) {
                           if (made) {
                               made.value().doubt = doubt;
                               made.value().first.line = line != 0 ? line : made.value().first.line;
                               nameAddresses(*process, whole, made.value());
                           }
                           done(made);
                       });
                   });
}

} // namespace

QVector<MpiEntry> mpiEntries(const BreakpointSpec& spec) {
    const QString wanted = spec.location.toLower();
    const bool sends = wanted == u"send";
    const bool receives = wanted == u"recv";
    QVector<MpiEntry> entries;
    for (const MpiPrototype& prototype : kMpiPrototypes) {
        MpiEntry entry{QString::fromLatin1(prototype.name)};
        const bool named = entry.name.toLower() == wanted;
        unsigned bit = 1;
        for (const QString& parameter : QString::fromLatin1(prototype.arguments).split(u',')) {
            const QString role = parameter.section(u' ', -1);
            if ((role == u"dest" && !receives) || (role == u"source" && !sends) ||
                (named && (role == u"root" || role == u"target_rank"))) {
                entry.peers |= bit;
            } else if (role == u"tag" || (role == u"sendtag" && !receives) ||
                       (role == u"recvtag" && !sends)) {
                entry.tags |= bit;
            }
            bit <<= 1U;
        }
        const bool inClass = (sends || receives || wanted == u"message") && entry.peers != 0 &&
                             !entry.name.endsWith(u"probe", Qt::CaseInsensitive);
        if ((named || inClass) && (spec.peer < 0 || entry.peers != 0) && (spec.tag < 0 || entry.tags != 0)) {
            entries << entry;
        }
    }
    return entries;
}

void insertUserBreakpoint(RankProcess* process, const InsertRequest& request,
                          const ResultHandler<Insertion>& handler) {
    mi::ResumeGate& gate = process->gdb()->resumeGate();
    gate.hold();
    const ResultHandler<Insertion> done = [held = QPointer(&gate), handler](const Result<Insertion>& made) {
        handler(made); // first, so that whoever waits at the gate finds the breakpoint in the table
        if (held) {
            held->release();
        }
    };
    const BreakpointSpec& spec = request.spec;
    if (spec.kind != BreakpointKind::Line && spec.kind != BreakpointKind::Log) {
        insertInCompiledCode(process, request, done);
        return;
    }
    insertPythonBreakpoint(
        *process, request.id, spec.location, ruleOf(request),
        [done](const Result<mi::Breakpoint>& made) {
            done(made ? Result<Insertion>(Insertion{{made.value().number}, made.value(), {}}) : made.error());
        },
        [process, request, done] {
            (namesLine(request.spec) ? insertWithCopies : insertInAnyLanguage)(process, request, done);
        });
}

} // namespace stopline::replay
