#include "replay/session/search/origin_commands.h"

#include "replay/describe/words.h"
#include "replay/job/countdown.h"
#include "replay/job/rank_table.h"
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
                               SearchOperation& search)
    : m_ranks(core.ranks), m_recording(record.recording), m_targets(stops.targets), m_trails(trails),
      m_follower(record.follower), m_inspector(stops.inspector), m_search(search) {
    connect(&search, &SearchOperation::finished, this, &OriginCommands::onFinished);
    connect(&search, &SearchOperation::cancelling, this, &OriginCommands::onCancelling);
}

void OriginCommands::clear() {
    m_chain = {};
    m_current.reset();
    m_reading.reset();
    setRepeats(false);
    emit changed();
}

Status OriginCommands::start(RankId rank, const QString& expression) {
    const RankProcess* process = m_ranks.current(rank);
    const bool exited = process != nullptr && process->ended() && m_search.whyNot().isEmpty();
    if (process == nullptr || (!process->stopped() && !exited)) {
        return Error{ErrorCode::NotStopped, rankSentence(rank, "is not stopped")};
    }
    const auto locate = [this, rank, expression] {
        m_inspector.callHelper(rank, -1, "origin.locate", {expression},
                               m_search.whileSearching([this, rank](const Result<QJsonValue>& found) {
                                   found ? onLocated(rank, Scalar::fromJson(found.value()))
                                         : m_search.end(found.error().text);
                               }));
    };
    return m_search.begin(Verb::Origin, [this, rank, exited, locate] {
        exited ? m_search.leaveExit({rank}, locate) : locate();
    });
}

void OriginCommands::onLocated(RankId rank, const Scalar& scalar) {
    RankProcess* process = m_ranks.current(rank);
    m_trails.trailOf(process, m_search.whileSearching([this, rank, scalar, view = process->view()](
                                                          const Result<seek::Trail>& trail) {
        if (!trail) {
            m_search.end(trail.error().text);
            return;
        }
        const Target& here = m_targets.all().at(std::size_t(rank.value()));
        const bool extends = here.stop != 0 && !m_chain.links.isEmpty() &&
                             m_chain.links.last().target.value_or(Target()).stop == here.stop;
        setRepeats(false);
        m_draft = extends ? m_chain : OriginChain();
        m_draft->newest = m_draft->links.size();
        if (!extends) {
            m_draft->links.append({rank, view.place.event, view.location, scalar.text(),
                                   tr("value of %1").arg(scalar.expression), here});
        }
        search({rank, scalar, {seek::Query::Kind::Origin, {}, trail.value(), {}, scalar.cell}});
    }));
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
    if (const QString why = m_search.whyNot(); !why.isEmpty()) {
        return Error{ErrorCode::Unavailable, why};
    }
    setRepeats(repeats);
    return m_search.begin(Verb::Origin, [this, chain = m_chain, chosen = m_chain.choices[*choice]] {
        m_draft = chain;
        m_draft->newest = chain.links.size();
        search(chosen);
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

void OriginCommands::search(const OriginChoice& choice) {
    m_scalar = choice.scalar;
    m_draft->choices.clear();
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

void OriginCommands::onAnswer(RankId rank, const seek::Answer& answer) {
    m_lastAnswer = answer;
    std::vector<seek::Link>& links = m_lastAnswer.links;
    if (links.empty()) {
        links.push_back({LinkKind::Unknown, {}, m_scalar.cell.bytes, answer.error});
    }
    for (const std::string& doubt : answer.doubts) {
        addNote(tr("the chain may not be exact: %1").arg(rankSentence(rank, doubt)));
    }
    if (links.front().kind == LinkKind::Sent && seek::combinesWithWindow(links.front().by)) {
        addNote(
            tr("link %1 is one update of the window; its earlier contents and other updates are not followed")
                .arg(m_draft->links.size() + 1));
    } else if (links.front().kind == LinkKind::Sent && links.front().value != m_scalar.cell.bytes) {
        addNote(tr("link %1 has another value in the replay than was received; it may be uninitialised, or "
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

void OriginCommands::listContributions(const std::vector<Sender>& senders) {
    const Countdown read([this] { conclude(); });
    for (const Sender& sender : senders) {
        const qsizetype index = m_draft->choices.size();
        m_draft->choices.append(
            {sender.rank,
             {tr("contribution of rank %1").arg(rankText(sender.rank)), m_scalar.kind, {}},
             senderQuery(seek::Query::Kind::SentOrigin, sender, m_scalar)});
        read.begin();
        m_search.ask(sender.rank, senderQuery(seek::Query::Kind::SentValue, sender, m_scalar),
                     [this, index, read](const seek::Answer& answer) {
                         OriginChoice& choice = m_draft->choices[index];
                         if (answer.links.empty()) {
                             addNote(rankSentence(choice.rank, answer.error));
                         } else {
                             choice.scalar.cell.bytes = answer.links.front().value;
                         }
                         if (!answer.doubts.empty()) {
                             addNote(tr("the chain may not be exact: %1")
                                         .arg(rankSentence(choice.rank, answer.doubts.front())));
                         }
                         read();
                     });
    }
    read();
}

void OriginCommands::conclude() {
    for (qsizetype i = m_draft->links.size() - 1; i >= std::max<qsizetype>(m_draft->newest, 1); --i) {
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
    if (!ok || (!draft && !destination)) {
        return;
    }
    m_current = destination;
    if (draft) {
        m_chain = *draft;
        m_reading.reset();
        if (const seek::Link& last = m_lastAnswer.links.back();
            last.kind >= LinkKind::Assigned && last.kind <= LinkKind::Produced && last.spot.pc != 0) {
            readOperands(last, m_lastAnswer.address);
        } else {
            showChoices();
        }
    }
    emit changed();
}

void OriginCommands::onCancelling() {
    const bool betweenSearches = m_repeats && !m_search.active();
    setRepeats(false);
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
void OriginCommands::readOperands(const seek::Link& last, seek::Address address) {
    const OriginLink& link = m_chain.links.last();
    const QString moved = m_findSource ? m_findSource(link.location.file) : QString();
    const QJsonArray arguments{
        moved.isEmpty() ? link.location.file : moved, link.location.line, qint64(address),
        QString::fromLatin1(QByteArray::fromStdString(last.value).toHex()), last.kind != LinkKind::Passed};
    const auto token = std::make_shared<bool>();
    m_reading = token;
    m_inspector.callHelper(
        link.rank, 0, "origin.explain", arguments, [this, token, last](const Result<QJsonValue>& found) {
            if (m_reading.lock() != token) {
                return;
            }
            m_reading.reset();
            OriginLink& end = m_chain.links.last();
            if (!found) {
                m_chain.notes << found.error().text;
                setRepeats(false);
                emit changed();
                return;
            }
            if (const QString name = found.value()[u"target"].toString();
                !name.isEmpty() && last.kind == LinkKind::Assigned) {
                end.what = tr("assigned to %1").arg(name);
            }
            if (const QString statement = found.value()[u"statement"].toString(); !statement.isEmpty()) {
                end.what += QStringLiteral(": ") + statement;
            }
            const QString optimised = tr("the code is optimised, so a line may be a neighbouring one, and "
                                         "operands may be missing or wrong; compile with -O0");
            if (found.value()[u"optimised"].toBool() && !m_chain.notes.contains(optimised)) {
                m_chain.notes << optimised;
            }
            for (const QJsonValue operand : found.value()[u"operands"].toArray()) {
                const Scalar scalar = Scalar::fromJson(operand);
                m_chain.choices.append({end.rank,
                                        scalar,
                                        {seek::Query::Kind::Operand, {}, {last.spot.moment}, {}, scalar.cell},
                                        operand[u"index"].toBool()});
            }
            showChoices();
        });
}

} // namespace stopline::replay
