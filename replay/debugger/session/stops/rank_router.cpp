#include "replay/debugger/session/stops/rank_router.h"

#include "gdbmi/gdb/gdb_session.h"
#include "gdbmi/gdb/rank_conditions.h"
#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/session/api/session_events.h"
#include "replay/debugger/session/api/session_types.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/core/gathered_signals.h"
#include "replay/debugger/session/core/notices.h"
#include "replay/debugger/session/record/program_io.h"
#include "replay/debugger/session/record/record_system.h"
#include "replay/debugger/session/record/source_locator.h"
#include "replay/debugger/session/record/trace_follower.h"
#include "replay/debugger/session/stops/breakpoint_table.h"
#include "replay/debugger/session/stops/rank_starter.h"
#include "replay/debugger/session/stops/stop_handler.h"
#include "replay/model/describe/words.h"

#include <QByteArray>
#include <QString>

#include <functional>
#include <utility>

namespace stopline::replay {

RankRouter::RankRouter(Core& core, RecordSystem& record, BreakpointTable& breakpoints, RankStarter& starter,
                       StopHandler& stopHandler)
    : m_events(core.events), m_gathered(core.gathered), m_ranks(core.ranks), m_notices(core.notices),
      m_sources(record.sources), m_io(record.io), m_breakpoints(breakpoints), m_follower(record.follower),
      m_starter(starter), m_stopHandler(stopHandler), m_late(core.notices, core.events) {}

void RankRouter::addLive(RankProcess* rank) {
    m_sources.setProgram(rank->rank(), rank->link()->hello().program);
    m_starter.onAdded(rank);
    watch(rank);
    emit m_events.rankChanged(rank->rank());
}

void RankRouter::onCurrentChanged(RankId rank) {
    if (RankProcess* process = m_ranks.current(rank)) {
        watch(process);
    }
    emit m_events.rankChanged(rank);
    m_gathered.send(GatheredSignals::Signal::VerbsChanged);
}

void RankRouter::endSilence(const RankProcess* rank) {
    m_late.remove(rank);
    for (const QString& text : m_slowGdbNotices.take(rank)) {
        emit m_events.messageGone(text);
    }
}

void RankRouter::watch(RankProcess* rank) {
    if (!m_watched.insert(rank).second) {
        return;
    }
    connect(rank, &QObject::destroyed, this, [this, rank] {
        m_watched.erase(rank);
        endSilence(rank);
    });
    // Ranks of a job that has been replaced still say that they end; nobody listens to them any more.
    auto listen = [this, rank](auto signal, auto what) {
        connect(rank, signal, this, [this, rank, what] {
            if (m_ranks.current(rank->rank()) == rank) {
                what();
            }
        });
    };
    listen(&RankProcess::phaseChanged, [this, rank] {
        emit m_events.rankChanged(rank->rank());
        m_gathered.send(GatheredSignals::Signal::VerbsChanged);
        m_starter.onPhaseChanged();
    });
    connect(rank, &RankProcess::phaseChanged, this, [this, rank] {
        if (!rank->view().silent) {
            endSilence(rank);
        }
    });
    listen(&RankProcess::joined, [this, rank] {
        if (rank->view().build == 0) {
            m_sources.loadLines(rank);
        }
        m_starter.onJoined(rank);
    });
    listen(&RankProcess::arrived, [this, rank] { m_stopHandler.onArrived(rank); });
    listen(&RankProcess::stoppedNow, [this, rank] { m_stopHandler.onStopped(rank); });
    listen(&RankProcess::ended_, [this, rank] { m_stopHandler.onEnded(rank); });
    connect(rank, &RankProcess::programReplaced, this, [this, rank](const QString& path, bool recorded) {
        if (m_ranks.current(rank->rank()) == rank) {
            m_sources.onProgramReplaced(rank->rank(), path, recorded);
        }
    });
    listen(&RankProcess::rejoined, [this, rank] { m_sources.loadLines(rank); });
    connect(rank->link(), &agent::AgentLink::modulesTold, this, [this, rank] {
        if (m_ranks.live(rank->rank()) == rank && !rank->view().host.isEmpty()) {
            m_sources.loadLines(rank);
        }
    });
    rank->setTaker([this, rank](std::function<void()> done) {
        if (m_ranks.live(rank->rank()) == rank && !m_ranks.alone()) {
            m_follower.takeIn(rank, std::move(done));
        } else {
            done();
        }
    });
    connect(rank, &RankProcess::fault, this, [this, rank](const QString& text, const QString& remedy) {
        // What is wrong with the program or the machine is wrong for every rank, and said once.
        if (m_ranks.current(rank->rank()) == rank && m_notices.firstTime(text)) {
            m_notices.say(Severity::Error, text, remedy);
        }
    });
    connect(rank, &RankProcess::fellSilent, this, [this, rank](bool agentAnswers) {
        if (m_ranks.current(rank->rank()) == rank) {
            m_late.add(rank, rank->rank(), agentAnswers ? LateRanks::Part::Gdb : LateRanks::Part::Agent);
        }
    });
    connect(rank, &RankProcess::gdbSlow, this, [this, rank](const QString& why) {
        if (m_ranks.current(rank->rank()) == rank && m_notices.firstTime(QStringLiteral("slow gdb"))) {
            const QString text =
                tr("The gdb of rank %1 does not answer yet: %2.").arg(rankText(rank->rank()), why);
            m_notices.say(Severity::Info, text,
                          tr("It may be reading symbols. Kill ends the job if it stays so."));
            m_slowGdbNotices[rank] << text;
        }
    });
    connect(rank, &RankProcess::warning, this, [this, rank](const QString& text, const QString& remedy) {
        const bool forAllRanks = rank->link()->status().gdbOutdated;
        const bool isInUse = m_ranks.current(rank->rank()) == rank || m_ranks.live(rank->rank()) == rank;
        if (isInUse && (!forAllRanks || m_notices.firstTime(text))) {
            m_notices.say(Severity::Warning, text, remedy);
        }
    });
    listen(&RankProcess::gdbLost, [this, rank] { emit gdbLost(rank); });
    connect(rank, &RankProcess::gdbReplaced, this, [this, rank] {
        watchGdb(rank);
        if (rank->attached()) {
            rank->gdb()->loadUserLibraries([](const Status&) {});
        }
        if (rank->attached() && m_ranks.current(rank->rank()) == rank) {
            m_breakpoints.applyTo(rank, [] {});
        }
    });
    watchGdb(rank);
    connect(rank->link(), &agent::AgentLink::output, this, [this, rank](int stream, const QByteArray& bytes) {
        if (m_ranks.live(rank->rank()) == rank) {
            m_io.addOutput(rank->rank(), stream, bytes);
        }
    });
}

void RankRouter::watchGdb(RankProcess* rank) {
    connect(rank->gdb(), &mi::GdbSession::conditionFailed, this,
            [this, rank](int number, const QString& why) {
                if (m_ranks.current(rank->rank()) == rank) {
                    m_breakpoints.onConditionFailed(rank, number, why);
                }
            });
    connect(rank->gdb(), &mi::GdbSession::logged, this,
            [this, rank](int id, const mi::LoggedMessage& message) {
                m_breakpoints.onLogged(rank->rank(), id, message);
            });
    connect(rank->gdb(), &mi::GdbSession::hitIgnored, this,
            [this, rank](int id) { m_breakpoints.onIgnored(rank->rank(), id); });
    // An attached process would outlive its gdb with the patches in it.
    const bool patches = !m_ranks.isExternal() && qgetenv("STOPLINE_CONDITIONS") != "gdb";
    const auto* conditions = &rank->gdb()->enableConditions(patches);
    if (!patches) {
        return;
    }
    connect(conditions, &mi::RankConditions::hitsIgnored, this,
            [this, rank](int id, int count) { m_breakpoints.onIgnored(rank->rank(), id, count); });
    connect(conditions, &mi::RankConditions::slow, this,
            [this, rank](int number, int hitsPerSecond, const QString& reason) {
                if (m_ranks.current(rank->rank()) == rank) {
                    m_breakpoints.onSlow(rank->rank(), number, hitsPerSecond, reason);
                }
            });
}

} // namespace stopline::replay
