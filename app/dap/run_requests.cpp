#include "app/dap/run_requests.h"

#include "app/dap/rank_threads.h"
#include "app/script/text.h"

namespace stopline::app::dap {

using namespace Qt::StringLiterals;
using namespace replay;
using enum Field::Type;

RunRequests::RunRequests(Adapter& adapter, StopReporter& stops, Lifecycle& lifecycle)
    : m_adapter(adapter), m_session(adapter.session), m_stops(stops), m_lifecycle(lifecycle) {
    const std::initializer_list<std::pair<QStringView, QString>> verbs{
        {u"continue", u"continue"_s},     {u"next", u"step over"_s},
        {u"stepIn", u"step into"_s},      {u"stepOut", u"step out"_s},
        {u"stepBack", u"reverse-next"_s}, {u"reverseContinue", u"reverse-continue"_s}};
    for (const auto& [name, verb] : verbs) {
        adapter.requests.add({.name = name,
                              .fields = {{u"threadId", Integer, true}},
                              .prominentErrors = true,
                              .handler = std::bind_front(&RunRequests::resume, this, verb)});
    }
    adapter.requests.add({.name = u"pause",
                          .fields = {{u"threadId", Integer, true}},
                          .handler = std::bind_front(&RunRequests::pause, this)});
}

/// The user expects the selected rank to move, so a focus that lacks it gives way.
void RunRequests::select(RankId rank) {
    if (!m_session.ranks().focus().contains(rank)) {
        m_session.ranks().setFocus(Focus::of({rank}));
        m_adapter.client.print(u"The focus is now rank %1."_s.arg(rankText(rank)));
    }
    m_session.ranks().setShownRank(rank);
}

void RunRequests::perform(const QString& verb) {
    delete m_current;
    m_current = m_adapter.requests.startVerb(verb, [this, verb](const Reply& reply) {
        if (reply.error && reply.error->code != ErrorCode::Cancelled) {
            m_adapter.client.print(u"%1: %2"_s.arg(verb, reply.error->text),
                                   verb.startsWith(u"reverse") ? u"important"_s : u"console"_s);
        }
    });
}

Task<> RunRequests::resume(QString verb, Context& c, Request& request) {
    const RankId rank = co_await rankOfThread(m_session, request[u"threadId"]);
    select(rank);
    const bool continues = verb == u"continue";
    if (continues) {
        c.reply.set(u"allThreadsContinued", false); // each rank that moves has its own event
    }
    if (continues && m_lifecycle.jobHasFinished()) {
        request.afterResponse = [this] { m_lifecycle.finish(); };
        co_return Unit{};
    }
    const bool noJob = !m_session.ranks().jobExists();
    if (continues && noJob) {
        verb = m_session.recording().hasEvents() ? u"replay"_s : u"run"_s;
    }
    const QString why =
        c.dispatcher.whyNot(c.dispatcher.line(verb.section(u' ', 0, 0), verb.section(u' ', 1)));
    if (!why.isEmpty()) {
        QString remedy;
        if (noJob) {
            remedy = m_lifecycle.jobHasFinished() ? u" Go back, or restart the job."_s
                                                  : u" Continue replays the recording."_s;
        }
        co_return failure(
            u"Cannot %1: %2.%3"_s.arg(verb.startsWith(u"reverse") ? u"go back"_s : verb, why, remedy));
    }
    request.afterResponse = [this, rank, verb] {
        m_stops.expectResume(rank);
        perform(verb);
    };
    co_return Unit{};
}

Task<> RunRequests::pause(Context& /*c*/, Request& request) {
    // A client may pause before it knows any thread.
    if (const auto rank = rankOfThread(m_session, request[u"threadId"])) {
        select(rank.value());
    }
    request.afterResponse = [this] {
        m_stops.expectPause();
        const QString verb = m_session.control().operation().isEmpty() ? u"pause"_s : u"cancel"_s;
        if (m_adapter.dispatcher.whyNot(m_adapter.dispatcher.line(verb)).isEmpty()) {
            perform(verb);
        }
    };
    co_return Unit{};
}

} // namespace stopline::app::dap
