#include "replay/session/search/origin_commands.h"

#include "replay/describe/words.h"
#include "replay/job/countdown.h"
#include "replay/job/rank_table.h"
#include "replay/reverse/good_operands.h"
#include "replay/reverse/operand_choices.h"
#include "replay/reverse/window_route.h"
#include "replay/session/core/core.h"
#include "replay/session/record/current_recording.h"
#include "replay/session/record/record_system.h"
#include "replay/session/record/trace_follower.h"
#include "replay/session/search/stop_trails.h"
#include "replay/session/stops/rank_targets.h"
#include "replay/session/stops/stop_system.h"
#include "replay/session/stops/variable_inspector.h"

#include <QJsonArray>
#include <QTimer>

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

OriginCommands::OriginCommands(Core& core, RecordSystem& record, StopSystem& stops, StopTrails& trails,
                               SearchOperation& search, GoodChain::SessionFactory sessions)
    : m_ranks(core.ranks), m_recording(record.recording), m_targets(stops.targets), m_trails(trails),
      m_follower(record.follower), m_inspector(stops.inspector), m_search(search),
      m_calls(core.ranks, trails, stops.inspector), m_nans(core.ranks, record.recording, trails, search),
      m_goodChain(std::move(sessions)) {
    connect(&search, &SearchOperation::finished, this, &OriginCommands::onFinished);
    connect(&search, &SearchOperation::cancelling, this, &OriginCommands::onCancelling);
}

void OriginCommands::clear() {
    m_chain = {};
    m_nans.clear();
    m_current.reset();
    m_reading.reset();
    m_goodChain.close();
    setRepeats(false);
    emit changed();
}

Status OriginCommands::start(RankId rank, const QString& expression) {
    const RankProcess* process = m_ranks.current(rank);
    const bool exited = process != nullptr && process->ended() && m_search.whyNot().isEmpty();
    if (process == nullptr || (!process->stopped() && !exited)) {
        return Error{ErrorCode::NotStopped, rankSentence(rank, "is not stopped")};
    }
    const auto work = [this, rank, expression] { locate(rank, expression); };
    return m_search.begin(Verb::Origin,
                          [this, rank, exited, work] { exited ? m_search.leaveExit({rank}, work) : work(); });
}

void OriginCommands::locate(RankId rank, const QString& expression) {
    const auto inCopy = m_search.whileSearching([this, rank](const Result<CallEvaluator::Value>& value) {
        if (!value || !value.value().scalar) {
            m_search.end((value ? value.value().scalar.error() : value.error()).text);
            return;
        }
        const Scalar& scalar = value.value().scalar.value();
        startAtValue(
            {rank, scalar, {seek::Query::Kind::Operand, {}, {value.value().moment}, {}, scalar.cell}});
    });
    const auto inRank = [this, rank, expression, inCopy](const Result<QJsonValue>& found) {
        if (!found) {
            m_calls.evaluate(rank, expression, found.error(), inCopy);
            return;
        }
        const Scalar scalar = Scalar::fromJson(found.value());
        m_trails.trailOf(
            m_ranks.current(rank),
            m_search.whileSearching([this, rank, scalar](const Result<seek::Trail>& trail) {
                trail ? startAtValue(
                            {rank, scalar, {seek::Query::Kind::Origin, {}, trail.value(), {}, scalar.cell}})
                      : m_search.end(trail.error().text);
            }));
    };
    m_inspector.callHelper(rank, -1, "origin.locate", {expression}, m_search.whileSearching(inRank));
}

void OriginCommands::startAtValue(const OriginChoice& value) {
    const RankView view = m_ranks.current(value.rank)->view();
    const Target& here = m_targets.all().at(std::size_t(value.rank.value()));
    const bool extends = here.stop != 0 && !m_chain.links.isEmpty() &&
                         m_chain.links.last().target.value_or(Target()).stop == here.stop;
    setRepeats(false);
    m_draft = extends ? m_chain : OriginChain();
    m_draft->newest = m_draft->links.size();
    if (!extends) {
        m_draft->links.append({value.rank, view.place.event, view.location, value.scalar.text(),
                               tr("value of %1").arg(value.scalar.expression), here});
    }
    m_goodChain.stop();
    search(value);
}

Status OriginCommands::startAtSent(const std::vector<Sender>& senders, const Scalar& scalar,
                                   const GoodRun& good) {
    if (senders.empty()) {
        return Error{ErrorCode::Unavailable, tr("no rank has sent that value")};
    }
    return m_search.begin(Verb::Origin, [this, senders, scalar, good] {
        setRepeats(false);
        m_goodRun = good;
        m_draft = OriginChain();
        const Sender& first = senders.front();
        m_draft->links.append({first.rank,
                               EventIndex(first.element.event),
                               {},
                               scalar.text(),
                               tr("value of %1").arg(scalar.expression),
                               Target{{EventIndex(first.element.event), false}, {}}});
        if (senders.size() == 1) {
            OriginChoice sent{first.rank, scalar, senderQuery(seek::Query::Kind::SentOrigin, first, scalar)};
            sent.goodSender = good.senders.empty() ? std::nullopt : std::optional(good.senders.front());
            followAlso(sent);
            search(sent);
            return;
        }
        m_scalar = scalar;
        m_lastAnswer = {};
        m_goodChain.stop();
        listContributions(senders, good);
    });
}

Status OriginCommands::findNan(NanList::Request request) {
    const auto scan = [this, request] {
        m_nans.run(request, [this](const Result<qsizetype>& next) {
            emit changed();
            next ? startAtNan(next.value()) : m_search.end(next.error().text);
        });
    };
    return m_search.begin(Verb::FirstNan,
                          [this, scan] { m_follower.refresh(m_search.whileSearching(scan)); });
}

Status OriginCommands::visitNan(qsizetype operation) {
    if (operation < 0 || operation >= nans().operations.size()) {
        return Error{ErrorCode::Unavailable, tr("the list has no operation %1").arg(operation + 1)};
    }
    const QString why = m_search.whyNot();
    return why.isEmpty() ? m_search.begin(Verb::FirstNan, [this, operation] { startAtNan(operation); })
                         : Error{ErrorCode::Unavailable, why};
}

void OriginCommands::startAtNan(qsizetype operation) {
    m_nans.markVisited(operation);
    const NanOperation& chosen = nans().operations[operation];
    setRepeats(false);
    m_draft = OriginChain();
    m_goodChain.stop();
    search({chosen.link.rank,
            {{}, QStringLiteral("real"), {}},
            {seek::Query::Kind::Operation, {}, {chosen.moment}}});
}

void OriginCommands::evaluateCalls(RankId rank, const QString& expression, const Error& plain,
                                   const ResultHandler<QString>& handler) {
    m_calls.evaluate(rank, expression, plain, [handler](const Result<CallEvaluator::Value>& value) {
        handler(value ? Result<QString>(value.value().text) : value.error());
    });
}

Status OriginCommands::follow(std::optional<qsizetype> choice, bool repeats) {
    choice = choice ? choice : m_chain.likelyChoice();
    if (m_chain.choices.isEmpty()) {
        return Error{ErrorCode::Unavailable, m_chain.links.isEmpty()
                                                 ? tr("no value is being followed; start with `origin`")
                                                 : tr("the last link has no operands")};
    }
    if (!choice || *choice < 0 || *choice >= m_chain.choices.size()) {
        return Error{ErrorCode::Unavailable,
                     tr("choose an operand from 1 to %1").arg(m_chain.choices.size())};
    }
    if (m_chain.choices[*choice].isFinal) {
        return Error{
            ErrorCode::Unavailable,
            tr("the %1 comes from outside the program").arg(m_chain.choices[*choice].scalar.expression)};
    }
    if (const QString why = m_search.whyNot(); !why.isEmpty()) {
        return Error{ErrorCode::Unavailable, why};
    }
    setRepeats(repeats);
    return m_search.begin(Verb::Origin, [this, chain = m_chain, chosen = m_chain.choices[*choice]] {
        m_draft = chain;
        m_draft->newest = chain.links.size();
        followAlso(chosen);
        search(chosen);
    });
}

Status OriginCommands::showTerm(quint64 term) {
    const std::size_t terms = m_chain.partialSums.size();
    const QString why = terms == 0                 ? tr("the last link is no sum")
                        : term < 1 || term > terms ? tr("choose a term from 1 to %1").arg(terms)
                                                   : m_search.whyNot();
    if (!why.isEmpty()) {
        return Error{ErrorCode::Unavailable, why};
    }
    return m_search.begin(Verb::Origin, [this, term] {
        m_draft = m_chain;
        m_draft->links.resize(m_lastSearch.second);
        m_reading.reset();
        if (m_goodChain.active()) {
            m_goodChain.showTerm(term);
        }
        OriginChoice again = m_lastSearch.first;
        again.query.term = term;
        search(again);
    });
}

Status OriginCommands::visit(qsizetype link) {
    const OriginLink chosen = m_chain.links.value(link);
    const QString why = link < 0 || link >= m_chain.links.size()
                            ? tr("the chain has no link %1").arg(link + 1)
                        : !chosen.target ? tr("the exact place of link %1 is unknown").arg(link + 1)
                                         : m_search.whyNot();
    if (!why.isEmpty()) {
        return Error{ErrorCode::Unavailable, why};
    }
    return m_search.begin(Verb::Origin, [this, link, chosen] {
        m_destination = link;
        m_search.moveTo({{chosen.rank, *chosen.target}});
    });
}

void OriginCommands::followAlso(const OriginChoice& choice) {
    m_reading.reset();
    if (choice.goodSender) {
        m_goodChain.start(m_goodRun.recording, *choice.goodSender, choice.scalar);
    } else if (choice.good && m_goodChain.active()) {
        m_goodChain.follow(choice.good->choice);
    } else {
        m_goodChain.stop();
    }
}

void OriginCommands::search(const OriginChoice& choice) {
    m_scalar = choice.scalar;
    m_lastSearch = {choice, m_draft->links.size()};
    m_draft->term = choice.query.term;
    m_draft->partialSums.clear();
    m_draft->choices.clear();
    m_draft->summary.clear();
    m_draft->listsAll = true;
    m_draft->compared = false;
    m_draft->differing.reset();
    // A sender that still runs may be ahead of the timeline.
    m_follower.refresh(m_search.whileSearching([this, choice] {
        m_search.ask(choice.rank, choice.query,
                     std::bind_front(&OriginCommands::onAnswer, this, choice.rank));
    }));
}

void OriginCommands::addNote(const QString& note) {
    if (!m_draft->notes.contains(note)) {
        m_draft->notes << note;
    }
}

void OriginCommands::addDoubts(RankId rank, const seek::Answer& answer) {
    std::vector<std::string> doubts = answer.doubts;
    std::ranges::stable_partition(doubts,
                                  [](const std::string& one) { return one == seek::kSeveralThreads; });
    for (const std::string& doubt : doubts) {
        m_draft->addDoubt(rank, doubt);
    }
}

void OriginCommands::onAnswer(RankId rank, const seek::Answer& answer) {
    m_lastAnswer = answer;
    std::vector<seek::Link>& links = m_lastAnswer.links;
    if (links.empty()) {
        links.push_back({LinkKind::Unknown, {}, m_scalar.cell.bytes, answer.error});
    }
    addDoubts(rank, answer);
    if (links.front().kind == LinkKind::Sent && seek::combinesWithWindow(links.front().by)) {
        addNote(
            tr("link %1 is one update of the window; its earlier contents and other updates are not followed")
                .arg(m_draft->links.size() + 1));
    } else if (links.front().kind == LinkKind::Sent && links.front().value != m_scalar.cell.bytes) {
        m_draft->addMismatch(
            tr("link %1 has another value in the replay than was received; it may be uninitialised, or "
               "changed during a nonblocking send")
                .arg(m_draft->links.size() + 1));
    }
    for (const seek::Link& link : links) {
        OriginLink shown = OriginLink::from(rank, link, m_scalar);
        if (link.kind < LinkKind::Initial) {
            shown.target = m_trails.targetOf(link.spot, StopWhy::Step);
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
        search({sender.rank, m_scalar, senderQuery(seek::Query::Kind::SentOrigin, sender, m_scalar)});
    }
}

void OriginCommands::followWindow(RankId rank, const seek::Link& link, const seek::WindowElement& element) {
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

void OriginCommands::trySources(QVector<OriginChoice> sources) {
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

void OriginCommands::listContributions(const std::vector<Sender>& senders, const GoodRun& good) {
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

void OriginCommands::conclude() {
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

void OriginCommands::onFinished(bool ok) {
    const auto draft = std::exchange(m_draft, std::nullopt);
    const auto destination = std::exchange(m_destination, std::nullopt);
    if (!ok || !draft) {
        setRepeats(false);
    }
    if (!ok && draft) { // the two chains are no longer in step
        m_goodChain.stop();
        m_chain.partialSums.clear(); // m_lastSearch is not its query
    }
    if (!ok || (!draft && !destination)) {
        return;
    }
    m_current = destination;
    if (draft) {
        m_chain = *draft;
        m_reading.reset();
        if (const seek::Link last = m_lastAnswer.links.empty() ? seek::Link() : m_lastAnswer.links.back();
            last.kind >= LinkKind::Assigned && last.kind <= LinkKind::Computed && last.spot.pc != 0) {
            nameOperands();
        } else {
            showChoices();
        }
    }
    emit changed();
}

void OriginCommands::onCancelling() {
    const bool compares = reading() && m_goodChain.active();
    const bool betweenSearches = (m_repeats || compares) && !m_search.active();
    setRepeats(false);
    if (compares) {
        m_goodChain.stop();
    }
    if (betweenSearches) {
        m_search.endCancelled();
    }
}

void OriginCommands::setRepeats(bool repeats) {
    m_repeats = repeats;
    m_search.setSeriesProgress(repeats ? tr("%1: following operands").arg(verbName(Verb::Origin))
                                       : QString());
}

void OriginCommands::showChoices() {
    setRepeats(m_repeats && m_chain.likelyChoice());
    emit changed();
    if (m_repeats) {
        const auto token = std::make_shared<bool>();
        m_reading = token;
        QTimer::singleShot(0, this, [this, token] {
            if (std::exchange(m_reading, {}).lock() == token && m_repeats && !follow({}, true)) {
                setRepeats(false);
            }
        });
    }
}

/// The rank stands in a fork of the seeker's replay, so both mean the same by an address.
void OriginCommands::nameOperands() {
    const OriginLink& link = m_chain.links.last();
    const QString moved = m_findSource ? m_findSource(link.location.file) : QString();
    const QJsonArray arguments{moved.isEmpty() ? link.location.file : moved, link.location.line,
                               cellsToName(m_lastAnswer)};
    const auto token = std::make_shared<bool>();
    m_reading = token;
    m_inspector.callHelper(
        link.rank, 0, "origin.explain", arguments,
        [this, token, answer = m_lastAnswer, kind = m_scalar.kind](const Result<QJsonValue>& found) {
            if (m_reading.lock() != token) {
                return;
            }
            m_reading.reset();
            const QJsonValue reply = found ? found.value() : QJsonValue();
            if (!found) {
                m_chain.notes << tr("the operands have no names: %1").arg(found.error().text);
            }
            OriginLink& end = m_chain.links.last();
            if (const QString name =
                    reply[u"names"][0][u"text"].toString(reply[u"names"][0][u"guess"].toString());
                !name.isEmpty()) {
                end.what = tr("assigned to %1").arg(name);
            }
            if (const QString statement = reply[u"statement"].toString(); !statement.isEmpty()) {
                end.what += QStringLiteral(": ") + statement;
            }
            addOperands(m_chain, answer, reply[u"names"].toArray(), kind);
            m_goodChain.active() ? compareWithGoodRun() : showChoices();
        });
}

void OriginCommands::showTermSoon(quint64 term) {
    const auto token = std::make_shared<bool>();
    m_reading = token;
    QTimer::singleShot(0, this, [this, token, term] {
        if (std::exchange(m_reading, {}).lock() == token && (!m_goodChain.active() || !showTerm(term))) {
            showChoices();
        }
    });
}

void OriginCommands::compareWithGoodRun() {
    const auto token = std::make_shared<bool>();
    m_reading = token;
    m_search.setSeriesProgress(tr("%1: following the value in the good run").arg(verbName(Verb::Origin)));
    m_goodChain.whenReady([this, token](const Result<OriginChain>& good) {
        if (m_reading.lock() != token) {
            return;
        }
        m_reading.reset();
        // The largest terms of two runs need not be the same ones.
        if (const quint64 term =
                good && m_chain.term == 0 ? firstDifferingTerm(m_chain, good.value(), m_goodRun.differs) : 0;
            term != 0) {
            showTermSoon(term);
            return;
        }
        if (good) {
            compareOperands(m_chain, good.value(), m_goodRun.differs);
        } else {
            m_chain.notes << tr("the operands of link %1 are not compared with the good run: %2")
                                 .arg(m_chain.links.size())
                                 .arg(good.error().text);
            m_repeats = false;
        }
        showChoices();
    });
}

} // namespace stopline::replay
