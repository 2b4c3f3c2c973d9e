#include "replay/debugger/session/record/departure_monitor.h"

#include "gdbmi/base/process/runtime_files.h"
#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/rewind/rewind_control.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/core/notices.h"
#include "replay/debugger/session/record/current_recording.h"
#include "replay/debugger/session/record/recorded_values.h"
#include "replay/debugger/session/record/replay_order.h"
#include "replay/debugger/session/record/source_locator.h"
#include "replay/model/describe/call_words.h"
#include "replay/model/describe/difference_words.h"
#include "replay/model/describe/end_words.h"
#include "replay/model/describe/words.h"
#include "replay/model/order/order_marks.h"
#include "replay/model/recording/heap_evidence.h"
#include "replay/model/recording/readings_end.h"
#include "replay/model/timeline/timeline.h"
#include "tracelib/format/logs/thread_log.h"
#include "tracelib/format/logs/values.h"

#include <QMap>
#include <QStringList>

#include <algorithm>
#include <string>

namespace stopline::replay {

namespace {

/// So long a rank has to have been where it is before it counts as waiting: what it waits for may be on its
/// way, and what is known of it is a tenth of a second old.
constexpr qint64 kSettledMs = 2000;
/// So long, and four times as long as it took in the recording, a rank has to have made no call before that
/// is said.
constexpr qint64 kSilentMs = 10'000;

QString sentence(const std::string& text) {
    QString result = QString::fromStdString(text);
    if (!result.isEmpty()) {
        result[0] = result[0].toUpper();
    }
    return result + u'.';
}

/// "28 on rank 0, 12 on ranks 1-3"; long lists are cut.
QString eventsText(const QVector<EventIndex>& events) {
    QMap<quint64, QVector<RankId>> ranksAt;
    for (qsizetype i = 0; i < events.size(); ++i) {
        ranksAt[events[i].value()] << RankId(std::int32_t(i));
    }
    constexpr int kMost = 6;
    QStringList parts;
    for (auto it = ranksAt.cbegin(); it != ranksAt.cend() && parts.size() < kMost; ++it) {
        parts << QStringLiteral("%1 on %2").arg(it.key()).arg(rankListText(it.value()));
    }
    return ranksAt.size() == 1 ? QStringLiteral("%1 on all ranks").arg(ranksAt.firstKey())
                               : parts.join(QStringLiteral(", ")) +
                                     (ranksAt.size() > kMost ? QStringLiteral(", …") : QString());
}

/// The events at which a hash of a rank's sent data was noted, ascending.
std::vector<EventIndex> marksOfSentData(const QByteArray& values) {
    trace::ValueReader reader(reinterpret_cast<const std::byte*>(values.constData()),
                              std::size_t(values.size()));
    std::vector<EventIndex> marks;
    for (; reader.kind() != trace::ValueKind::None; reader.next()) {
        if (reader.kind() == trace::ValueKind::Sent) {
            marks.emplace_back(reader.event());
        }
    }
    return marks;
}

/// The last one before the event, or 0.
EventIndex lastMark(const std::vector<EventIndex>& marks, EventIndex event) {
    const auto later = std::lower_bound(marks.begin(), marks.end(), event);
    return later != marks.begin() ? *std::prev(later) : EventIndex(0);
}

bool isOpenMpRuntime(const mi::Library& library) {
    return process::isOpenMpFile(library.path.toStdString());
}

} // namespace

DepartureMonitor::DepartureMonitor(Core& core, CurrentRecording& recording, const SourceLocator& sources,
                                   const ReplayOrder& order)
    : m_ranks(core.ranks), m_rewind(core.rewind), m_notices(core.notices), m_recording(recording),
      m_sources(sources), m_order(order), m_values(recording.execution().values),
      m_doubts(core, recording, sources), m_job(core.job, [this](const JobStart& how) {
          auto state = std::make_shared<JobState>();
          state->again =
              how.replay && !m_ranks.alone(); // a rank that runs alone compares itself with its log
          return state;
      }) {}

void DepartureMonitor::giveValues(RankId rank, agent::RankConfig& config) {
    config.values = m_job->givenValues[rank.value()] = m_values.of(rank);
    if (m_job->again) {
        config.alsoNoted |= m_doubts.bitsForStart();
    }
    if (comparesData()) {
        m_job->givenMarks[rank.value()] = marksOfSentData(config.values);
    }
    const QString missing = missingReadingsText(
        rank, {config.values.constData(), std::size_t(m_job->again ? config.values.size() : 0)});
    if (!missing.isEmpty() && m_notices.firstTime(QStringLiteral("values"))) {
        m_notices.say(Severity::Warning, missing, {});
    }
}

ReplayComparison DepartureMonitor::comparison() const {
    ReplayComparison result;
    result.again = m_job->again;
    result.equal = !m_job->departure;
    if (!result.again) {
        return result;
    }
    if (!m_job->comparedAtDeparture.isEmpty()) { // the recording is that of this execution since
        result.compared = m_job->comparedAtDeparture;
        return result;
    }
    const Recording& recording = m_recording.get();
    for (int i = 0; i < recording.timeline().rankCount(); ++i) {
        const RankId rank(i);
        const RankProcess* process = m_ranks.current(rank);
        const EventIndex shown =
            process != nullptr && process->view().past ? process->view().place.event : kNoThreshold;
        result.compared << std::min(recording.comparedEqual(rank), shown);
        if (comparesData()) {
            const auto marks = m_job->givenMarks.find(i);
            const EventIndex next(result.compared.last().value() + 1);
            result.comparedData << (marks != m_job->givenMarks.end() ? lastMark(marks->second, next)
                                                                     : EventIndex(0));
        }
        if (result.equal && recording.recordedBefore(rank).value() > 0 &&
            recording.executed(rank) > recording.recordedBefore(rank)) {
            result.live << rank;
        }
    }
    return result;
}

bool DepartureMonitor::comparesData() const {
    return (m_recording.execution().spec.alsoNoted & trace::kNoteSent) != 0;
}

/// Threads are the common reason for other numbers in the same calls.
void DepartureMonitor::warnOfSampledData(const RankProcess* rank) {
    const bool isSerial = (m_recording.execution().spec.alsoNoted & trace::kSerialThreads) != 0;
    if (!m_job->again || comparesData() || isSerial || rank->link()->hello().threads == "1" ||
        std::ranges::none_of(rank->libraries(), isOpenMpRuntime) ||
        !m_notices.firstTime(QStringLiteral("uncompared data"))) {
        return;
    }
    m_notices.say(
        Severity::Warning,
        QStringLiteral("The re-execution compares only the calls and samples of their data. Its values can "
                       "differ from those of the recorded run, because rank %1 uses OpenMP.")
            .arg(rankText(rank->rank())),
        QStringLiteral("--serial-threads makes the threads repeat, and --check-data compares all "
                       "sent data."));
}

bool DepartureMonitor::replaying() const {
    const std::vector<RankProcess*> all = m_ranks.processes();
    return m_job->again && std::any_of(all.begin(), all.end(), [this](const RankProcess* rank) {
               return m_recording.get().replaying(rank->rank());
           });
}

void DepartureMonitor::onDifference(const Difference& difference) {
    if (m_job->departure) {
        return;
    }
    Departure found;
    found.rank = difference.rank;
    found.event = difference.event;
    found.recorded =
        difference.communicator ? QStringLiteral("another communicator") : detailsText(difference.recorded);
    found.executed = difference.communicator ? QStringLiteral("a communicator of other members")
                                             : detailsText(difference.executed);
    if (difference.passedEnd) {
        found.recorded =
            QStringLiteral("the rank's end (%1)").arg(rankEndText(*m_recording.timeline().endOf(found.rank)));
    }
    if (!difference.communicator && found.recorded == found.executed) {
        const auto site = [&](CodeAddress address) {
            return lineText(m_sources.siteOf(difference.rank, address));
        };
        const auto request = [&](trace::RequestRef ref) {
            return requestText(m_recording.timeline(), difference.rank, difference.event, ref);
        };
        found.executed += whatDiffers(difference.recorded, difference.executed,
                                      {request, site, site, difference.sitesMayBeOne});
    }
    found.where = m_sources.siteOf(difference.rank, difference.executed.site);
    const RankProcess* rank = m_ranks.current(found.rank);
    const HeapEvidence heap =
        heapEvidence(m_job->givenValues[found.rank.value()],
                     rank != nullptr ? rank->link()->values() : QByteArray(), found.event);
    const QString unforced = m_order.unforcedBefore(found);
    found.memory = unforced.isEmpty() ? movedText(heap) : QString();
    const QString cause =
        unforced.isEmpty()
            ? QStringLiteral("Replay has reproduced the message order. ") +
                  causesText(heap,
                             QStringLiteral("a changed file, an unrecorded clock or random number, or the "
                                            "order of threads or one-sided accesses"))
            : QStringLiteral("Replay does not reproduce the message order from ") + unforced;
    depart(found,
           {.cause =
                QStringLiteral(
                    "The re-execution departs from the recording: rank %1, event %2%3: recorded %4, now %5")
                    .arg(rankText(found.rank))
                    .arg(found.event.value())
                    .arg(found.where.known() ? QStringLiteral(" (%1)").arg(lineText(found.where)) : QString(),
                         found.recorded, found.executed),
            .consequence = found.memory},
           cause + QStringLiteral(" The diagram now shows this execution; you can go on from here."));
}

void DepartureMonitor::checkValues(const RankProcess* rank) {
    if (m_ranks.live(rank->rank()) != rank) {
        return;
    }
    if (!m_job->departure) {
        m_values.extend(rank->rank(), rank->link()->values());
    }
    warnOfSampledData(rank);
    const std::vector<std::byte>& bytes = rank->link()->image().header;
    if (bytes.size() < sizeof(trace::MappingHeader)) {
        return;
    }
    const auto* header = reinterpret_cast<const trace::MappingHeader*>(bytes.data());
    if ((header->alsoNoted.load(std::memory_order_relaxed) & trace::kNoteSent) != 0) {
        compareSent(rank, *header);
    }
    if (m_job->again && !m_job->departure) {
        m_doubts.examine(rank->rank(), *header);
    }
    if (header->valuesWanted.load(std::memory_order_relaxed) == 2 &&
        m_notices.firstTime(QStringLiteral("values"))) {
        m_notices.say(Severity::Warning,
                      QStringLiteral("Rank %1 has read the clock or random bytes so often that their log is "
                                     "full (%2 MiB per rank).")
                          .arg(rankText(rank->rank()))
                          .arg(trace::kValueBytes >> 20),
                      QStringLiteral("A re-execution gets the logged values, and real ones after them. If "
                                     "it then departs from the recording, Stopline reports that."));
    }
}

void DepartureMonitor::watchStandstill() {
    if (!m_job->again || m_job->departure || m_rewind.moving() || !m_ranks.alive() ||
        m_ranks.killed()) { // whoever is killed does not come any more
        return;
    }
    const Timeline& timeline = m_recording.timeline();
    const std::vector<Doing> doing = whatRanksDo();
    const auto stillFor = [this](RankId rank) -> qint64 {
        const auto it = m_job->still.find(rank.value());
        return it == m_job->still.end() || !it->second.since.isValid() ? 0 : it->second.since.elapsed();
    };
    std::vector<Doing> settled = doing;
    for (std::size_t i = 0; i < doing.size(); ++i) {
        Still& one = m_job->still[int(i)];
        const bool inCall = doing[i].what == Doing::What::InCall;
        if (!one.since.isValid() || one.event != doing[i].place.event || one.inCall != inCall) {
            one.event = doing[i].place.event;
            one.inCall = inCall;
            one.since.start();
        }
        if (inCall && one.since.elapsed() < kSettledMs) {
            settled[i].what = Doing::What::Held; // it may come out of its call at any moment
        }
    }
    for (std::size_t i = 0; i < settled.size(); ++i) {
        const RankId rank{std::int32_t(i)};
        if (settled[i].what != Doing::What::InCall || !m_recording.get().replaying(rank) ||
            m_recording.get().executed(rank) != settled[i].place.event) {
            continue;
        }
        const auto found = standstillOf(timeline, settled, rank);
        if (!found || (m_recording.get().replaying(found->last) &&
                       m_recording.get().executed(found->last) !=
                           doing[std::size_t(found->last.value())].place.event)) {
            continue; // nothing is known, or not yet all that the last one has done
        }
        const EventIndex event = found->event;
        if (found->certain) {
            Departure left;
            left.rank = rank;
            left.event = EventIndex(event.value() + 1);
            left.recorded = detailsText(timeline.details(rank, timeline.eventDetails(rank, left.event)));
            left.executed = QStringLiteral("it cannot end");
            left.where =
                m_sources.siteOf(rank, timeline.details(rank, timeline.eventDetails(rank, event)).site);
            depart(left,
                   {.cause = QStringLiteral("The re-execution cannot go on as it was recorded: ") +
                             QString::fromStdString(found->waits),
                    .consequence = QString::fromStdString(found->lastState)},
                   QStringLiteral(
                       "The diagram now shows this execution. If you continue, the message order is no "
                       "longer replayed."));
            return;
        }
        const EventIndex last = doing[std::size_t(found->last.value())].place.event;
        const EventIndex next(last.value() + 1);
        const TimeNs recorded =
            last.value() > 0 && next <= timeline.lastEvent(found->last)
                ? timeline.axisTime(found->last, next) - timeline.axisTime(found->last, last)
                : 0;
        if (stillFor(found->last) > kSilentMs + 4 * (recorded / 1'000'000) &&
            m_job->standstillSaid.emplace(rank.value(), event.value()).second) {
            m_notices.say(Severity::Warning, sentence(found->text),
                          QStringLiteral("In the recording its next call came after %1 s. It may still come; "
                                         "Pause shows where rank %2 is.")
                              .arg(double(recorded) / 1e9, 0, 'g', 2)
                              .arg(rankText(found->last)));
        }
    }
}

void DepartureMonitor::depart(const Departure& found, const CancelReason& why, const QString& remedy) {
    m_job->departure = found;
    if (!m_rewind.moving()) {
        for (RankProcess* rank : m_ranks.processes()) {
            rank->pause();
        }
    }
    // Not from inside the reading of a trace: the timeline is replaced.
    QMetaObject::invokeMethod(
        this, [this, found, why, remedy] { emit departed(found, why, remedy); }, Qt::QueuedConnection);
}

void DepartureMonitor::conclude(const Departure& found) {
    sayWaitingFor(found);
    sayBound();
    m_job->comparedAtDeparture = comparison().compared;
    EventIndex& own = m_job->comparedAtDeparture[found.rank.value()];
    own = std::min(own, EventIndex(found.event.value() - 1));
}

void DepartureMonitor::sayLive() {
    if (!m_job->again || m_job->liveSaid || m_job->departure) {
        return;
    }
    const ReplayComparison now = comparison();
    if (now.live.isEmpty()) {
        return;
    }
    m_job->liveSaid = true;
    const RankId first = now.live.first();
    m_notices.say(
        Severity::Info,
        QStringLiteral(
            "From event %1 of rank %2 on the job runs live: the recording ends there, identical so far.")
            .arg(m_recording.get().recordedBefore(first).value())
            .arg(rankText(first)));
}

void DepartureMonitor::sayCompared() {
    const ReplayComparison now = comparison();
    if (!now.again || !now.equal || now.compared.isEmpty() || m_ranks.inPast()) {
        return;
    }
    for (std::int32_t rank = 0; rank < now.compared.size(); ++rank) {
        if (m_doubts.of(RankId(rank))) {
            return; // the user has had a warning
        }
    }
    m_notices.say(
        Severity::Info,
        QStringLiteral("Identical to the recording through event %1.").arg(eventsText(now.compared)),
        comparesData() ? QString()
                       : QStringLiteral("Only the calls and samples of their data were compared."));
}

void DepartureMonitor::compareSent(const RankProcess* rank, const trace::MappingHeader& header) {
    if (m_job->departure) {
        return;
    }
    EventIndex at(header.sentDiffers.load(std::memory_order_relaxed));
    const std::uint64_t count = header.sentCount.load(std::memory_order_relaxed);
    const std::uint64_t hash = header.sentHash.load(std::memory_order_relaxed);
    const bool together = (count & ~trace::kSentCount) == hash << trace::kSentCountBits;
    if (rank->stopped() && together) {
        if (!m_values.noteSent(rank->rank(), count & trace::kSentCount, hash) && at.value() == 0) {
            at = EventIndex(header.eventCount.load(std::memory_order_relaxed));
        }
    }
    if (at.value() == 0 || !m_job->again) {
        return;
    }
    const Timeline& timeline = m_recording.timeline();
    Departure found;
    found.rank = rank->rank();
    found.event = at;
    found.recorded = QStringLiteral("other data");
    found.executed = found.recorded;
    const auto call = timeline.callAt(found.rank, at);
    if (call) {
        const trace::EventDetails& begin = timeline.details(found.rank, timeline.call(*call).beginDetails);
        found.recorded = detailsText(begin);
        found.executed = found.recorded + QStringLiteral(" with other data, or one before it");
        found.where = m_sources.siteOf(found.rank, begin.site);
    }
    const EventIndex mark = lastMark(marksOfSentData(m_values.of(found.rank)), at);
    const HeapEvidence heap = heapEvidence(m_job->givenValues[found.rank.value()], rank->link()->values(),
                                           EventIndex(at.value() + 1));
    found.memory = movedText(heap);
    depart(
        found,
        {.cause = QStringLiteral(
                      "What rank %1 sends is not what it sent in the recording: it differs at event %2%3")
                      .arg(rankText(found.rank))
                      .arg(at.value())
                      .arg(found.where.known() ? QStringLiteral(" (%1:%2)")
                                                     .arg(found.where.file.section(u'/', -1))
                                                     .arg(found.where.line)
                                               : QString()),
         .consequence = (mark.value() > 0 ? QStringLiteral("up to event %1 it was the same").arg(mark.value())
                                          : QStringLiteral("the first difference may be earlier")) +
                        found.memoryPart()},
        QStringLiteral("The calls are the same, but their data differs. ") +
            causesText(heap, QStringLiteral("a random number, a process id or uninitialised memory")) +
            QStringLiteral(" The diagram now shows this execution; you can go on from here."));
}

std::vector<Doing> DepartureMonitor::whatRanksDo() const {
    std::vector<Doing> doing(std::size_t(m_recording.timeline().rankCount()));
    for (const RankProcess* rank : m_ranks.processes()) {
        const auto at = std::size_t(rank->rank().value());
        if (at >= doing.size()) {
            continue;
        }
        const agent::RankStatus& status = rank->link()->status();
        Doing& one = doing[at];
        one.place = {std::max(status.event, m_recording.get().executed(rank->rank())), false};
        if (rank->ended()) {
            one.what = Doing::What::Ended;
        } else if (rank->view().phase == RankPhase::Running && !status.inHold) {
            one.what = status.insideCall ? Doing::What::InCall : Doing::What::Runs;
        }
    }
    return doing;
}

void DepartureMonitor::sayWaitingFor(const Departure& found) {
    std::vector<Doing> doing = whatRanksDo();
    const auto at = std::size_t(found.rank.value());
    if (at >= doing.size()) {
        return;
    }
    for (const RankProcess* rank :
         m_ranks.processes()) { // those that have been stopped by now are in their calls all the same
        const agent::RankStatus& status = rank->link()->status();
        const auto i = std::size_t(rank->rank().value());
        if (i < doing.size() && !rank->ended() && status.insideCall && !status.inHold) {
            doing[i].what = Doing::What::InCall;
        }
    }
    doing[at] = {Doing::What::Departed, {found.event, false}};
    for (std::size_t i = 0; i < doing.size(); ++i) {
        const RankId rank{std::int32_t(i)};
        if (i == at || doing[i].what != Doing::What::InCall || !m_recording.get().replaying(rank) ||
            m_recording.get().executed(rank) != doing[i].place.event) {
            continue;
        }
        const auto waits = standstillOf(m_recording.timeline(), doing, rank);
        if (waits && waits->certain && waits->last == found.rank) {
            m_notices.say(Severity::Info, sentence(waits->text),
                          QStringLiteral("When you go on, it gets what MPI gives it."));
        }
    }
}

void DepartureMonitor::sayBound() {
    const Timeline& timeline = m_recording.timeline();
    QStringList bound;
    for (const Message& message : timeline.messages()) {
        if (!message.wildcardSource || !message.post || !message.done || message.sender.value() < 0) {
            continue;
        }
        const RankId rank = message.post->rank;
        const Call post = timeline.call(*message.post);
        const bool stays =
            trace::createsRequest(trace::functionClass(timeline.details(rank, post.beginDetails).function)) ||
            trace::functionClass(timeline.details(rank, post.beginDetails).function) ==
                trace::CallClass::Start;
        const EventIndex executed = m_recording.get().executed(rank);
        if (const OrderMarks* marks = m_order.marks();
            marks != nullptr && marks->leavesOpen(rank, post.begin)) {
            continue;
        }
        if (stays && m_ranks.current(rank) != nullptr && !m_ranks.current(rank)->ended() &&
            post.begin <= executed && timeline.call(*message.done).end > executed) {
            bound << QStringLiteral("rank %1's of event %2, from rank %3")
                         .arg(rankText(rank))
                         .arg(post.begin.value())
                         .arg(rankText(message.sender));
        }
    }
    if (bound.isEmpty()) {
        return;
    }
    constexpr int kMost = 6;
    const auto more = bound.size() - kMost;
    m_notices.say(
        Severity::Info,
        QStringLiteral("Receives that have been posted from any source keep the one that they had in the "
                       "recording: %1%2.")
            .arg(bound.mid(0, kMost).join(QStringLiteral("; ")),
                 more > 0 ? QStringLiteral("; %1 more").arg(more) : QString()),
        QStringLiteral("Replay run repeats the execution in the diagram, and lets these receives match any "
                       "source."));
}

} // namespace stopline::replay
