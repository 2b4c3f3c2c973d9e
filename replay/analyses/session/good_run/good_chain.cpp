#include "replay/analyses/session/good_run/good_chain.h"
#include "replay/debugger/job/clients/seek_client.h"
#include "replay/debugger/queries/rank_sentence.h"

namespace stopline::replay {

GoodChain::GoodChain(SessionFactory factory) : m_factory(std::move(factory)) {
    m_advance.setSingleShot(true);
    connect(&m_advance, &QTimer::timeout, this, &GoodChain::advance);
}

void GoodChain::start(const QString& recording, OriginChoice choice) {
    choice.query.compares = true;
    startAlone(recording, choice);
}

void GoodChain::startAlone(const QString& recording, OriginChoice choice) {
    stop();
    choice.good.reset();
    choice.goodSender.reset();
    m_request = [this, choice] { return m_session->origin.startWith(choice); };
    open(recording, choice.rank);
}

void GoodChain::prepare(const QString& recording, RankId rank) {
    stop();
    m_request = [this] { return m_session->searches.revive(); };
    open(recording, rank);
}

void GoodChain::ask(RankId rank, const seek::Query& query,
                    const std::function<void(const seek::Answer&)>& handler) {
    m_request = {};
    open(m_recording, rank);
    whenReady([this, rank, query, handler](const Result<OriginChain>& ready) {
        if (ready && m_session->searches.hasSeeker(rank)) {
            m_queries.start(
                m_session->searches.askSeeker(rank, query), [handler](const Result<seek::Answer>& answer) {
                    if (answer) { // otherwise the replay has been closed, and the handler is dropped with it
                        handler(answer.value());
                    }
                });
        } else {
            seek::Answer answer;
            answer.error = "cannot be replayed" + (ready ? "" : ": " + ready.error().text.toStdString());
            handler(answer);
        }
    });
}

Task<seek::Answer> GoodChain::require(QString recording, RankId rank, seek::Query query) {
    if (!active() || m_rank != rank) {
        Future<Result<OriginChain>> prepared;
        prepare(recording, rank);
        whenReady(prepared.handler());
        const Result<OriginChain> ready = co_await prepared;
        if (!ready) {
            co_return failure(tr("the good run cannot be replayed: %1").arg(ready.error().text));
        }
    }
    Future<seek::Answer> answered;
    ask(rank, query, answered.handler());
    seek::Answer answer = co_await answered;
    co_await nextTurn(); // the next query may destroy the session that has called back
    if (!answer.error.empty()) {
        co_return failure(tr("in the good run, %1").arg(rankSentence(rank, answer.error)));
    }
    co_return std::move(answer);
}

void GoodChain::open(const QString& recording, RankId rank) {
    if (m_session && recording == m_recording && rank == m_rank) {
        m_stage = Stage::Waiting;
        m_advance.start();
        return;
    }
    adopt(m_factory(), recording, rank);
    m_stage = Stage::Opening;
    AloneOptions alone;
    alone.rank = rank.value();
    alone.ignoreSends = true; // timings and padding differ
    m_session->job.setReplayOptions(alone, {});
    m_session->job.openRecording(recording);
}

void GoodChain::shareReplayOf(const GoodChain& other) {
    if (other.m_stage == Stage::Ready && other.m_status && other.m_session != m_session) {
        stop();
        adopt(other.m_session, other.m_recording, other.m_rank);
    }
}

void GoodChain::adopt(std::shared_ptr<const Implementations> session, const QString& recording, RankId rank) {
    m_listener = std::make_unique<QObject>();
    m_session = std::move(session);
    m_recording = recording;
    m_rank = rank;
    SessionEvents* events = &m_session->events;
    connect(events, &SessionEvents::originChanged, m_listener.get(), [this] { m_advance.start(); });
    connect(events, &SessionEvents::operationFinished, m_listener.get(),
            [this](bool ok, const QString& text) {
                if (m_stage == Stage::Opening && !ok) {
                    m_recording.clear();
                    finish(Error{ErrorCode::Unavailable, text});
                } else if (m_stage == Stage::Opening) {
                    m_stage = Stage::Waiting;
                }
                m_advance.start();
            });
}

void GoodChain::follow(qsizetype choice) {
    request([this, choice] { return m_session->origin.follow(choice); });
}

void GoodChain::showTerm(quint64 term) {
    request([this, term] { return m_session->origin.showTerm(term); });
}

void GoodChain::goTo(const seek::Spot& spot) {
    request([this, spot] { return m_session->searches.goToSpot(m_rank, spot); });
}

void GoodChain::request(std::function<Status()> search) {
    m_request = std::move(search);
    m_stage = Stage::Waiting;
    m_advance.start();
}

void GoodChain::stop() {
    if (m_stage == Stage::Opening) {
        m_recording.clear();
    }
    if (m_stage == Stage::Opening || m_stage == Stage::Searching) {
        m_stage = Stage::Stopped;
        m_session->control.cancel();
    }
    finish(Error{ErrorCode::Cancelled, tr("cancelled")});
    m_stage = Stage::Stopped;
}

void GoodChain::close() {
    stop();
    m_session.reset();
}

void GoodChain::advance() {
    if (!m_session || m_session->searches.searching() || m_session->origin.reading()) {
        return;
    }
    if (m_stage == Stage::Searching) {
        const OriginChain& chain = m_session->origin.chain();
        // The value has come from a rank that this session does not replay.
        if (m_session->searches.searchResult() && chain.choices.size() == 1 &&
            chain.choices.first().rank != m_rank) {
            const auto handler = std::exchange(m_handler, {});
            m_stage = Stage::Ready;
            start(m_recording, chain.choices.first());
            m_handler = handler;
            return;
        }
        finish(m_session->searches.searchResult());
    } else if (m_stage == Stage::Waiting && !m_request) {
        finish(Unit{});
    } else if (m_stage == Stage::Waiting) {
        m_stage = Stage::Searching;
        if (const Status begun = m_request(); !begun) {
            finish(begun);
        }
    }
}

void GoodChain::finish(const Status& status) {
    m_stage = Stage::Ready;
    m_status = status;
    if (const auto handler = std::exchange(m_handler, {})) {
        whenReady(handler);
    }
}

void GoodChain::whenReady(const ResultHandler<OriginChain>& handler) {
    if (m_stage != Stage::Ready) {
        m_handler = handler;
    } else if (!m_status) {
        handler(m_status.error());
    } else {
        handler(m_session->origin.chain());
    }
}

} // namespace stopline::replay
