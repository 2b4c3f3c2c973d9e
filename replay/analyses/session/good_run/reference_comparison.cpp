#include "replay/analyses/session/good_run/reference_comparison.h"

#include "replay/analyses/comparison/comparison.h"
#include "replay/analyses/comparison/recorded_run.h"
#include "replay/analyses/session/good_run/good_replay_set.h"
#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/queries/rank_sentence.h"
#include "replay/debugger/rewind/cuts.h"
#include "replay/debugger/session/core/rank_focus.h"
#include "replay/debugger/session/record/record_system.h"
#include "replay/debugger/session/search/origin/origin_commands.h"

#include <QFile>
#include <QFileInfo>

namespace stopline::replay {

using namespace Qt::StringLiterals;
using trace::ValueType;

namespace {

/// Empty if the job's own data logs are compared. Those of restored ranks lack everything before their
/// images.
QString pathOfComparedFile(const RecordingOpener& opener, const RankTable& ranks) {
    const auto hasDataLog = [](const RecordedRank& rank) { return rank.data.version != 0; };
    const LoadedRecording* loaded = opener.file();
    if (loaded != nullptr && ranks.restored() && std::ranges::all_of(loaded->file.ranks, hasDataLog)) {
        return loaded->path;
    }
    return opener.openedPath();
}

} // namespace

ReferenceComparison::ReferenceComparison(Core& core, RecordSystem& record, SearchOperation& search,
                                         OriginCommands& origin, GoodChain::SessionFactory sessions)
    : m_signals(core.events), m_ranks(core.ranks), m_focus(core.focus), m_record(record), m_search(search),
      m_origin(origin), m_sessions(sessions), m_companion(core.ranks, search, origin, sessions),
      m_goodPlaces(core.ranks, search, *this, sessions),
      m_sections(core, record, search, origin, m_options, std::move(sessions)) {
    origin.files().setContinuation(std::bind_front(&GoodRunPassage::extend, &m_passage));
    connect(&core.events, &SessionEvents::timelineReplaced, this,
            [this] { finish({}, m_percent ? tr("the run has been replaced") : QString()); });
    connect(&search, &SearchOperation::finished, this, [this](bool ok) {
        if (const auto next = std::exchange(m_afterSearch, {}); next && ok) {
            next();
        }
    });
}

std::unique_ptr<GoodReplays> ReferenceComparison::newGoodReplays() {
    return std::make_unique<GoodReplaySet>(*this, m_search, m_origin, m_companion, m_sessions);
}

void ReferenceComparison::setOptions(const compare::Options& options) {
    m_options = options;
    finish({}, m_percent ? tr("the options have changed") : QString());
}

QString ReferenceComparison::whyNot() const {
    if (m_options.reference.isEmpty()) {
        return tr("no recording of a good run has been chosen");
    }
    if (QFileInfo(m_options.reference).isDir()) {
        return tr("the reference is a folder, which only `explain` can compare with");
    }
    if (m_record.opener.opened() != nullptr) {
        return {};
    }
    if (!m_record.recording.hasEvents()) {
        return tr("the job has made no MPI call yet");
    }
    return m_search.refusalOfLogs().text;
}

std::uint64_t ReferenceComparison::eventCount() const {
    const Timeline& timeline = m_record.recording.timeline();
    std::uint64_t sum = 0;
    for (int rank = 0; rank < timeline.rankCount(); ++rank) {
        sum += timeline.lastEvent(RankId(rank)).value();
    }
    return sum;
}

Status ReferenceComparison::start() {
    if (const QString why = whyNot(); !why.isEmpty()) {
        return Error{ErrorCode::Unavailable, why};
    }
    m_worker.renew();
    m_percent = 0;
    m_error.clear();
    emit m_signals.comparisonChanged();
    m_record.follower.refresh([this, calls = m_worker.calls()] {
        m_record.loader.loadAll([this, calls](bool /*isLoaded*/) {
            if (calls == m_worker.calls()) {
                launch();
            }
        });
    });
    return Unit{};
}

void ReferenceComparison::launch() {
    const std::uint64_t events = eventCount();
    const std::string path = QFile::encodeName(pathOfComparedFile(m_record.opener, m_ranks)).toStdString();
    std::shared_ptr<compare::RunSource> live;
    if (path.empty()) {
        live = std::make_shared<LiveRun>(m_worker.calls(), m_record.recording, m_record.sources, m_ranks);
    }
    const auto work = [this, live, path, events, calls = m_worker.calls(),
                       options = m_options](const ComparisonWorker::Post& post) {
        int shown = 0;
        const auto progress = [&](int percent) {
            calls->throwIfCancelled();
            if (std::exchange(shown, percent) != percent) {
                post([this, percent] {
                    m_percent = percent;
                    emit m_signals.comparisonChanged();
                });
            }
        };
        const auto bad = live ? live : std::make_shared<compare::RecordedRun>(path);
        post([this, events, report = compare::compareWithReference(*bad, options, progress)] {
            m_events = events;
            finish(report, {});
        });
    };
    m_worker.run(work, [this](const QString& text) { finish({}, text); });
}

void ReferenceComparison::cancel() {
    if (m_percent) {
        finish({}, tr("cancelled"));
    }
}

void ReferenceComparison::finish(std::optional<compare::Report> report, const QString& error) {
    m_worker.cancel();
    m_percent.reset();
    m_report = std::move(report);
    m_error = error;
    emit m_signals.comparisonChanged();
}

Status ReferenceComparison::follow(const compare::Difference& difference, const compare::ValuePair& value) {
    const bool isSigned = value.type >= ValueType::Char && value.type <= ValueType::Int64;
    const QString integerKind = isSigned ? u"signed"_s : u"unsigned"_s;
    const Scalar scalar{
        difference.positionText(value), value.isReal() ? u"real"_s : integerKind, {0, value.bad}};
    m_followedValue = true;
    return m_origin.startAtDifference(difference.senders, scalar, goodRunFor(difference),
                                      [this, difference] { m_companion.startsAt(difference); });
}

GoodRun ReferenceComparison::goodRunFor(const compare::Difference& difference) const {
    GoodRun good{m_options.reference,
                 {},
                 !difference.contributors.isEmpty(),
                 std::bind_front(&compare::Tolerance::isExceeded, m_options.tolerance)};
    good.sameCalls = !difference.restarted;
    // With another number of ranks, a rank of the good run has other data.
    for (std::size_t i = 0; i < difference.senders.size() && m_report && m_report->sameRanks; ++i) {
        good.senders.push_back(difference.senders[i]);
        good.senders.back().element.event =
            (i < difference.goodEvents.size() ? difference.goodEvents[i] : difference.good.event).value();
    }
    return good;
}

bool ReferenceComparison::standsInOwnCode(RankId rank) const {
    const RankProcess* live = m_ranks.live(rank);
    if (live == nullptr || !live->stopped() || !m_report->sameRanks) {
        return false;
    }
    const RankView& view = live->view();
    return view.place.event == m_record.recording.timeline().lastEvent(rank) &&
           (stoppedByFailure(view) || (view.why == StopWhy::Paused && !view.insideMpi));
}

std::optional<RankId> ReferenceComparison::pausedRank() const {
    if (!m_report || !m_report->differences.empty() || outdated()) {
        return std::nullopt;
    }
    std::optional<RankId> found;
    for (int number = 0; number < std::ssize(m_report->ranks); ++number) {
        if (const RankId rank(number); (!found || rank == m_focus.shown()) && standsInOwnCode(rank)) {
            found = rank;
        }
    }
    return found;
}

Status ReferenceComparison::followStop(RankId rank) {
    const compare::RankSpread& spread = m_report->ranks.at(std::size_t(rank.value()));
    const GoodRun good{.recording = m_options.reference,
                       .differs = std::bind_front(&compare::Tolerance::isExceeded, m_options.tolerance),
                       .sameCalls = !m_report->restart};
    m_followedValue = true;
    return m_origin.startAtStop(rank, spread.lastPaired, spread.lastPairedGood, good);
}

Status ReferenceComparison::goTo(std::size_t index) {
    if (const auto paused = index == 0 ? pausedRank() : std::nullopt) {
        return followStop(*paused);
    }
    if (!m_report || index >= m_report->differences.size()) {
        return Error{ErrorCode::Unavailable, tr("there is no difference %1").arg(index + 1)};
    }
    const compare::Difference difference = m_report->differences[index];
    m_followedValue = false;
    if (difference.kind == compare::Difference::Kind::End && standsInOwnCode(difference.call.rank)) {
        return followStop(difference.call.rank);
    }
    if (difference.values && !difference.senders.empty()) {
        return follow(difference, difference.values->first);
    }
    if (difference.kind == compare::Difference::Kind::Data && difference.fields.size() == 1 &&
        difference.bytes == trace::sizeOf(difference.fields.front().type)) {
        return m_search.begin(Verb::Origin, findOnlyValue(difference));
    }
    if (difference.kind != compare::Difference::Kind::End && difference.good.known() && m_report->sameRanks) {
        m_afterSearch = [this, difference] {
            GoodRun good = goodRunFor(difference);
            good.senders = {{difference.good.rank, difference.senders.empty()
                                                       ? seek::SentElement()
                                                       : difference.senders.front().element}};
            good.senders.front().element.event = difference.good.event.value();
            std::ignore = m_origin.startAtCall({difference.call.rank, {difference.call.event.value()}}, good);
        };
    }
    return goToCall(difference.call);
}

Status ReferenceComparison::goToCall(const compare::CallSpot& call) {
    if (!call.known()) {
        return Error{ErrorCode::Unavailable, tr("the rank has made no MPI call")};
    }
    return m_search.begin(Verb::Go,
                          finishedTask(Destinations{{call.rank, targetsOf({{call.event, false}}).front()}}));
}

/// The only value of a message is the differing one. A replay tells what it is.
Task<Destinations> ReferenceComparison::findOnlyValue(compare::Difference difference) {
    seek::OriginRequest query{seek::OriginRequest::Kind::SentValue};
    query.sent = difference.senders.front().element;
    query.cell.bytes.resize(difference.bytes);
    const seek::Answer answer = co_await m_search.ask(difference.call.rank, query);
    const std::vector<seek::Link> links = answer.resultOf<seek::OriginRequest>().links;
    if (links.empty()) {
        co_return failure(rankSentence(difference.call.rank, answer.error));
    }
    compare::ValuePair sent{0, difference.fields.front().type};
    sent.bad = links.front().value;
    m_afterSearch = [this, difference, sent] { std::ignore = follow(difference, sent); };
    co_return Destinations();
}

} // namespace stopline::replay
