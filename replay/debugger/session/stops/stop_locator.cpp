#include "replay/debugger/session/stops/stop_locator.h"

#include "gdbmi/base/native/native_text.h"
#include "gdbmi/base/process/process_maps.h"
#include "gdbmi/gdb/gdb_session.h"
#include "replay/debugger/job/clients/peeker.h"
#include "replay/debugger/job/clients/rank_debug_build.h"
#include "replay/debugger/job/deferred_gdb.h"
#include "replay/debugger/job/frames/python_frames.h"
#include "replay/debugger/job/frames/statement_frames.h"
#include "replay/debugger/job/frames/user_frames.h"
#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/job/rank_view.h"
#include "replay/debugger/session/api/session_types.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/core/notices.h"
#include "replay/debugger/session/record/current_recording.h"
#include "replay/debugger/session/record/record_system.h"
#include "replay/debugger/session/record/source_locator.h"
#include "replay/model/describe/words.h"
#include "replay/model/timeline/timeline.h"

#include <QFile>
#include <QPointer>
#include <QString>
#include <QVector>

#include <utility>

namespace stopline::replay {

namespace {

SourceLocation locationOf(const mi::Frame& frame) {
    SourceLocation location;
    location.file = frame.fullName.isEmpty() ? frame.file : frame.fullName;
    location.line = frame.line;
    location.function = frame.function;
    return location;
}

QString remedyForLines(const SourceLocation& site, bool library, bool python) {
    if (library && python) {
        return QStringLiteral(
            "Python lines need CPython 3.9 to 3.15 with the global lock. A library of your own "
            "needs -g.");
    }
    const QString purpose =
        QStringLiteral("with -g to see source lines and variables; messages and stoplines work without.");
    if (library) {
        return QStringLiteral("Stacks show the function names of its symbol table. Build that library ") +
               purpose;
    }
    // The rest of the program may well have lines.
    return site.function.isEmpty() || site.function == u"main" || site.function == u"MAIN__"
               ? QStringLiteral("Compile it ") + purpose
               : QStringLiteral("Compile the file or static library that defines %1 %2")
                     .arg(site.function, purpose);
}

/// The agent holds the libraries of a rank from the end of MPI_Init, or from the next stop. gdb reads others
/// from their paths.
void warnOfRebuiltLibraries(const RankView& view, Notices& notices) {
    if (!view.past || !view.host.isEmpty()) {
        return;
    }
    for (const process::Mapping& code : process::mapsOf(view.pid)) {
        if (!code.deleted || !code.isCode() || !process::pathOfDeleted(view.pid, code).empty()) {
            continue;
        }
        if (const QString path = fromNative(code.path);
            QFile::exists(path) && notices.firstTime(QStringLiteral("rebuilt ") + path)) {
            notices.say(Severity::Warning,
                        QStringLiteral("%1 has been rebuilt since the job loaded it.").arg(path),
                        QStringLiteral("In the past, its stacks, lines and variables can be wrong. Restart "
                                       "runs the new build."));
        }
    }
}

} // namespace

StopLocator::StopLocator(Core& core, RecordSystem& record)
    : m_ranks(core.ranks), m_notices(core.notices), m_recording(record.recording), m_sources(record.sources),
      m_job(core.job) {}

void StopLocator::locate(RankProcess* rank, const std::function<void()>& located) {
    findLine(rank, settling(rank, located));
}

void StopLocator::awaitGdb(RankProcess* rank, const std::function<void()>& answered) {
    // gdb answers in order.
    rank->gdb()->readNumber(QStringLiteral("0"), 1, 0,
                            [done = settling(rank, answered)](const Result<quint64>&) { done(); });
}

std::function<void()> StopLocator::settling(RankProcess* rank, const std::function<void()>& located) {
    m_job->locating.insert(rank->rank().value());
    return [this, located, guarded = QPointer<RankProcess>(rank)] {
        if (!guarded || m_ranks.current(guarded->rank()) != guarded) {
            return;
        }
        m_job->locating.erase(guarded->rank().value());
        if (guarded->stopped()) {
            warnOfMissingLines(guarded);
            warnOfRebuiltLibraries(guarded->view(), m_notices);
            located();
        }
        checkLocated();
    };
}

bool StopLocator::settled(const RankProcess* rank) const {
    return (rank->stopped() && !pending(rank->rank())) || rank->ended() ||
           rank->view().phase == RankPhase::Failed;
}

void StopLocator::onceLocated(std::function<void()> then) {
    m_job->whenLocated = std::move(then);
    checkLocated();
}

void StopLocator::forget(RankId rank) {
    m_job->locating.erase(rank.value());
    checkLocated();
}

void StopLocator::findLine(RankProcess* rank, std::function<void()> done) {
    if (const QString& report = rank->link()->status().replay.report;
        !report.isEmpty() && rank->view().why == StopWhy::Signal) {
        rank->setDetail(rank->lastStop().signalName + QStringLiteral(", ") + report);
    }
    const RankView& view = rank->view();
    StatementFrames& statements = rank->statements();
    statements.setLookup([this, id = rank->rank(), build = view.build](quint64 address) {
        RankProcess* live = m_ranks.live(id);
        const SourceLines* lines =
            build != 0 && live != nullptr ? &live->debugBuild().lines() : m_sources.linesOf(id);
        return lines != nullptr ? lines->statementsAt(address) : debuginfo::Statements();
    });
    // Where gdb gave a frame with a line the stop is in the user's code; else the trace knows the call's
    // line.
    const mi::Frame& frame = rank->lastStop().frame;
    const bool python = runsPython(*rank->gdb());
    if (!python && view.why != StopWhy::Stopline && !view.insideMpi && frame.line > 0 &&
        !isLibraryFrame(frame) && statements.isPlain(frame)) {
        rank->setLocation(locationOf(frame), frame);
        done();
        return;
    }
    if (const DeferredGdb* deferred = rank->deferredGdb();
        !python && deferred != nullptr && deferred->stopAddress() != 0) {
        const debuginfo::Statements code = statements.awaited(deferred->stopAddress());
        if (code.own.line != 0) {
            rank->setLocation({fromNative(code.own.file), code.own.line, fromNative(code.own.function), {}},
                              code.passedFrames == 0 ? FrameId(0, LanguageId::Unknown) : FrameId());
            done();
            return;
        }
    }
    const Timeline& timeline = m_recording.timeline();
    const bool known = view.place.event.value() > 0 && view.place.event <= timeline.lastEvent(rank->rank());
    const bool inLibrary = view.why == StopWhy::Stopline || view.insideMpi || view.why == StopWhy::Abort ||
                           view.why == StopWhy::MpiError;
    // An error may come from a call that is not recorded, and the last event may be another thread's.
    const DeferredGdb* waiting = rank->deferredGdb();
    const bool atPythonLine = python && waiting != nullptr && waiting->stopAddress() != 0;
    const bool stoppedByWorker = rank->lastStop().threadId > 1 &&
                                 (view.why == StopWhy::Breakpoint || view.why == StopWhy::Watchpoint ||
                                  view.why == StopWhy::Step || view.why == StopWhy::Signal);
    if (!atPythonLine && !stoppedByWorker && view.build == 0 && known && inLibrary &&
        (rank->insideCall() || (view.past && rank->gdbDeferred())) && !timeline.hasThreads(rank->rank())) {
        const trace::EventDetails& details =
            timeline.details(rank->rank(), timeline.eventDetails(rank->rank(), view.place.event));
        const SourceLocation site = m_sources.siteOf(rank->rank(), details.site);
        if (site.known()) {
            rank->setLocation(site, {});
            done();
            return;
        }
    }
    rank->setLocation({}, {});
    const auto unwound = [guarded = QPointer<RankProcess>(rank),
                          done = std::move(done)](Result<QVector<mi::Frame>> frames) {
        if (!guarded) {
            return;
        }
        const mi::Frame* user = frames && guarded->stopped() ? innermostUserFrame(frames.value()) : nullptr;
        if (user != nullptr) {
            guarded->setLocation(locationOf(*user), *user);
        }
        done();
    };
    Peeker::spares(*rank, m_ranks) ? rank->peeker(m_ranks).stack(unwound)
                                   : readSourceStack(rank, rank->thread(), 64, unwound);
}

void StopLocator::warnOfMissingLines(RankProcess* rank) {
    if (const QString& problem = rank->pythonProblem(); !problem.isEmpty()) {
        if (m_notices.firstTime(problem)) {
            m_notices.say(
                Severity::Warning,
                QStringLiteral("The Python frames of rank %1 cannot be read.").arg(rankText(rank->rank())),
                problem);
        }
        return;
    }
    const QString program = m_sources.program(rank->rank());
    const Timeline& timeline = m_recording.timeline();
    const Place place = rank->view().place;
    const bool recorded = place.event.value() > 0 && place.event <= timeline.lastEvent(rank->rank());
    // Standing where there is no line is no news when the program's own calls have lines (exit handlers, for
    // one).
    const CodeAddress address =
        recorded ? timeline.details(rank->rank(), timeline.eventDetails(rank->rank(), place.event)).site
                 : CodeAddress(0);
    const SourceLocation site = m_sources.siteOf(rank->rank(), address);
    if (!rank->view().location.known() && recorded && !site.known() && m_notices.firstTime(program)) {
        const QString module = m_sources.moduleWithoutLines(rank->rank(), address);
        const bool library = !module.isEmpty() && module != program.section(u'/', -1);
        m_notices.say(Severity::Warning,
                      library ? QStringLiteral("Rank %1 calls MPI from %2, which has no line information.")
                                    .arg(rankText(rank->rank()))
                                    .arg(module)
                              : QStringLiteral("%1 has no line information where rank %2 stands.")
                                    .arg(program)
                                    .arg(rankText(rank->rank())),
                      remedyForLines(site, library, runsPython(*rank->gdb())));
    }
}

void StopLocator::checkLocated() {
    if (m_job->locating.empty() && m_job->whenLocated) {
        std::exchange(m_job->whenLocated, nullptr)();
    }
}

} // namespace stopline::replay
