#include "replay/debugger/session/search/trust/replay_verifier.h"

#include "gdbmi/gdb/gdb_requests.h"
#include "replay/debugger/job/clients/seek_client.h"
#include "replay/debugger/job/launch/seeker_presence.h"
#include "replay/debugger/job/wrapper_exit.h"
#include "replay/debugger/queries/rank_sentence.h"
#include "replay/debugger/session/api/saved_rank_api.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/search/operation/search_operation.h"
#include "replay/debugger/session/stops/stop_system.h"
#include "replay/protocol/wire.h"

#include <QJsonArray>

#include <set>

namespace stopline::replay {

namespace {

constexpr int kVerifyAfterMs = 400; ///< the shadow for the next step back starts first

Verdict impossibleVerdict(const std::string& reason, quint64 event) {
    return {.state = Verdict::State::Impossible, .reason = reason, .firstEvent = event};
}

quint64 firstSegmentOf(const trace::CheckpointInfo& checkpoint) {
    return checkpoint.position.calls + (checkpoint.kind == trace::CheckpointKind::BeforeCall ? 1 : 0);
}

/// The first segment after each checkpoint that the live run has taken at a call.
std::set<quint64> segmentsOfTruths(const RankProcess& live) {
    std::set<quint64> segments;
    for (const trace::CheckpointInfo& one : live.link()->rewindState().checkpoints) {
        if (one.replayed == 0 && one.kind != trace::CheckpointKind::AtStop) {
            segments.insert(firstSegmentOf(one));
        }
    }
    return segments;
}

} // namespace

ReplayVerifier::ReplayVerifier(Core& core, StopSystem& stops, const SearchOperation& search)
    : m_core(core), m_targets(stops.targets), m_search(search), m_ranks(core.job) {
    m_idle.setSingleShot(true);
    connect(&m_idle, &QTimer::timeout, this, &ReplayVerifier::advance);
    connect(&core.events, &SessionEvents::rankChanged, this, &ReplayVerifier::refresh);
    for (const auto signal :
         {&SessionEvents::stopped, &SessionEvents::focusChanged, &SessionEvents::operationChanged}) {
        connect(&core.events, signal, this, [this] { m_idle.start(kVerifyAfterMs); });
    }
}

QString ReplayVerifier::whyNot() const {
    if (QString why = whyNoSeeker(); !why.isEmpty()) {
        return why;
    }
    if (const QString why = m_core.pasts.whyUnusable(); !why.isEmpty()) {
        return tr("verifying needs checkpoints, but %1").arg(why);
    }
    return m_core.rewind.state() != RewindControl::State::Idle
               ? tr("the ranks are still moving; wait or cancel")
               : QString();
}

/// Null unless the live process is stopped.
const Target* ReplayVerifier::presentOf(RankId rank) const {
    const RankProcess* live = m_core.ranks.live(rank);
    const RankArrival* present = m_core.pasts.present(rank);
    const auto index = std::size_t(rank.value());
    if (live == nullptr || !live->stopped()) {
        return nullptr;
    }
    if (present != nullptr) {
        return &present->target;
    }
    if (index < m_targets.all().size()) {
        return &m_targets.all()[index];
    }
    return nullptr;
}

std::optional<Verdict> ReplayVerifier::obviousVerdict(const RankProcess* past) const {
    const quint64 event = past != nullptr ? past->view().place.event.value() : 0;
    if (past != nullptr && past->view().build != 0) {
        return impossibleVerdict("is recomputed in a debug build", event);
    }
    if (m_core.ranks.restored()) {
        return impossibleVerdict("is restored from an image, so it has no live run to compare with", event);
    }
    if (m_core.ranks.alone()) {
        return impossibleVerdict("runs alone, so it has no live run to compare with (use `stopline verify`)",
                                 event);
    }
    if (past != nullptr && m_core.pasts.mustRerun()) {
        return impossibleVerdict("may have been changed by your assignment", event);
    }
    if (past != nullptr && past->link()->status().replay.untouched) {
        return Verdict{Verdict::State::Exact};
    }
    if (m_core.pasts.settings().domino) {
        return impossibleVerdict("lacks messages in its log (run without --data=domino)", event);
    }
    return std::nullopt;
}

ReplayVerifier::Segments ReplayVerifier::segmentsOf(const RankProcess& past) {
    const agent::ReplayStatus& status = past.link()->status().replay;
    return {std::min(status.origin, status.calls), status.calls};
}

ReplayVerifier::Coverage ReplayVerifier::coverage(const RankState& state, Segments segments) {
    Coverage found;
    for (quint64 segment = segments.first;; ++segment) {
        const auto verdict =
            std::find_if(state.kept.rbegin(), state.kept.rend(), [segment](const Verdict& one) {
                return one.firstSegment <= segment && (segment <= one.lastSegment || one.toPresent);
            });
        if (verdict == state.kept.rend()) {
            found.missing = segment;
            return found;
        }
        found.verdicts.push_back(*verdict);
        segment = verdict->lastSegment;
        if (verdict->toPresent || segment >= segments.last) {
            return found;
        }
    }
}

void ReplayVerifier::refresh(RankId rank) {
    RankProcess* past = m_core.pasts.process(rank);
    if (past == nullptr && !m_ranks->contains(rank)) {
        return;
    }
    RankState& state = (*m_ranks)[rank];
    const Target* present = presentOf(rank);
    if (const quint64 stop = present != nullptr ? present->stop : 0;
        std::exchange(state.presentStop, stop) != stop) {
        // The live rank has gone on. It gets its processors back, and its last segment is longer now.
        withdraw(rank);
        std::erase_if(state.kept, [](const Verdict& one) {
            return one.transient || (one.toPresent && (one.state == Verdict::State::Impossible ||
                                                       one.lastSegment <= one.firstSegment));
        });
        for (Verdict& one : state.kept) {
            one.lastSegment -= std::exchange(one.toPresent, false) ? 1 : 0;
        }
        m_idle.start(kVerifyAfterMs);
    }
    if (past == nullptr) {
        return;
    }
    Coverage found = coverage(state, segmentsOf(*past));
    if (found.missing) {
        found.verdicts.emplace_back();
    }
    Verdict verdict =
        past->stopped() ? obviousVerdict(past).value_or(mergedVerdict(found.verdicts)) : Verdict();
    const std::string difference = past->link()->status().replay.difference.toStdString();
    const bool isExplained = std::ranges::any_of(found.verdicts, [&difference](const Verdict& one) {
        return one.state == Verdict::State::Verified && one.reason == difference;
    });
    if (verdict.state <= Verdict::State::Pending && isExplained) {
        verdict.reason = difference; // which takes it off the rank's view
    } else if (verdict.state == Verdict::State::Verified && !difference.empty()) {
        verdict.state = Verdict::State::Impossible;
        verdict.reason = difference; // another replay than this one was equal
    }
    if (const auto shown = past->view().verdict; !shown || wire::encode(*shown) != wire::encode(verdict)) {
        past->setVerdict(std::make_shared<const Verdict>(std::move(verdict)));
    }
}

void ReplayVerifier::verify(RankId rank, bool wholeHistory, Handler done) {
    const RankProcess* past = wholeHistory ? nullptr : m_core.pasts.process(rank);
    const RankProcess* live = m_core.ranks.live(rank);
    if (live == nullptr && m_core.ranks.restored()) {
        const bool isSaved = m_search.savedRanks().canRestore(rank);
        done({impossibleVerdict(
            isSaved ? "is saved, but not restored; select it to verify it"
                    : "has no image in this session: it was not saved, or --rank has left it out",
            0)});
        return;
    }
    if (wholeHistory && m_core.ranks.restored()) {
        verifyBetweenImages(rank, *live, std::move(done));
        return;
    }
    if (const auto obvious = obviousVerdict(past); obvious || live == nullptr) {
        done({obvious.value_or(impossibleVerdict("has no process", 0))});
        return;
    }
    if (!wholeHistory && past == nullptr) {
        done({});
        return;
    }
    const std::set<quint64> truths = segmentsOfTruths(*live);
    const Segments segments{truths.empty() ? UINT64_MAX : *truths.begin(), UINT64_MAX};
    RankState& state = (*m_ranks)[rank];
    std::erase_if(state.kept, [](const Verdict& one) { return one.transient; });
    refresh(rank);
    if (past != nullptr) {
        // The sign of a difference that the past process itself has shown counts too.
        done = [this, rank, done](const std::vector<Verdict>& verdicts) {
            const RankProcess* now = m_core.pasts.process(rank);
            const bool doubted = now != nullptr && !now->view().difference.isEmpty() &&
                                 mergedVerdict(verdicts).state == Verdict::State::Verified;
            done(doubted ? std::vector{*now->view().verdict} : verdicts);
        };
    }
    state.used.reset(); // the user gets these verdicts anyway
    state.wishes.push_back({past != nullptr ? segmentsOf(*past) : segments, std::move(done)});
    advance();
}

void ReplayVerifier::verifyBetweenImages(RankId rank, const RankProcess& restored, Handler done) {
    const std::set<quint64> truths = segmentsOfTruths(restored);
    if (truths.size() < 2) {
        done({impossibleVerdict("is restored, and has no two images of the live run to compare", 0)});
        return;
    }
    RankState& state = (*m_ranks)[rank];
    std::erase_if(state.kept, [](const Verdict& one) { return one.transient; });
    state.wishes.push_back({{*truths.begin(), *truths.rbegin() - 1}, std::move(done)});
    advance();
}

Verdict ReplayVerifier::noteUse(RankId rank, quint64 first, quint64 last) {
    if (obviousVerdict(nullptr)) {
        return {};
    }
    RankState& state = (*m_ranks)[rank];
    refresh(rank);
    Coverage found = coverage(state, {first, last});
    if (found.missing) {
        found.verdicts.emplace_back();
        state.used = Segments{first, last};
        m_idle.start(kVerifyAfterMs);
    }
    return mergedVerdict(found.verdicts);
}

std::optional<quint64> ReplayVerifier::followUse(RankId rank, RankState& state) {
    const RankProcess* live = m_core.ranks.live(rank);
    if (!state.used || live == nullptr || !(live->stopped() || live->ended())) {
        state.used.reset();
        return std::nullopt;
    }
    const Coverage found = coverage(state, *state.used);
    const Verdict verdict = mergedVerdict(found.verdicts);
    if (verdict.state != Verdict::State::Differs && found.missing) {
        return found.missing;
    }
    state.used.reset();
    const QString text = tr("The last answer may not be exact: %1.")
                             .arg(rankSentence(rank, verdictText(verdict).toStdString()));
    if (verdict.state == Verdict::State::Differs && m_core.notices.firstTime(text)) {
        m_core.notices.say(Severity::Warning, text);
    }
    return std::nullopt;
}

void ReplayVerifier::cancel() {
    for (auto& [rank, state] : *m_ranks) {
        state.wishes.clear();
        if (state.open && state.open->awaited) {
            withdraw(rank);
        }
    }
    m_idle.start(kVerifyAfterMs);
}

void ReplayVerifier::advance() {
    std::vector<std::tuple<RankId, quint64, bool>> wanted; // the segment, and whether the user waits
    std::vector<std::function<void()>> fulfilled;
    for (auto& [rank, state] : *m_ranks) {
        refresh(rank);
        std::optional<quint64> missing;
        state.wishes.remove_if([&, &kept = state](const Wish& wish) {
            const Coverage found = coverage(kept, wish.segments);
            missing = missing ? missing : found.missing;
            if (!found.missing) {
                fulfilled.emplace_back([done = wish.done, found] { done(found.verdicts); });
            }
            return !found.missing;
        });
        const RankProcess* past = m_core.pasts.process(rank);
        const bool isShown =
            m_core.ranks.count() <= PastProcesses::kMostRanksWithGdb || rank == m_core.focus.shown();
        const bool isIdle = !m_idle.isActive() && m_core.rewind.state() == RewindControl::State::Idle;
        if (missing) {
            wanted.emplace_back(rank, *missing, true);
        } else if (const auto used = isShown && isIdle ? followUse(rank, state) : std::nullopt) {
            wanted.emplace_back(rank, *used, false);
        } else if (past != nullptr && past->stopped() && isShown && !obviousVerdict(past) && isIdle) {
            if (const auto segment = coverage(state, segmentsOf(*past)).missing) {
                wanted.emplace_back(rank, *segment, false);
            }
        }
    }
    std::ranges::stable_sort(wanted, {}, [this](const auto& one) {
        return std::tuple(!std::get<bool>(one), std::get<RankId>(one) != m_core.focus.shown());
    });
    for (std::size_t i = 0; i < wanted.size(); ++i) {
        const auto [rank, segment, awaited] = wanted[i];
        const std::optional<Question>& open = (*m_ranks)[rank].open;
        if (i >= verify::kMostRanksAtOnce) {
            withdraw(rank);
        } else if (!open || open->segment != segment || (awaited && !open->awaited)) {
            ask(rank, segment, awaited);
        }
    }
    std::ranges::for_each(fulfilled, [](const auto& call) { call(); });
}

void ReplayVerifier::ask(RankId rank, quint64 segment, bool awaited) {
    const Question question{segment, awaited};
    (*m_ranks)[rank].open = question;
    question.task->start(
        askSeeker(rank, {segment, awaited, {}, {}}), [this, rank](const Result<seek::Answer>& answer) {
            seek::Answer lost;
            lost.error = "lost its checkpoints when its job ended";
            const bool hasProcess = answer && answer.value().dropped != seek::Answer::Dropped::NoProcess;
            takeAnswer(rank, hasProcess ? answer.value() : lost);
        });
}

Task<seek::Answer> ReplayVerifier::askSeeker(RankId rank, verify::Request request) const {
    Mark present{UINT64_MAX};
    const Status described = co_await attempt(describePresent(rank, present, request.registers));
    request.noPresent = described.error().text.toStdString();
    const seek::Query query(request, present);
    if (m_core.ranks.live(rank) == nullptr) {
        co_await nextTurn(); // advance() must not get the answer while it asks
    }
    co_return co_await m_search.ask(rank, query);
}

Task<> ReplayVerifier::describePresent(RankId rank, Mark& mark, std::vector<std::uint64_t>& registers) const {
    const QPointer<RankProcess> live = m_core.ranks.live(rank);
    const Target* present = presentOf(rank);
    if (m_core.ranks.restored()) {
        co_return failure(tr("has no later image of the live run to compare with"));
    }
    if (present == nullptr || present->mark.job != m_core.job.serial()) {
        co_return failure(
            live == nullptr || live->ended()
                ? tr("has ended without a last checkpoint to compare with (it was killed, or needs more "
                     "--checkpoint-memory)")
                : tr("has no stop of its live process to compare with (pause it, or step)"));
    }
    if (std::ranges::any_of(present->mark.stops,
                            [](const seek::Stop& one) { return one.assignedStop != 0; })) {
        co_return failure(tr("got an assignment of yours in that interval, which a replay lacks"));
    }
    const Error unreadable = failure(tr("has a live process that gdb cannot read"));
    if (present->why == StopWhy::Paused && present->mark.kind == Mark::Kind::Code) {
        Future<std::optional<int>> wrapper;
        findBusyWrapper(*live, wrapper.handler());
        if (co_await wrapper) {
            co_return failure(tr("is paused in a long call through Stopline's library, which a replay does "
                                 "not repeat (step once)"));
        }
    }
    if (live.isNull()) {
        co_return unreadable;
    }
    const Result<Mark> found = co_await m_search.markOf(live);
    if (!found || live.isNull()) {
        co_return unreadable;
    }
    mark = found.value();
    Future<Result<QJsonValue>> reply;
    mi::callHelper(*live->gdb(), {std::max(live->lastStop().threadId, 1), 0}, "reverse.registers", {},
                   reply.handler());
    const Result<QJsonValue> state = co_await reply;
    if (!state) {
        co_return unreadable;
    }
    const QJsonArray words = state.value().toArray();
    for (const QJsonValue word : words) {
        registers.push_back(word.toString().toULongLong(nullptr, 16));
    }
    co_return Unit{};
}

void ReplayVerifier::takeAnswer(RankId rank, const seek::Answer& answer) {
    RankState& state = (*m_ranks)[rank];
    const Question question = *std::exchange(state.open, {});
    std::optional<Verdict> verdict = answer.result.as<Verdict>();
    if (answer.dropped == seek::Answer::Dropped::GaveWay) { // the agent needed its memory for a move
        m_idle.start(kVerifyAfterMs);
        return;
    }
    if (!verdict || verdict->firstSegment > question.segment ||
        (verdict->lastSegment < question.segment && !verdict->toPresent)) {
        const RankProcess* past = m_core.pasts.process(rank);
        verdict = impossibleVerdict(answer.error.empty() ? "got an answer that cannot be read" : answer.error,
                                    past != nullptr ? past->view().place.event.value() : 0);
        verdict->firstSegment = question.segment;
        verdict->transient = true;
    }
    // A refusal in the background is no answer for a user who has begun to wait meanwhile.
    if (!verdict->transient || question.awaited || state.wishes.empty()) {
        state.kept.push_back(*std::move(verdict));
    }
    advance();
}

void ReplayVerifier::withdraw(RankId rank) {
    RankProcess* live = m_core.ranks.live(rank);
    if (std::exchange((*m_ranks)[rank].open, {}) && live != nullptr) {
        live->seeker().ask(verify::CancelRequest(), [](const seek::Answer&) {});
    }
}

} // namespace stopline::replay
