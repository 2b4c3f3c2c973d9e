#include "replay/debugger/session/search/origin/chain_search.h"

#include "replay/debugger/chains/window_route.h"
#include "replay/debugger/queries/rank_sentence.h"
#include "replay/debugger/session/record/current_recording.h"
#include "replay/debugger/session/search/operation/history_queries.h"
#include "replay/debugger/session/search/operation/search_operation.h"
#include "replay/debugger/session/search/origin/input_search.h"
#include "replay/debugger/session/search/origin/pending_send.h"
#include "replay/model/describe/words.h"
#include "replay/model/recording/stored_contributions.h"
#include "replay/protocol/other_lines.h"
#include "replay/protocol/past_start.h"

namespace stopline::replay {

using LinkKind = seek::Link::Kind;

namespace {

seek::OriginRequest senderQuery(seek::OriginRequest::Kind kind, const Sender& sender, const Scalar& scalar) {
    seek::OriginRequest query{kind};
    query.sent = sender.element;
    query.cell = scalar.cell;
    return query;
}

/// Empty unless a flight recorder has stored it.
std::string storedContribution(const CurrentRecording& recording, const Sender& sender,
                               const Scalar& scalar) {
    const QByteArray values = recording.execution().values.of(sender.rank);
    return StoredContributions({values.constData(), std::size_t(values.size())})
        .bytesAt(sender.element.event, sender.element.offset, scalar.cell.bytes.size());
}

} // namespace

struct ChainSearch::Draft {
    OriginChain chain;
    bool startsAtResult =
        false; ///< the value can be that of a reduction, which its contribution need not have
    Scalar scalar = {};
    std::optional<LastQuery> last = {};

    [[nodiscard]] RankId rank() const { return last->choice.rank; }

    void addNote(const QString& note) {
        if (!chain.notes.contains(note)) {
            chain.notes << note;
        }
    }
    Outcome finish() {
        chain.kind = scalar.kind;
        return {chain, last};
    }
};

std::optional<qsizetype> ChainSearch::Outcome::destination() const {
    // The first link is where the rank stands already, unless it is all that there is.
    const qsizetype first = chain.links.size() == 1 ? 0 : std::max<qsizetype>(chain.newest, 1);
    for (qsizetype i = chain.links.size() - 1; i >= first; --i) {
        if (chain.links[i].target) {
            return i;
        }
    }
    return std::nullopt;
}

Task<ChainSearch::Outcome> ChainSearch::extend(const OriginChain& chain, const OriginChoice& choice) const {
    return follow({chain, chain.compares && chain.newest == 0}, choice);
}

Task<ChainSearch::Outcome> ChainSearch::repeat(OriginChain chain, LastQuery last, quint64 term) const {
    chain.links.resize(last.linksBefore);
    last.choice.query.term = term;
    return follow({chain, true}, last.choice); // its value has been compared before
}

Task<ChainSearch::Outcome> ChainSearch::offer(OriginChain chain, Scalar scalar, std::vector<Sender> senders,
                                              GoodRun good) const {
    Draft draft{std::move(chain), false, std::move(scalar)};
    co_await listContributions(draft, senders);
    for (std::size_t i = 0; i < std::min(senders.size(), good.senders.size()); ++i) {
        draft.chain.choices[qsizetype(i)].goodSender = good.senders[i];
    }
    if (good.allDiffer) {
        draft.chain.summary = tr("these contributions differ from those of the good run");
        draft.chain.compared = true;
        draft.chain.differing = 0;
    }
    co_return draft.finish();
}

Task<ChainSearch::Outcome> ChainSearch::follow(Draft draft, OriginChoice choice) const {
    co_await search(draft, choice);
    const OriginAnswer& answer = draft.chain.answer;
    for (bool goesOn = true; goesOn && answer.links.back().kind == LinkKind::Received;) {
        draft.scalar.cell.bytes = answer.links.back().value;
        Task<bool> step = answer.window.window != 0 ? followWindow(draft) : followMessage(draft);
        goesOn = co_await step;
    }
    draft.chain.kind = draft.scalar.kind;
    if (!draft.chain.compares && mayBeRead(draft.chain)) {
        co_await searchInput(m_search, draft.chain, draft.last->choice);
    }
    co_return draft.finish();
}

Task<> ChainSearch::search(Draft& draft, const OriginChoice& choice) const {
    draft.scalar = choice.scalar;
    draft.last = {choice, draft.chain.links.size()};
    seek::OriginRequest& query = draft.last->choice.query;
    query.compares = draft.chain.compares;
    draft.chain.term = choice.query.term;
    draft.chain.partialSums.clear();
    draft.chain.choices.clear();
    draft.chain.summary.clear();
    draft.chain.listsAll = true;
    draft.chain.compared = false;
    draft.chain.differing.reset();
    draft.chain.verdict.reset();
    // A sender that still runs may be ahead of the timeline.
    co_await m_search.refreshTrace();
    OriginAnswer answer = co_await m_search.ask(choice.rank, query);
    while (answer.nextSegment == seek::kRepeatFromEarlier && hasEarlierTime(m_search, choice.rank)) {
        answer = co_await askFromEarlier(m_search, choice.rank, query);
    }
    if (query.kind == seek::OriginRequest::Kind::SentOrigin && !draft.startsAtResult &&
        !answer.links.empty() && answer.links.front().value != draft.scalar.cell.bytes &&
        !seek::combinesWithWindow(answer.links.front().by)) {
        Task<seek::Answer> following =
            followPendingSend(m_search, m_recording.timeline(), draft.last->choice);
        const OriginAnswer changed = co_await following;
        if (!changed.links.empty()) {
            draft.addNote(tr("link %1 changes the buffer of %2 before that send is complete; the buffer had "
                             "%3 at the call")
                              .arg(draft.chain.links.size() + 2)
                              .arg(QString::fromStdString(changed.links.front().by),
                                   draft.scalar.format(answer.links.front().value)));
            answer = changed;
        }
    }
    addLinks(draft, answer);
    while (draft.chain.answer.nextSegment != 0 && hasEarlierTime(m_search, choice.rank)) {
        co_await searchEarlierSpan(draft);
    }
    co_return Unit{};
}

Task<> ChainSearch::searchEarlierSpan(Draft& draft) const {
    const RankId rank = draft.rank();
    const std::uint64_t edge = draft.chain.answer.nextSegment;
    const OriginLink unwritten = draft.chain.links.takeLast();
    if (edge == seek::kRepeatFromEarlier) {
        draft.chain.links.resize(draft.last->linksBefore);
    } else {
        const std::function<ImageHint()> read = std::bind_front(
            findChangeOfCell, m_search.history()->stored(), rank, std::optional(unwritten.cell), edge);
        // A damaged image gives no hint, and matters only if a replay has to begin with it.
        const Result<ImageHint> hint = co_await attempt(readInBackground(read));
        const bool skips = hint && hint.value().segment != 0;
        if (skips) {
            draft.addNote(hint.value().text);
        }
        OriginChoice choice{rank, draft.scalar, {seek::OriginRequest::Kind::Operand}};
        choice.scalar.cell = choice.query.cell = draft.scalar.cell = unwritten.cell;
        choice.query.mark.calls = skips ? hint.value().segment : edge;
        choice.query.term = draft.last->choice.query.term;
        choice.query.compares = draft.chain.compares;
        draft.last = {choice, draft.chain.links.size()};
    }
    const seek::Query query = draft.last->choice.query;
    const OriginAnswer answer = co_await askFromEarlier(m_search, rank, query);
    addLinks(draft, answer);
    co_return Unit{};
}

void ChainSearch::addLinks(Draft& draft, const OriginAnswer& answer) const {
    const RankId rank = draft.rank();
    draft.chain.answer = answer;
    std::vector<seek::Link>& links = draft.chain.answer.links;
    if (links.empty() && draft.chain.compares && answer.dropped == seek::Answer::Dropped::NoProcess) {
        draft.chain.choices = {draft.last->choice};
    }
    draft.chain.unanswered.reset();
    if (links.empty()) {
        draft.chain.unanswered = draft.last->choice;
        links.push_back({LinkKind::Unknown, {}, draft.scalar.cell.bytes, answer.error});
    }
    // A comparison marks a link that only passes its operand on as a copy.
    const auto isSame = [&, last = links.back()](const OriginLink& one) {
        return one.rank == rank && (one.kind == last.kind || one.kind == LinkKind::Copied) &&
               one.moment == last.spot.moment && one.cell.address == answer.address &&
               one.cell.bytes == last.value;
    };
    if (links.back().kind >= LinkKind::Assigned && std::ranges::count_if(draft.chain.links, isSame) > 1) {
        links = {{LinkKind::Unknown,
                  {},
                  links.back().value,
                  "comes back to an earlier link, so the chain ends here"}};
        draft.chain.answer.computation = {};
    }
    draft.chain.addDoubts(rank, answer.doubts);
    if (links.front().kind == LinkKind::Sent && seek::combinesWithWindow(links.front().by)) {
        draft.addNote(
            tr("link %1 is one update of the window; its earlier contents and other updates are not followed")
                .arg(draft.chain.links.size() + 1));
    } else if (links.front().kind == LinkKind::Sent && links.front().value != draft.scalar.cell.bytes &&
               !std::exchange(draft.startsAtResult, false)) {
        draft.chain.addMismatch(
            tr("link %1 has another value in the replay than was received; it may be uninitialised, or "
               "changed during a nonblocking send")
                .arg(draft.chain.links.size() + 1));
    }
    for (const seek::Link& link : links) {
        OriginLink shown = OriginLink::from(rank, link, draft.scalar);
        if (link.kind < LinkKind::Initial) {
            shown.target = m_search.targetOf(link.spot, StopWhy::Step);
        }
        draft.chain.links << shown;
        if (link.kind == LinkKind::Assigned && !link.by.empty()) {
            draft.addNote(tr("link %1 is an overrun: %2")
                              .arg(draft.chain.links.size())
                              .arg(QString::fromStdString(link.by)));
        }
    }
    draft.chain.links.last().cell.address = answer.address;
    // Unlikely lines become a doubt only if gdb cannot rule them out either.
    if (!answer.otherLines.areUnlikely && links.back().kind == LinkKind::Assigned) {
        draft.chain.links.last().otherLines = answer.otherLines.lines;
    }
}

Task<bool> ChainSearch::followMessage(Draft& draft) const {
    const OriginAnswer& answer = draft.chain.answer;
    const seek::Link& link = answer.links.back();
    const auto senders =
        sendersOf(m_recording.timeline(), draft.rank(), EventIndex(link.spot.event), answer.received);
    if (!senders) {
        draft.addNote(senders.error().text);
        co_return false;
    }
    if (reduces(answer.received.movement)) {
        draft.chain.links.last().isReduction = true;
        draft.chain.links.last().what = tr("reduced by %1").arg(QString::fromStdString(link.by));
        co_await listContributions(draft, senders.value());
        co_return false;
    }
    const OriginChoice sent = choiceOfSent(senders.value().front(), draft.scalar);
    co_await search(draft, sent);
    co_return true;
}

Task<bool> ChainSearch::followWindow(Draft& draft) const {
    const RankId rank = draft.rank();
    const seek::Link& link = draft.chain.answer.links.back();
    const seek::WindowElement& element = draft.chain.answer.window;
    draft.chain.links.last().what =
        (element.way == seek::WindowElement::Way::Fetched ? tr("fetched by %1")
                                                          : tr("found in the window after %1"))
            .arg(QString::fromStdString(link.by));
    // Matching by value can lead in a circle if ranks pass an unchanged value back and forth.
    const auto isHere = [&](const OriginLink& one) {
        return one.rank == rank && one.event.value() == link.spot.event &&
               one.what == draft.chain.links.last().what;
    };
    const bool circles = std::ranges::count_if(draft.chain.links, isHere) > 1;
    const QVector<OriginChoice> sources =
        circles
            ? QVector<OriginChoice>()
            : windowSources(m_recording.timeline(), rank, EventIndex(link.spot.event), element, draft.scalar);
    for (const OriginChoice& source : sources) {
        draft.last = {source, draft.chain.links.size()};
        const OriginAnswer answer = co_await m_search.ask(source.rank, source.query);
        if (!answer.links.empty()) {
            if (source.query.kind == seek::OriginRequest::Kind::WindowOrigin) {
                draft.addNote(
                    tr("link %1 was matched by its time and value").arg(draft.chain.links.size() + 1));
            }
            addLinks(draft, answer);
            co_return true;
        }
        if (!answer.error.empty()) {
            draft.addNote(rankSentence(source.rank, answer.error));
        }
    }
    draft.addNote(tr("the write that left this value in the window was not found"));
    co_return false;
}

Task<> ChainSearch::listContributions(Draft& draft, const std::vector<Sender>& senders) const {
    // A job that is executed again may contribute other values than the stored ones.
    std::vector<std::string> stored(senders.size());
    std::map<std::size_t, Future<seek::Answer>> replayed;
    for (std::size_t i = 0; i < senders.size(); ++i) {
        if (m_search.replaysAlone()) {
            stored[i] = storedContribution(m_recording, senders[i], draft.scalar);
        }
        if (stored[i].empty()) {
            const auto query = senderQuery(seek::OriginRequest::Kind::SentValue, senders[i], draft.scalar);
            replayed.emplace(i, m_search.ask(senders[i].rank, query));
        }
    }
    for (std::size_t i = 0; i < senders.size(); ++i) {
        OriginAnswer answer;
        if (stored[i].empty()) {
            answer = co_await replayed.at(i);
        }
        OriginChoice choice = choiceOfSent(senders[i], draft.scalar);
        choice.scalar = {tr("contribution of rank %1").arg(rankText(choice.rank)), draft.scalar.kind, {}};
        if (!stored[i].empty()) {
            choice.scalar.cell.bytes = stored[i];
        } else if (answer.links.empty()) {
            draft.addNote(rankSentence(choice.rank, answer.error));
        } else {
            choice.scalar.cell.bytes = answer.links.front().value;
        }
        draft.chain.addDoubts(choice.rank, answer.doubts);
        draft.chain.choices << choice;
    }
    co_return Unit{};
}

} // namespace stopline::replay
