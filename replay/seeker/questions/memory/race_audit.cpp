#include "replay/seeker/questions/memory/race_audit.h"

#include "gdbmi/base/diagnostics/debug_log.h"
#include "gdbmi/base/process/process_memory.h"
#include "replay/protocol/verify_protocol.h"
#include "replay/protocol/wire.h"
#include "replay/seeker/mechanisms/probe/python_memory.h"
#include "replay/seeker/mechanisms/search/trust/live_stop.h"
#include "replay/seeker/mechanisms/search/trust/untraced_replay.h"
#include "replay/seeker/questions/memory/race_search.h"
#include "replay/seeker/questions/process_state/likely_causes.h"

#include <unistd.h>

namespace stopline::memory {

using namespace std::chrono_literals;

namespace {

/// A replay repeats a race between two tasks of one thread.
bool variesInReplays(const Race& race) {
    return race.accesses.size() == 2 && race.pattern < Race::Pattern::EqualStores &&
           race.accesses[0].thread != race.accesses[1].thread &&
           // Two stores count as different if the time has not sufficed to see their values.
           (!race.accesses[1].writes || race.pattern != Race::Pattern::Other ||
            std::ranges::none_of(race.accesses, &std::string::empty, &RacingAccess::sighting));
}

trust::Doubt doubtOfRace(const Problem& problem, const seek::ProgramImage& image) {
    const RacingAccess& write = problem.race.accesses.front();
    const auto site = std::ranges::find_if(
        write.stack, [&image](Address one) { return image.functionAt(one - 1) != nullptr; });
    const std::string variable = problem.element.empty() ? "" : " on `" + problem.element + "`";
    return {trust::Sign::Omission, "has a data race" + variable + ", which can end otherwise in a replay",
            write.event, site != write.stack.end() ? *site : 0};
}

} // namespace

seek::Answer RaceAudit::audited(const std::function<seek::Answer()>& answerQuery) {
    constexpr int kSearchPerAudit = 8;
    m_beforeQuery = m_progress;
    const auto begin = std::chrono::steady_clock::now();
    seek::Answer answer = answerQuery();
    m_progress.allowance += (std::chrono::steady_clock::now() - begin) / kSearchPerAudit;
    const trust::Report& report = m_inquiry.trust;
    if (!report.hasThreads || report.state() != trust::State::Unchecked || seek::searchedBuild != 0) {
        return answer;
    }
    try {
        m_search.replays().refresh();
        if (m_search.replays().roots().empty()) {
            return answer;
        }
        if (const std::string why = whyNoDetector(); !why.empty()) {
            if (answer.doubts.hasThreads()) {
                m_inquiry.trust.markUnsearched("has threads, and was not searched for data races, because " +
                                               why);
            }
        } else if (const auto race = m_search.image().hasLines() ? findRace() : std::nullopt) {
            m_inquiry.trust.raise(*race);
            if (report.source == trust::Report::Source::Verifier) {
                amendVerdict(answer, *race);
            }
        }
    } catch (const std::exception& error) {
        STOPLINE_LOG("in the search for races, the rank ", error.what());
    }
    return answer;
}

std::string RaceAudit::whyNoDetector() const {
    if (seek::runsPython(process::ProcessMemory(m_search.replays().roots().back().slot->pid.load()))) {
        return "it runs Python";
    }
    if (m_search.image().hasReadLines() && !m_search.image().hasLines()) {
        return "it has no source lines";
    }
    return translation::missingFeature().empty() ? ""
                                                 : "this processor lacks a feature that the search needs";
}

void RaceAudit::amendVerdict(seek::Answer& answer, const trust::Doubt& race) {
    std::optional<verify::Verdict> verdict = answer.result.as<verify::Verdict>();
    if (verdict && verdict->state == verify::Verdict::State::Verified) {
        const std::string line = seek::lineOfSite(m_search.image(), race.site);
        verdict->state = verify::Verdict::State::Impossible;
        verdict->reason = line.empty() ? race.reason : race.reason + " (" + line + ")";
        m_inquiry.trust.firstSegment = verdict->firstSegment;
        answer.result = wire::Box::of(*verdict);
    }
}

std::optional<trust::Doubt> RaceAudit::findRace() {
    const trust::Report& report = m_inquiry.trust;
    const std::vector<seek::Root> roots = m_search.replays().roots();
    // The verifier also forks the checkpoint at the end of its interval.
    const std::uint64_t lastSegment =
        report.source == trust::Report::Source::Verifier ? report.firstSegment : report.lastSegment;
    std::uint64_t unsearchedFrom = UINT64_MAX;
    for (std::size_t i = 0; i < roots.size() && roots[i].firstSegment <= lastSegment; ++i) {
        if (i + 1 < roots.size() && roots[i + 1].firstSegment <= report.firstSegment) {
            continue;
        }
        Searched& searched = m_progress.searched[roots[i].firstSegment];
        if (!searched.race && searched.lastEvent < report.lastEvent && m_progress.allowance > 0s) {
            searched.lastEvent = UINT64_MAX; // a search that throws is not repeated
            if (canRace(roots[i])) {
                searched.unsearchedFrom = roots[i].info.event;
                searched = searchFrom(roots[i]);
            }
        }
        if (searched.race) {
            return searched.race->event <= report.lastEvent ? searched.race : std::nullopt;
        }
        if (searched.lastEvent != UINT64_MAX && searched.lastEvent >= report.lastEvent) {
            break;
        }
        const std::uint64_t end = searched.lastEvent < report.lastEvent
                                      ? std::max(searched.lastEvent, roots[i].info.event)
                                      : searched.unsearchedFrom;
        if (i + 1 == roots.size() || end < roots[i + 1].info.event) {
            unsearchedFrom = std::min(unsearchedFrom, end);
        }
    }
    if (unsearchedFrom <= report.lastEvent) {
        m_inquiry.trust.markUnsearched("was not fully searched for data races after event " +
                                       std::to_string(unsearchedFrom) +
                                       " (`check-threads` searches the whole run)");
    }
    return std::nullopt;
}

bool RaceAudit::canRace(const seek::Root& root) const {
    const int pid = m_search.replays().roots().back().slot->pid.load();
    verify::AddressSpace space(pid);
    if (!verify::startsOwnThreads(verify::LoadedFiles(pid, space))) {
        return false;
    }
    const seek::UntracedReplay process(m_inquiry, root.info.event + 1);
    process.run(root, 50ms, [&process] { return process->replay.verify.tables.attached != 0; });
    return (process->header.alsoNoted.load() & trace::kSerialThreads) == 0;
}

RaceAudit::Searched RaceAudit::searchFrom(const seek::Root& root) {
    constexpr std::chrono::nanoseconds kTime = 500ms; // of the processors, for the seeker and for each replay
    constexpr int kLongerAfterRace = 4;
    constexpr std::uint64_t kOwnBytes = std::uint64_t{256} << 20;
    const auto begin = std::chrono::steady_clock::now();
    const std::chrono::nanoseconds before = processorTimeOf(::getpid());
    std::chrono::nanoseconds most = kTime;
    seek::Inquiry own = m_inquiry;
    own.order.fill = 0;
    own.checkEnd = {};
    CodeLayout layout(m_search.image(), m_search.replays().roots().back().slot->pid.load());
    Stretch stretch{own, layout, root, {kTime, 3 * root.info.bytes + kOwnBytes}, {}};
    own.tick = [&] {
        m_inquiry.tick();
        stretch.limit.time = processorTimeOf(::getpid()) - before < most ? most : 0ns;
    };
    Searched searched;
    const Publish keepFirst = [&](const Problem& problem) {
        if (problem.race.draft != 0) {
            most = std::min(processorTimeOf(::getpid()) - before + kTime, kLongerAfterRace * kTime);
        } else if (variesInReplays(problem.race)) {
            const trust::Doubt race = doubtOfRace(problem, m_search.image());
            if (!searched.race || race.event < searched.race->event) {
                searched.race = race;
            }
        }
    };
    Summary summary;
    const Ending ending = searchRaces(stretch, keepFirst, summary).ending;
    searched.lastEvent = ending.isCutOff() || ending.kind == Ending::Kind::Failed ? UINT64_MAX : ending.event;
    if (searched.lastEvent == UINT64_MAX) {
        searched.unsearchedFrom = std::max(ending.event, root.info.event);
    }
    m_progress.allowance -= std::chrono::steady_clock::now() - begin;
    STOPLINE_LOG("the search for races has covered events ", root.info.event, " to ", ending.event);
    return searched;
}

} // namespace stopline::memory
