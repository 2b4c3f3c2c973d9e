#include "replay/analyses/session/checks/memory_search.h"

#include "gdbmi/base/process/process_use.h"
#include "replay/analyses/session/checks/execution_evidence.h"
#include "replay/analyses/session/checks/finding_monitor.h"
#include "replay/debugger/job/launch/seeker_presence.h"
#include "replay/debugger/queries/rank_sentence.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/record/record_system.h"
#include "replay/debugger/session/search/operation/search_operation.h"
#include "replay/model/summaries/loop_finder.h"
#include "replay/protocol/wire.h"

#include <QThread>

namespace stopline::replay {

namespace {

bool isGrowth(const memory::Problem& problem) {
    return problem.kind == memory::Problem::Kind::Growth;
}

} // namespace

MemorySearch::MemorySearch(Core& core, RecordSystem& record, SearchOperation& search,
                           ExecutionEvidence& evidence, FindingMonitor& findings)
    : m_ranks(core.ranks), m_recording(record.recording), m_search(search), m_evidence(evidence),
      m_findings(findings), m_debugBuilds(core, search, evidence, findings) {
    connect(&search, &SearchOperation::finished, this, [this] {
        if (m_searching) {
            publish();
        }
    });
    connect(&core.events, &SessionEvents::timelineReplaced, this, [this] {
        if (std::exchange(m_searching, false)) {
            m_search.abort(tr("the recording has changed; search again"));
        }
        m_results.clear();
        m_searchedMemory = false;
    });
    // The findings stay true for a replay of the job, but only this job's seekers can find their accesses.
    connect(&core.job, &JobScope::renewed, &findings, &FindingMonitor::dropSightings);
}

const Finding* MemorySearch::offer() const {
    if (m_searchedMemory || m_ranks.isExternal() || !whyNoSeeker().isEmpty()) {
        return nullptr;
    }
    return unexplainedCrash(m_findings.findings());
}

Status MemorySearch::start(memory::Subject subject) {
    // A re-execution for a search would stop before the last calls, and so before a crash.
    if (const QString why = m_search.whyNot(); !why.isEmpty()) {
        return Error{ErrorCode::Unavailable, why};
    }
    return m_search.begin(Verb::Replay, searchAll(subject));
}

Task<Destinations> MemorySearch::searchAll(memory::Subject subject) {
    m_subject = subject;
    m_searching = true;
    m_results.clear();
    m_asksReceivers = false;
    std::vector<RankId> all;
    for (std::int32_t i = 0; i < m_ranks.count(); ++i) {
        m_results.push_back({all.emplace_back(i)});
        m_results.back().subject = subject;
    }
    m_findings.setMemoryFindings(subject, {});
    if (subject == memory::Subject::Memory) {
        m_searchedMemory = true;
        m_debugBuilds.beginCheck();
    }
    co_await askRanks(all);
    const std::vector<RankId> receivers = findReceivers();
    if (!receivers.empty()) {
        m_asksReceivers = true;
        co_await askRanks(receivers);
    }
    co_await findLoops();
    publish();
    if (std::ranges::none_of(m_results,
                             [](const RankMemory& rank) { return rank.summary || !rank.problems.empty(); })) {
        co_return failure(rankSentence(RankId(0), m_results.front().error.toStdString()));
    }
    co_return Destinations();
}

/// Unset bytes in a message matter only if its receiver uses them.
std::vector<RankId> MemorySearch::findReceivers() {
    std::vector<RankId> receivers;
    for (const RankMemory& sender : m_results) {
        for (const memory::Carried& sent :
             sender.summary ? sender.summary->sent : std::vector<memory::Carried>()) {
            for (CarriedMessage& message : receiptsOf(m_recording.timeline(), sender.rank, sent)) {
                m_results.at(std::size_t(message.receiver.value())).received.push_back(std::move(message));
            }
        }
    }
    for (RankMemory& result : m_results) {
        std::ranges::stable_sort(result.received, {},
                                 [](const CarriedMessage& one) { return one.bytes.event; });
        const bool damagesHeap = std::ranges::any_of(result.problems, &memory::Problem::damagesHeap);
        if (result.summary && !result.received.empty() && !damagesHeap) {
            receivers.push_back(result.rank);
        }
    }
    return receivers;
}

Task<> MemorySearch::askRanks(const std::vector<RankId>& ranks) {
    std::map<QString, std::vector<RankId>> hosts;
    m_answered = 0;
    m_asked = ranks.size();
    const auto viewOf = [this](RankId rank) {
        return m_ranks.live(rank) != nullptr ? m_ranks.live(rank)->view() : RankView();
    };
    for (auto rank = ranks.rbegin(); rank != ranks.rend(); ++rank) {
        hosts[viewOf(*rank).host].push_back(*rank);
    }
    showProgress();
    std::vector<Task<>> searches;
    for (const auto& host : hosts) {
        const auto queue = std::make_shared<std::vector<RankId>>(host.second);
        // A failed rank goes first, so that a cancelled search has the most likely cause.
        std::ranges::stable_sort(*queue, {}, [&](RankId rank) { return stoppedByFailure(viewOf(rank)); });
        for (std::size_t left = ranksAtOnce(*queue); left > 0; --left) {
            searches.push_back(askInTurn(queue));
        }
    }
    co_await runAll(searches);
    co_return co_await m_search.refreshTrace();
}

/// `ranks` are those of one host. A remote host is taken to have a processor for each of them.
std::size_t MemorySearch::ranksAtOnce(const std::vector<RankId>& ranks) const {
    constexpr double kReplaySize = 1.3;
    std::uint64_t budget = 0;
    std::uint64_t largest = 1;
    std::size_t processors = ranks.size();
    for (const RankId rank : ranks) {
        const RankProcess* live = m_ranks.live(rank);
        if (live == nullptr) {
            continue;
        }
        const agent::RewindState& state = live->link()->rewindState();
        budget += state.memoryBudget;
        for (const trace::CheckpointInfo& checkpoint : state.checkpoints) {
            largest = std::max(largest, checkpoint.bytes);
        }
        if (live->view().host.isEmpty()) {
            processors = std::size_t(QThread::idealThreadCount());
            largest = std::max(
                largest, live->ended() ? 0 : process::ProcessUse::of(pid_t(live->view().pid)).privateBytes);
        }
    }
    return std::max<std::size_t>(
        1, std::min(processors, std::size_t(double(budget) / kReplaySize / double(largest))));
}

Task<> MemorySearch::askInTurn(std::shared_ptr<std::vector<RankId>> queue) {
    while (!queue->empty()) {
        const RankId rank = queue->back();
        queue->pop_back();
        const RankProcess* live = m_ranks.live(rank);
        memory::Request request;
        request.subject = m_subject;
        request.endsByItself = live == nullptr || live->ended() || stoppedByFailure(live->view()) ||
                               live->link()->status().insideCall;
        std::ranges::transform(m_results.at(std::size_t(rank.value())).received,
                               std::back_inserter(request.received), &CarriedMessage::bytes);
        const seek::Query query = request;
        const SeekClient::Handler take = [this, rank](const seek::Answer& answer) {
            onAnswer(m_results.at(std::size_t(rank.value())), answer);
            showProgress();
        };
        const seek::Answer last = co_await m_search.ask(rank, query, take);
        take(last);
        if (m_subject == memory::Subject::Memory && !m_asksReceivers) {
            co_await m_debugBuilds.check(rank);
        }
        ++m_answered;
        showProgress();
    }
    co_return Unit{};
}

void MemorySearch::onAnswer(RankMemory& result, const seek::Answer& answer) const {
    const std::string unreadable = "sent an answer that cannot be read";
    if (answer.partial) {
        if (auto problem = answer.result.as<memory::Problem>()) {
            const std::uint32_t draft = problem->race.draft;
            std::erase_if(result.problems, [draft](const memory::Problem& one) {
                return draft != 0 && one.race.draft != 0 && one.race.draft != draft;
            });
            if (draft == 0 || !problem->race.accesses.empty()) {
                result.problems.push_back(*std::move(problem));
            }
        } else {
            result.error = QString::fromStdString(unreadable);
        }
        return;
    }
    if (m_asksReceivers && result.summary) {
        std::vector<std::string>& gaps = result.summary->gaps;
        const auto second = answer.result.as<memory::Summary>();
        for (const std::string& gap :
             second ? second->gaps : std::vector{answer.error.empty() ? unreadable : answer.error}) {
            if (std::ranges::count(gaps, gap) == 0) {
                gaps.push_back(gap);
            }
        }
        return;
    }
    if (answer.error.empty() && result.error.isEmpty()) {
        result.summary = answer.result.as<memory::Summary>();
    }
    if (!result.summary) {
        result.error = QString::fromStdString(answer.error.empty() ? unreadable : answer.error);
        return;
    }
    // A re-execution may not have come to the end of the recording yet.
    const auto lone = std::ranges::find(m_ranks.loneRanks(), result.rank, &LoneRank::rank);
    const RankProcess* live = m_ranks.live(result.rank);
    const bool restored = m_ranks.restored() && lone != m_ranks.loneRanks().end() && live != nullptr;
    const EventIndex reached =
        restored ? live->link()->status().event : m_recording.get().executed(result.rank);
    if (restored ? reached < lone->last : m_recording.get().replaying(result.rank)) {
        result.summary->complete = false;
        result.summary->gaps.push_back("has repeated the recording only up to event " +
                                       std::to_string(reached.value()) + " (continue, and search again)");
    }
}

void MemorySearch::showProgress() {
    const bool hasErrors = std::ranges::any_of(
        m_results, [](const RankMemory& rank) { return !std::ranges::all_of(rank.problems, isGrowth); });
    QString title;
    if (m_subject == memory::Subject::Threads) {
        title = tr("Checking threads, %1 of %2 ranks done%3");
    } else if (m_asksReceivers) {
        title = tr("Checking memory in messages, %1 of %2 ranks done%3");
    } else {
        title = tr("Checking memory, %1 of %2 ranks done%3");
    }
    m_search.setTitle(title.arg(m_answered).arg(m_asked).arg(hasErrors ? tr(", errors found") : QString()));
}

/// Growth is told per iteration.
Task<> MemorySearch::findLoops() {
    const Timeline& timeline = m_recording.timeline();
    for (RankMemory& result : m_results) {
        if (std::ranges::none_of(result.problems, isGrowth)) {
            continue;
        }
        LoopFinder finder(timeline, result.rank);
        for (bool complete = false; !complete; complete = finder.advance(Deadline::slice())) {
            co_await nextTurn();
        }
        if (const std::vector<Loop> loops = finder.loops(); !loops.empty()) {
            const auto eventOf = [&](std::uint32_t call) {
                return timeline.call({result.rank, CallIndex(call)}).begin.value();
            };
            result.loop = {eventOf(loops.front().firstCall), eventOf(loops.front().lastCall),
                           loops.front().iterations};
        }
    }
    co_return Unit{};
}

void MemorySearch::publish() {
    m_searching = false;
    m_findings.setMemoryFindings(m_subject, memoryFindings(m_evidence.collect(), m_results));
}

Status MemorySearch::goTo(const FindingSide& side) {
    if (const QString why = m_search.whyNot(); !why.isEmpty()) {
        return Error{ErrorCode::Unavailable, why};
    }
    if (side.inDebugBuild) {
        return m_debugBuilds.goTo(side);
    }
    const seek::Query query = memory::PlaceRequest{side.sighting};
    return m_search.begin(Verb::Go, findAccess(side.ranks.first(), query));
}

Task<Destinations> MemorySearch::findAccess(RankId rank, seek::Query query) const {
    const seek::Answer answer = co_await m_search.require(rank, query);
    co_return Destinations{{rank, m_search.targetOf(answer.resultOf<memory::PlaceRequest>(), StopWhy::Step)}};
}

} // namespace stopline::replay
