#include "replay/session/analysis/memory_search.h"

#include "gdbmi/agent/host/process_census.h"
#include "gdbmi/agent/protocol/wire.h"
#include "replay/session/analysis/execution_evidence.h"
#include "replay/session/analysis/finding_monitor.h"
#include "replay/session/core/core.h"
#include "replay/session/record/record_system.h"
#include "replay/session/search/search_operation.h"

#include <QThread>

namespace stopline::replay {

namespace {

bool isGrowth(const memory::Problem& problem) {
    return problem.kind == memory::Problem::Kind::Growth;
}

} // namespace

MemorySearch::MemorySearch(Core& core, RecordSystem& record, SearchOperation& search,
                           ExecutionEvidence& evidence, FindingMonitor& findings)
    : m_ranks(core.ranks), m_recording(record.recording), m_follower(record.follower), m_search(search),
      m_evidence(evidence), m_findings(findings) {
    connect(&m_slice, &QTimer::timeout, this, &MemorySearch::findLoops);
    connect(&search, &SearchOperation::finished, this, [this] {
        if (m_searching) {
            publish();
        }
    });
    connect(&core.events, &SessionEvents::timelineReplaced, this, [this] {
        m_searching = false;
        m_slice.stop();
        m_results.clear();
    });
    // The findings stay true for a replay of the job, but only this job's seekers can find their accesses.
    connect(&core.job, &JobScope::renewed, &findings, &FindingMonitor::dropSightings);
}

const Finding* MemorySearch::offer() const {
    return m_results.empty() && !m_ranks.isExternal() ? unexplainedCrash(m_findings.findings()) : nullptr;
}

Status MemorySearch::start() {
    // A re-execution for a search would stop before the last calls, and so before a crash.
    if (const QString why = m_search.whyNot(); !why.isEmpty()) {
        return Error{ErrorCode::Unavailable, why};
    }
    return m_search.begin(Verb::Replay, [this] { searchAll(); });
}

void MemorySearch::searchAll() {
    m_searching = true;
    m_results.clear();
    m_asksReceivers = false;
    std::vector<RankId> all;
    for (std::int32_t i = 0; i < m_ranks.count(); ++i) {
        m_results.push_back({all.emplace_back(i)});
    }
    m_findings.setMemoryFindings({});
    askRanks(all);
}

/// Unset bytes in a message matter only if its receiver uses them.
void MemorySearch::askReceivers() {
    std::vector<RankId> receivers;
    if (!std::exchange(m_asksReceivers, true)) {
        for (const RankMemory& sender : m_results) {
            for (const memory::Carried& sent :
                 sender.summary ? sender.summary->sent : std::vector<memory::Carried>()) {
                for (CarriedMessage& message : receiptsOf(m_recording.timeline(), sender.rank, sent)) {
                    m_results.at(std::size_t(message.receiver.value()))
                        .received.push_back(std::move(message));
                }
            }
        }
        for (RankMemory& result : m_results) {
            std::ranges::stable_sort(result.received, {},
                                     [](const CarriedMessage& one) { return one.bytes.event; });
            const bool damagesHeap = std::ranges::any_of(result.problems, &memory::Problem::writes);
            if (result.summary && !result.received.empty() && !damagesHeap) {
                receivers.push_back(result.rank);
            }
        }
    }
    receivers.empty() ? m_slice.start(0) : askRanks(receivers);
}

void MemorySearch::askRanks(const std::vector<RankId>& ranks) {
    m_hosts.clear();
    m_answered = 0;
    m_asked = ranks.size();
    const auto viewOf = [this](RankId rank) {
        return m_ranks.live(rank) != nullptr ? m_ranks.live(rank)->view() : RankView();
    };
    for (auto rank = ranks.rbegin(); rank != ranks.rend(); ++rank) {
        m_hosts[viewOf(*rank).host].waiting.push_back(*rank);
    }
    showProgress();
    for (auto& [name, host] : m_hosts) {
        // A failed rank goes first, so that a cancelled search has the most likely cause.
        std::ranges::stable_sort(host.waiting, {},
                                 [&](RankId rank) { return stoppedByFailure(viewOf(rank)); });
        host.places = ranksAtOnce(host.waiting);
        askWaitingRanks(name);
    }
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
                largest, live->ended() ? 0 : agent::ProcessUse::of(pid_t(live->view().pid)).privateBytes);
        }
    }
    return std::max<std::size_t>(
        1, std::min(processors, std::size_t(double(budget) / kReplaySize / double(largest))));
}

void MemorySearch::askWaitingRanks(const QString& host) {
    for (Host& queue = m_hosts.at(host); queue.places > 0 && !queue.waiting.empty();) {
        const RankId rank = queue.waiting.back();
        queue.waiting.pop_back();
        --queue.places;
        const RankProcess* live = m_ranks.live(rank);
        memory::Request request;
        request.endsByItself = live == nullptr || live->ended() || stoppedByFailure(live->view()) ||
                               live->link()->status().insideCall;
        std::ranges::transform(m_results.at(std::size_t(rank.value())).received,
                               std::back_inserter(request.received), &CarriedMessage::bytes);
        seek::Query query{seek::Query::Kind::Memory};
        query.text = wire::encode(request);
        m_search.ask(rank, query, [this, rank, host](const seek::Answer& answer) {
            if (!m_searching) {
                return;
            }
            onAnswer(m_results.at(std::size_t(rank.value())), answer);
            if (!answer.partial) {
                ++m_hosts.at(host).places;
                const bool last = ++m_answered == m_asked;
                last ? m_follower.refresh(m_search.whileSearching([this] { askReceivers(); }))
                     : askWaitingRanks(host);
            }
            showProgress();
        });
    }
}

void MemorySearch::onAnswer(RankMemory& result, const seek::Answer& answer) const {
    const std::string unreadable = "sent an answer that cannot be read";
    if (answer.partial) {
        if (auto problem = wire::decode<memory::Problem>(answer.data)) {
            result.problems.push_back(*std::move(problem));
        } else {
            result.error = QString::fromStdString(unreadable);
        }
        return;
    }
    if (m_asksReceivers && result.summary) {
        std::vector<std::string>& gaps = result.summary->gaps;
        const auto second = wire::decode<memory::Summary>(answer.data);
        for (const std::string& gap :
             second ? second->gaps : std::vector{answer.error.empty() ? unreadable : answer.error}) {
            if (std::ranges::count(gaps, gap) == 0) {
                gaps.push_back(gap);
            }
        }
        return;
    }
    if (answer.error.empty() && result.error.isEmpty()) {
        result.summary = wire::decode<memory::Summary>(answer.data);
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
    m_search.setTitle((m_asksReceivers ? tr("Checking memory in messages, %1 of %2 ranks done%3")
                                       : tr("Checking memory, %1 of %2 ranks done%3"))
                          .arg(m_answered)
                          .arg(m_asked)
                          .arg(hasErrors ? tr(", errors found") : QString()));
}

/// Growth is told per iteration.
void MemorySearch::findLoops() {
    const Timeline& timeline = m_recording.timeline();
    const Deadline deadline = Deadline::slice();
    for (; m_loopRank < m_results.size(); ++m_loopRank) {
        RankMemory& result = m_results[m_loopRank];
        if (std::ranges::none_of(result.problems, isGrowth)) {
            continue;
        }
        if (!m_loops) {
            m_loops.emplace(timeline, result.rank);
        }
        if (deadline.passed() || !m_loops->advance(deadline)) {
            return;
        }
        if (const std::vector<Loop> loops = m_loops->loops(); !loops.empty()) {
            const auto eventOf = [&](std::uint32_t call) {
                return timeline.call({result.rank, CallIndex(call)}).begin.value();
            };
            result.loop = {eventOf(loops.front().firstCall), eventOf(loops.front().lastCall),
                           loops.front().iterations};
        }
        m_loops.reset();
    }
    conclude();
}

void MemorySearch::conclude() {
    const bool hasResults = std::ranges::any_of(
        m_results, [](const RankMemory& rank) { return rank.summary || !rank.problems.empty(); });
    publish();
    m_search.end(hasResults ? QString() : rankSentence(RankId(0), m_results.front().error.toStdString()));
}

void MemorySearch::publish() {
    m_searching = false;
    m_slice.stop();
    m_loops.reset();
    m_loopRank = 0;
    m_findings.setMemoryFindings(memoryFindings(m_evidence.collect(), m_results));
}

Status MemorySearch::goTo(const FindingSide& side) {
    if (const QString why = m_search.whyNot(); !why.isEmpty()) {
        return Error{ErrorCode::Unavailable, why};
    }
    seek::Query query{seek::Query::Kind::MemoryPlace};
    query.text = side.sighting;
    return m_search.begin(Verb::Go, [this, query, rank = side.ranks.first()] {
        m_search.ask(rank, query, [this, rank](const seek::Answer& answer) {
            if (answer.error.empty()) {
                m_search.moveTo({{rank, m_search.targetOf(answer.spot, StopWhy::Step)}});
            } else {
                m_search.end(rankSentence(rank, answer.error));
            }
        });
    });
}

} // namespace stopline::replay
