#include "replay/debugger/session/search/trust/trust_monitor.h"

#include "gdbmi/base/process/runtime_files.h"
#include "replay/debugger/job/countdown.h"
#include "replay/debugger/session/api/breakpoint_api.h"
#include "replay/debugger/session/control/rewind_operation.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/record/record_system.h"
#include "replay/debugger/session/search/trust/replay_verifier.h"
#include "replay/model/symbols/source_lines.h"
#include "replay/protocol/wire.h"
#include "tracelib/format/logs/thread_log.h"

namespace stopline::replay {

namespace {

/// The lock of the interpreter orders Python's threads, and the data log has that order.
bool runsOnlyPythonThreads(const RankProcess& live) {
    const auto isMpi4py = [](const mi::Library& one) { return one.path.contains(u"/mpi4py/"); };
    const auto isOpenMp = [](const mi::Library& one) {
        return process::isOpenMpFile(one.path.toStdString());
    };
    return std::ranges::any_of(live.libraries(), isMpi4py) &&
           std::ranges::none_of(live.libraries(), isOpenMp);
}

} // namespace

TrustMonitor::TrustMonitor(Core& core, const RecordSystem& record, const BreakpointApi& breakpoints,
                           RewindOperation& moves, ReplayVerifier& verifier)
    : m_core(core), m_record(record), m_breakpoints(breakpoints), m_verifier(verifier), m_ranks(core.job),
      m_reviewIsSlow(core.job) {
    connect(&core.events, &SessionEvents::rankChanged, this, &TrustMonitor::listenTo);
    connect(&core.events, &SessionEvents::breakpointsChanged, this, [this] {
        for (const auto& [rank, state] : *m_ranks) {
            warnOfOperators(rank);
        }
    });
    moves.setReview(std::bind_front(&TrustMonitor::reviewMove, this));
}

void TrustMonitor::warnOfOperators(RankId rank) {
    auto& operators = (*m_ranks)[rank].operators;
    if (operators.empty() || m_core.pasts.process(rank) == nullptr ||
        m_record.sources.linesOf(rank) == nullptr) {
        return;
    }
    for (const UserBreakpoint& breakpoint : m_breakpoints.list()) {
        if (!breakpoint.enabled || !breakpoint.appliesTo(rank)) {
            continue;
        }
        for (auto& [entry, function] : operators) {
            if (!function) {
                function.emplace(*m_record.sources.linesOf(rank), entry);
            }
            const QString text = tr("Breakpoint %1 cannot stop a rank in the past: it lies in the reduction "
                                    "operator %2, which a replay does not run.")
                                     .arg(breakpoint.id)
                                     .arg(function->name());
            if (function->has(breakpoint) && m_core.notices.firstTime(text)) {
                m_core.notices.say(Severity::Warning, text,
                                   tr("It works in the present, and with `--rewind rerun`."));
            }
        }
    }
}

void TrustMonitor::reviewMove(const std::function<void()>& done) {
    constexpr int kMostWaitMs = 5000;
    std::vector<RankId> doubted;
    for (const auto& [rank, state] : *m_ranks) {
        const RankProcess* past = m_core.pasts.process(rank);
        if (past != nullptr && !past->view().difference.isEmpty() &&
            state.past.doubt.sign == trust::Sign::OtherData && state.past.doubt.site != 0) {
            doubted.push_back(rank);
        }
    }
    if (doubted.empty() || *m_reviewIsSlow) {
        done();
        return;
    }
    const QPointer timer = new QTimer(this);
    timer->setSingleShot(true);
    connect(timer, &QTimer::timeout, this, [this, timer, done, job = m_core.job.serial()] {
        timer->deleteLater();
        if (job == m_core.job.serial()) {
            *m_reviewIsSlow = timer->interval() != 0;
            done();
        }
    });
    timer->start(kMostWaitMs);
    const Countdown verified([timer] {
        if (timer && timer->isActive()) {
            timer->start(0);
        }
    });
    for (const RankId rank : doubted) {
        verified.begin();
        m_verifier.verify(rank, false, [verified](const std::vector<Verdict>&) { verified(); });
    }
    verified();
}

void TrustMonitor::followGoodRun(const TrustLedger& other) {
    connect(&other, &TrustLedger::used, this, [this](Trust replays) {
        replays.inGoodRun = true;
        emit used(replays);
    });
}

void TrustMonitor::listenTo(RankId rank) {
    const RankProcess* live = m_core.ranks.live(rank);
    if (live == nullptr || live->link() == nullptr ||
        std::exchange((*m_ranks)[rank].link, live->link()) == live->link()) {
        return;
    }
    connect(live->link(), &agent::AgentLink::dataReceived, this,
            [this, rank, job = m_core.job.serial()](agent::DataHeader header, const QByteArray& bytes) {
                if (header.kind != agent::DataHeader::Kind::Trust || job != m_core.job.serial()) {
                    return;
                }
                if (const auto report = wire::decode<trust::Report>(bytes.toStdString())) {
                    take(rank, *report);
                }
            });
}

void TrustMonitor::take(RankId rank, const trust::Report& report) {
    RankState& state = (*m_ranks)[rank];
    if (report.source == trust::Report::Source::PastProcess && report.doubt.sign == trust::Sign::Operator) {
        state.operators.try_emplace(report.doubt.site - 1);
        warnOfOperators(rank);
    } else if (report.source == trust::Report::Source::PastProcess && report.hasThreads &&
               report.doubt.sign == trust::Sign::None) {
        state.hasThreads = true;
    } else if (report.source == trust::Report::Source::PastProcess) {
        state.past = report;
    } else if (report.source == trust::Report::Source::Search) {
        const bool isSettled = report.state() == trust::State::Different;
        const Verdict verdict =
            isSettled ? Verdict() : m_verifier.noteUse(rank, report.firstSegment, report.lastSegment);
        Trust found =
            report.state() == trust::State::Unchecked ? ofVerdict(rank, verdict) : describe(rank, report);
        found.state = verdict.state == Verdict::State::Differs ? trust::State::Different : found.state;
        if (report.hasThreads) { // a race can have ended otherwise in the verifier's replay
            found.state = std::max(found.state, trust::State::Unchecked);
        }
        found.report = report;
        emit used(found);
    } else if (report.state() != trust::State::Unchecked) {
        state.verified[report.firstSegment] = report;
    }
}

Trust TrustMonitor::describe(RankId rank, const trust::Report& report) const {
    Trust found{report.state(), rank, QString::fromStdString(report.doubt.reason), {}, report};
    if (const SourceLines* lines = report.doubt.site != 0 ? m_record.sources.linesOf(rank) : nullptr) {
        const SourceLine line = lines->ofReturnAddress(CodeAddress(report.doubt.site));
        found.location = {line.file, line.line, line.function, {}};
    }
    // The call of a script or of Fortran has its site in a library.
    const Timeline& timeline = m_record.recording.timeline();
    const EventIndex next(report.doubt.event + 1);
    if (!found.location.known() && report.doubt.site != 0 && report.doubt.sign == trust::Sign::OtherData &&
        rank.value() < timeline.rankCount() && next >= timeline.firstEvent(rank) &&
        next <= timeline.lastEvent(rank)) {
        const auto call = timeline.callAt(rank, next);
        found.location = call ? m_record.sources.sourceOf(*call) : SourceLocation();
    }
    return found;
}

Trust TrustMonitor::ofVerdict(RankId rank, const Verdict& verdict) const {
    if (verdict.state <= Verdict::State::Verified) {
        return {trust::State::Verified, rank};
    }
    Trust found{trust::State::Unchecked, rank, QString::fromStdString(verdict.reason)};
    if (const auto state = m_ranks->find(rank);
        state != m_ranks->end() && verdict.state != Verdict::State::Pending && verdict.comparedBytes != 0 &&
        state->second.verified.contains(verdict.firstSegment)) {
        found = describe(rank, state->second.verified.at(verdict.firstSegment));
    }
    if (verdict.state == Verdict::State::Differs) {
        found.reason = found.isDoubtful() ? found.reason : verdictText(verdict);
        found.state = trust::State::Different;
    }
    return found;
}

Trust TrustMonitor::ofExecution(RankId rank) const {
    const std::optional<ExecutionDoubt> doubt = m_record.departures.doubts().of(rank);
    if (!doubt) {
        return {.state = trust::State::Unchecked, .rank = rank};
    }
    const bool differs = doubt->kind == ExecutionDoubt::Kind::OtherData;
    return {.state = differs ? trust::State::Different : trust::State::Incomplete,
            .rank = rank,
            .reason = doubt->reason,
            .isShown = true};
}

bool TrustMonitor::mayHaveRaced(RankId rank) const {
    const RankProcess* past = m_core.pasts.process(rank);
    const auto state = m_ranks->find(rank);
    const bool isSerial = (m_record.recording.execution().spec.alsoNoted & trace::kSerialThreads) != 0;
    return past != nullptr && past->stopped() && state != m_ranks->end() && state->second.hasThreads &&
           !isSerial && !past->link()->status().replay.untouched && past->view().build == 0 &&
           !m_core.pasts.mustRerun() && !runsOnlyPythonThreads(*past) &&
           ofPast(rank).state == trust::State::Unchecked;
}

Trust TrustMonitor::ofPast(RankId rank) const {
    const RankProcess* past = m_core.ranks.current(rank);
    if (past == nullptr) {
        return {trust::State::Unchecked, rank};
    }
    const RankView& view = past->view();
    Trust found = ofVerdict(rank, view.verdict ? *view.verdict : Verdict());
    if (const auto state = m_ranks->find(rank);
        state != m_ranks->end() && !view.difference.isEmpty() && found.state != trust::State::Verified) {
        const trust::State ofInterval = found.state;
        found = describe(rank, state->second.past);
        found.state = std::max(found.state, ofInterval);
        found.isShown = true;
    }
    return found;
}

} // namespace stopline::replay
