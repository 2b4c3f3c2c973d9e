#include "replay/session/search/chain_search.h"

#include "replay/describe/words.h"
#include "replay/job/countdown.h"
#include "replay/reverse/window_route.h"
#include "replay/session/record/current_recording.h"
#include "replay/session/record/record_system.h"
#include "replay/session/record/trace_follower.h"
#include "replay/session/search/search_operation.h"

namespace stopline::replay {

using LinkKind = seek::Link::Kind;

namespace {

seek::Query senderQuery(seek::Query::Kind kind, const Sender& sender, const Scalar& scalar) {
    seek::Query query{kind};
    query.sent = sender.element;
    query.cell = scalar.cell;
    return query;
}

} // namespace

ChainSearch::ChainSearch(RecordSystem& record, SearchOperation& search)
    : m_recording(record.recording), m_follower(record.follower), m_search(search) {}

OriginChoice ChainSearch::choiceOf(const Sender& sender, const Scalar& scalar) {
    return {sender.rank, scalar, senderQuery(seek::Query::Kind::SentOrigin, sender, scalar)};
}

void ChainSearch::extend(const OriginChain& chain, const OriginChoice& choice) {
    m_startsAtResult = chain.compares && chain.newest == 0;
    m_draft = chain;
    search(choice);
}

void ChainSearch::repeatLast(const OriginChain& chain, quint64 term) {
    m_draft = chain;
    m_startsAtResult = true; // it has been compared before
    m_draft->links.resize(m_lastSearch.second);
    OriginChoice again = m_lastSearch.first;
    again.query.term = term;
    search(again);
}

void ChainSearch::offer(const OriginChain& chain, const Scalar& scalar, const std::vector<Sender>& senders,
                        const GoodRun& good) {
    m_draft = chain;
    m_scalar = scalar;
    m_lastAnswer = {};
    listContributions(senders, good);
}

std::optional<ChainSearch::Outcome> ChainSearch::take() {
    const auto draft = std::exchange(m_draft, std::nullopt);
    const auto destination = std::exchange(m_destination, std::nullopt);
    return draft ? std::optional(Outcome{*draft, destination, m_lastAnswer}) : std::nullopt;
}

void ChainSearch::search(OriginChoice choice) {
    choice.query.compares = m_draft->compares;
    m_scalar = choice.scalar;
    m_lastSearch = {choice, m_draft->links.size()};
    m_draft->term = choice.query.term;
    m_draft->partialSums.clear();
    m_draft->choices.clear();
    m_draft->summary.clear();
    m_draft->listsAll = true;
    m_draft->compared = false;
    m_draft->differing.reset();
    m_draft->verdict.reset();
    // A sender that still runs may be ahead of the timeline.
    m_follower.refresh(m_search.whileSearching([this, choice] {
        m_search.ask(choice.rank, choice.query, std::bind_front(&ChainSearch::onAnswer, this, choice.rank));
    }));
}

void ChainSearch::addNote(const QString& note) {
    if (!m_draft->notes.contains(note)) {
        m_draft->notes << note;
    }
}

void ChainSearch::addDoubts(RankId rank, const seek::Answer& answer) {
    std::vector<std::string> doubts = answer.doubts;
    std::ranges::stable_partition(doubts,
                                  [](const std::string& one) { return one == seek::kSeveralThreads; });
    for (const std::string& doubt : doubts) {
        m_draft->addDoubt(rank, doubt);
    }
}

void ChainSearch::onAnswer(RankId rank, const seek::Answer& answer) {
    m_lastAnswer = answer;
    std::vector<seek::Link>& links = m_lastAnswer.links;
    if (links.empty() && m_draft->compares && answer.error == SearchOperation::kNoProcess) {
        m_draft->choices = {m_lastSearch.first};
    }
    if (links.empty()) {
        links.push_back({LinkKind::Unknown, {}, m_scalar.cell.bytes, answer.error});
    }
    addDoubts(rank, answer);
    if (links.front().kind == LinkKind::Sent && seek::combinesWithWindow(links.front().by)) {
        addNote(
            tr("link %1 is one update of the window; its earlier contents and other updates are not followed")
                .arg(m_draft->links.size() + 1));
    } else if (links.front().kind == LinkKind::Sent && links.front().value != m_scalar.cell.bytes &&
               !std::exchange(m_startsAtResult, false)) {
        m_draft->addMismatch(
            tr("link %1 has another value in the replay than was received; it may be uninitialised, or "
               "changed during a nonblocking send")
                .arg(m_draft->links.size() + 1));
    }
    for (const seek::Link& link : links) {
        OriginLink shown = OriginLink::from(rank, link, m_scalar);
        if (link.kind < LinkKind::Initial) {
            shown.target = m_search.targetOf(link.spot, StopWhy::Step);
        }
        m_draft->links << shown;
    }
    if (links.back().kind != LinkKind::Received) {
        conclude();
        return;
    }
    m_scalar.cell.bytes = links.back().value;
    if (answer.window.window != 0) {
        followWindow(rank, links.back(), answer.window);
        return;
    }
    const auto senders =
        sendersOf(m_recording.timeline(), rank, EventIndex(links.back().spot.event), answer.received);
    if (!senders) {
        addNote(senders.error().text);
        conclude();
    } else if (reduces(answer.received.movement)) {
        m_draft->links.last().what = tr("reduced by %1").arg(QString::fromStdString(links.back().by));
        listContributions(senders.value());
    } else {
        const Sender& sender = senders.value().front();
        search(choiceOf(sender, m_scalar));
    }
}

void ChainSearch::followWindow(RankId rank, const seek::Link& link, const seek::WindowElement& element) {
    m_draft->links.last().what =
        (element.way == seek::WindowElement::Way::Fetched ? tr("fetched by %1")
                                                          : tr("found in the window after %1"))
            .arg(QString::fromStdString(link.by));
    // Matching by value can lead in a circle if ranks pass an unchanged value back and forth.
    const auto isHere = [&](const OriginLink& one) {
        return one.rank == rank && one.event.value() == link.spot.event &&
               one.what == m_draft->links.last().what;
    };
    const bool circles = std::ranges::count_if(m_draft->links, isHere) > 1;
    trySources(circles ? QVector<OriginChoice>()
                       : windowSources(m_recording.timeline(), rank, EventIndex(link.spot.event), element,
                                       m_scalar));
}

void ChainSearch::trySources(QVector<OriginChoice> sources) {
    if (sources.isEmpty()) {
        addNote(tr("the write that left this value in the window was not found"));
        conclude();
        return;
    }
    const OriginChoice source = sources.takeFirst();
    m_lastSearch = {source, m_draft->links.size()};
    m_search.ask(source.rank, source.query, [this, source, sources](const seek::Answer& answer) {
        if (answer.links.empty()) {
            if (!answer.error.empty()) {
                addNote(rankSentence(source.rank, answer.error));
            }
            trySources(sources);
            return;
        }
        if (source.query.kind == seek::Query::Kind::WindowOrigin) {
            addNote(tr("link %1 was matched by its time and value").arg(m_draft->links.size() + 1));
        }
        onAnswer(source.rank, answer);
    });
}

void ChainSearch::listContributions(const std::vector<Sender>& senders, const GoodRun& good) {
    if (good.allDiffer) {
        m_draft->summary = tr("these contributions differ from those of the good run");
        m_draft->compared = true;
        m_draft->differing = 0;
    }
    const Countdown read([this] { conclude(); });
    for (const Sender& sender : senders) {
        const qsizetype index = m_draft->choices.size();
        m_draft->choices.append(
            {sender.rank,
             {tr("contribution of rank %1").arg(rankText(sender.rank)), m_scalar.kind, {}},
             senderQuery(seek::Query::Kind::SentOrigin, sender, m_scalar)});
        if (std::size_t(index) < good.senders.size()) {
            m_draft->choices.last().goodSender = good.senders[std::size_t(index)];
        }
        read.begin();
        m_search.ask(sender.rank, senderQuery(seek::Query::Kind::SentValue, sender, m_scalar),
                     [this, index, read](const seek::Answer& answer) {
                         OriginChoice& choice = m_draft->choices[index];
                         if (answer.links.empty()) {
                             addNote(rankSentence(choice.rank, answer.error));
                         } else {
                             choice.scalar.cell.bytes = answer.links.front().value;
                         }
                         addDoubts(choice.rank, answer);
                         read();
                     });
    }
    read();
}

void ChainSearch::conclude() {
    m_draft->answer = m_lastAnswer;
    m_draft->kind = m_scalar.kind;
    m_startsAtResult = false;
    // The first link is where the rank stands already, unless it is all that there is.
    const qsizetype first = m_draft->links.size() == 1 ? 0 : std::max<qsizetype>(m_draft->newest, 1);
    for (qsizetype i = m_draft->links.size() - 1; i >= first; --i) {
        if (const OriginLink link = m_draft->links[i]; link.target) {
            m_destination = i;
            m_search.moveTo({{link.rank, *link.target}});
            return;
        }
    }
    m_search.end({});
}

} // namespace stopline::replay
