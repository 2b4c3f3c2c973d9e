#include "app/dispatch/invocation.h"

#include "app/dispatch/front_end_state.h"
#include "app/dispatch/needed_events.h"
#include "app/dispatch/reply_trust.h"
#include "app/dispatch/saved_rank_wait.h"
#include "app/dispatch/undo_frames.h"
#include "app/dispatch/verb_freeze.h"
#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/base/diagnostics/debug_log.h"
#include "replay/debugger/session/api/history_api.h"
#include "replay/model/describe/words.h"

#include <QScopeGuard>

namespace stopline::app {

using replay::SessionEvents;

namespace {

Task<> checkAndPerform(Context& c) {
    const Command& command = *c.line.command;
    co_await failureIfAny(command.whyWrong(c.line.words));
    // A front end can wrap several verbs in a command of its own, which must not be repeated.
    const bool isVerb = c.dispatcher.registry().find(c.line.name) == c.line.command;
    const auto postponed = [&c] { return historyOf(c) != nullptr ? historyOf(c)->postponedReplays() : 0; };
    const auto keepLine = qScopeGuard([&, before = postponed()] {
        if (isVerb && !verbsAreFrozen && postponed() > before && c.line.name != u"extract") {
            c.dispatcher.frontEnd().historySequel().set({.line = c.line});
        }
    });
    const auto joinMoves = qScopeGuard([&c, isVerb, first = c.session.history().entries().size()] {
        if (isVerb && !verbsAreFrozen && historyOf(c) != nullptr) {
            historyOf(c)->joinSpanMoves(first);
        }
    });
    if (command.waits) {
        c.dispatcher.state<UndoFrames>().note(c.session);
    }
    std::shared_ptr<void> keepsAllEvents;
    if (isVerb && needsAllEvents(c.line)) {
        keepsAllEvents = keepAllEvents(c);
        co_await loadAllEvents(c);
    }
    co_await restoreRankOfExpression(c);
    if (command.prepare) {
        co_await command.prepare(c);
    }
    if (const QString why = c.dispatcher.whyNot(c.line); !why.isEmpty()) {
        co_return Error{command.needsWindow ? ErrorCode::Unavailable : ErrorCode::NotNow, why};
    }
    bool selects = false;
    const QObject scope;
    QObject::connect(c.session.events(), &SessionEvents::focusChanged, &scope,
                     [&selects] { selects = true; });
    co_await command.handler(c);
    if (selects) {
        co_await restoreSelectedRank(c);
    }
    co_return Unit{};
}

} // namespace

Invocation::Invocation(Dispatcher& dispatcher, const ScriptLine& line, QObject* parent)
    : QObject(parent), m_context(dispatcher, line) {
    connect(&m_context, &Context::progressed, this, &Invocation::progressed);
    connect(&m_context, &Context::published, this, &Invocation::published);
    // The first connection, so that the front end gets the complete reply.
    connect(this, &Invocation::finished, new ReplyTrust(m_context), &ReplyTrust::finish);
    connect(m_context.session.events(), &SessionEvents::rankChanged, this, &Invocation::reportSlowGdb);
    wakeOnChanges();
}

void Invocation::wakeOnChanges() {
    const SessionEvents* events = m_context.session.events();
    for (const auto signal :
         {&SessionEvents::ranksChanged, &SessionEvents::focusChanged, &SessionEvents::verbsChanged,
          &SessionEvents::operationChanged, &SessionEvents::stopped, &SessionEvents::timelineChanged,
          &SessionEvents::timelineReplaced, &SessionEvents::racesChanged, &SessionEvents::breakpointsChanged,
          &SessionEvents::originChanged, &SessionEvents::comparisonChanged, &SessionEvents::pastValuesChanged,
          &SessionEvents::findingsChanged, &SessionEvents::findingsProgressed}) {
        m_context.wakeOn(events, signal);
    }
    // Many conditions look at all ranks, so the news of single ranks of a large job are taken together.
    auto* gathering = new QTimer(this);
    gathering->setSingleShot(true);
    m_context.wakeOn(gathering, &QTimer::timeout);
    connect(events, &SessionEvents::rankChanged, this, [this, gathering] {
        constexpr int kRanksPerMs = 128;
        const int delayMs = m_context.session.ranks().rankCount() / kRanksPerMs;
        if (delayMs == 0) {
            m_context.wake();
        } else if (!gathering->isActive()) {
            gathering->start(delayMs);
        }
    });
    m_context.wakeOn(events, &SessionEvents::operationFinished);
    m_context.wakeOn(events, &SessionEvents::jobEnded);
    m_context.wakeOn(&m_context.tracker(), &RunTracker::changed);
}

void Invocation::start() {
    if (verbsAreFrozen) {
        return;
    }
    STOPLINE_LOG("verb: ", m_context.line.text.toStdString());
    if (m_context.m_cancellation) {
        finish(*m_context.m_cancellation);
        return;
    }
    m_handler.start(checkAndPerform(m_context), std::bind_front(&Invocation::finish, this));
    STOPLINE_ASSERT(!m_handler.active() || m_context.isWaiting(), "a handler waits only through its context");
}

void Invocation::cancel(const QString& why) {
    if (!m_finished && !m_context.m_cancellation) {
        m_context.cancel({ErrorCode::Cancelled, why});
    }
}

void Invocation::reportSlowGdb(RankId rank) {
    if (m_finished || !m_context.session.control().operation().isEmpty()) {
        return;
    }
    if (m_context.session.ranks().brief(rank).silent) {
        m_slowRank = rank;
        emit progressed(QStringLiteral("waiting for the gdb of rank ") + rankText(rank));
    } else if (m_slowRank == rank) {
        m_slowRank.reset();
        emit progressed({});
    }
}

void Invocation::finish(const Status& status) {
    if (verbsAreFrozen) {
        return;
    }
    m_finished = true;
    std::optional<Error>& error = m_context.reply.error;
    error = m_context.m_cancellation;
    if (!error && !status) {
        error = status.error();
    }
    STOPLINE_LOG("verb ", m_context.line.name.toStdString(),
                 error ? " failed: " + error->text.toStdString() : " done");
    emit finished();
}

Task<Reply> performNested(Context& c, const ScriptLine& line) {
    Invocation inner(c.dispatcher, line);
    QObject::connect(&inner, &Invocation::progressed, &c, &Context::progressed);
    c.wakeOn(&inner, &Invocation::finished);
    c.onCancel([&inner] { inner.cancel(); });
    inner.start();
    co_await c.untilAtMost([&] { return inner.isFinished(); }, std::nullopt);
    c.onCancel(nullptr);
    co_return inner.reply();
}

} // namespace stopline::app
