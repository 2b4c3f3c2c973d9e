#include "app/dispatch/invocation.h"

#include "app/dispatch/reply_trust.h"
#include "app/dispatch/saved_rank_wait.h"
#include "app/dispatch/verb_freeze.h"
#include "gdbmi/base/diagnostics/debug_log.h"
#include "replay/model/describe/words.h"

#include <QScopedValueRollback>

namespace stopline::app {

using replay::SessionEvents;

namespace {

Task<> checkAndPerform(Context& c) {
    const Command& command = *c.line.command;
    co_await failureIfAny(command.whyWrong(c.line.words));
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
        co_await restoreIfSaved(c, c.session.ranks().shownRank());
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
    Waiter& waiter = m_context.waiter;
    waiter.setDriver([this] { advance(); });
    const SessionEvents* events = m_context.session.events();
    for (const auto signal :
         {&SessionEvents::ranksChanged, &SessionEvents::verbsChanged, &SessionEvents::operationChanged,
          &SessionEvents::stopped, &SessionEvents::breakpointsChanged, &SessionEvents::racesChanged,
          &SessionEvents::timelineChanged}) {
        waiter.wakeOn(events, signal);
    }
    connect(events, &SessionEvents::rankChanged, this, &Invocation::reportSlowGdb);
    waiter.wakeOn(events, &SessionEvents::rankChanged);
    waiter.wakeOn(events, &SessionEvents::operationFinished);
    waiter.wakeOn(events, &SessionEvents::jobEnded);
}

void Invocation::start() {
    if (verbsAreFrozen) {
        return;
    }
    STOPLINE_LOG("verb: ", m_context.line.text.toStdString());
    if (!m_failure) {
        const QScopedValueRollback running(m_running, true);
        m_task.emplace(checkAndPerform(m_context)).start(m_failure);
    }
    advance();
}

void Invocation::cancel(const QString& why) {
    if (m_finished || m_failure) {
        return;
    }
    m_failure = Error{ErrorCode::Cancelled, why};
    if (m_context.m_onCancel) {
        m_context.m_onCancel();
    }
    m_context.waiter.wake();
}

void Invocation::reportSlowGdb(RankId rank) {
    if (m_finished || !m_context.session.control().operation().isEmpty()) {
        return;
    }
    if (m_context.session.ranks().rank(rank).silent) {
        m_slowRank = rank;
        emit progressed(QStringLiteral("waiting for the gdb of rank ") + rankText(rank));
    } else if (m_slowRank == rank) {
        m_slowRank.reset();
        emit progressed({});
    }
}

void Invocation::advance() {
    if (verbsAreFrozen || m_finished || m_running || (!m_task && !m_failure)) {
        return;
    }
    {
        const QScopedValueRollback running(m_running, true);
        m_context.waiter.advance(m_failure);
    }
    if (!m_failure && !m_task->done()) {
        return;
    }
    m_finished = true;
    m_context.waiter.stop();
    m_task.reset();
    m_context.reply.error = m_failure;
    STOPLINE_LOG("verb ", m_context.line.name.toStdString(),
                 m_failure ? " failed: " + m_failure->text.toStdString() : " done");
    emit finished();
}

Task<Reply> performNested(Context& c, const ScriptLine& line) {
    Invocation inner(c.dispatcher, line);
    QObject::connect(&inner, &Invocation::progressed, &c, &Context::progressed);
    c.waiter.wakeOn(&inner, &Invocation::finished);
    c.onCancel([&inner] { inner.cancel(); });
    inner.start();
    co_await c.untilAtMost([&] { return inner.isFinished(); }, std::nullopt);
    c.onCancel(nullptr);
    co_return inner.reply();
}

} // namespace stopline::app
