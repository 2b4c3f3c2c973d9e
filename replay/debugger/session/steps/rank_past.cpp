#include "replay/debugger/session/steps/rank_past.h"

#include "gdbmi/source/kept_sources.h"
#include "replay/debugger/queries/rank_sentence.h"
#include "replay/debugger/session/api/past_values_api.h"
#include "replay/debugger/session/api/saved_rank_api.h"
#include "replay/debugger/session/api/scan_api.h"
#include "replay/debugger/session/steps/patient_query.h"
#include "replay/protocol/question_protocol.h"
#include "replay/protocol/wire.h"

#include <QDateTime>

#include <algorithm>

namespace stopline::replay {

using namespace Qt::StringLiterals;

std::optional<StepNumber> integerOf(const seek::VisitValue& value) {
    using Kind = seek::VisitValue::Kind;
    return value.kind == Kind::Signed || value.kind == Kind::Unsigned ? std::optional(StepNumber(value.bits))
                                                                      : std::nullopt;
}

std::optional<PastReach> RankPast::reach() const {
    const std::uint32_t count = timeline().callCount(m_rank);
    const std::optional<Place> logged = m_session.checkpoints().logEnd(m_rank);
    const std::vector<std::uint32_t> starts = callsAfterCheckpoints();
    if (!m_session.searches().hasSeeker(m_rank) || !logged || starts.empty() || count == 0) {
        return std::nullopt;
    }
    const SavedRankApi* api = m_session.savedRanks();
    const std::optional<LoneRank> saved = api != nullptr ? api->savedEvents(m_rank) : std::nullopt;
    const EventIndex last = std::min(timeline().lastEvent(m_rank), saved ? saved->last : kNoThreshold);
    const bool isOver =
        CallReader(timeline(), m_rank).details(count - 1).function == trace::FunctionId::Finalize;
    const Gap finalGap = isOver ? count - 1 : count;
    const Gap loggedGap = gapAfter(std::min(last, logged->event).value());
    PastReach reach{.firstCall = starts.front(),
                    .endCall = std::min(finalGap, loggedGap),
                    .startsLate = starts.front() > 1 || timeline().firstEvent(m_rank).value() > 1,
                    .isOver = isOver};
    // The log lacks a call that has not returned, but a replay comes to its entry.
    const bool endsInCall = timeline().isBegin(m_rank, std::min(last, EventIndex(logged->event.value() + 1)));
    reach.lastGap = std::min(finalGap, loggedGap);
    if (timeline().isBegin(m_rank, std::min(last, logged->event))) {
        reach.lastGap = std::min(finalGap, loggedGap - 1);
    }
    reach.endsOpen = !endsInCall && !(isOver && reach.lastGap == finalGap);
    if (saved) {
        reach.firstCall = std::max(reach.firstCall, callsBefore(timeline(), m_rank, saved->first));
    }
    return reach.firstCall < reach.endCall ? std::optional(reach) : std::nullopt;
}

std::vector<std::uint32_t> RankPast::callsAfterCheckpoints() const {
    std::vector<std::uint32_t> calls;
    for (const EventIndex event : m_session.checkpoints().checkpointEvents(m_rank)) {
        calls.push_back(gapAfter(event.value()));
    }
    std::ranges::sort(calls);
    return calls;
}

bool RankPast::isShort(std::uint32_t firstCall, std::uint32_t endCall) const {
    constexpr std::uint32_t kMostCalls = 200'000;
    constexpr TimeNs kLongest = 10'000'000'000;
    if (endCall > firstCall + kMostCalls) {
        return false;
    }
    TimeNs computing = 0; // a replay does not wait in the calls
    for (std::uint32_t call = std::max(firstCall, 2U); call < endCall && computing <= kLongest; ++call) {
        const TimeNs begin = timeline().call({m_rank, CallIndex{call}}).beginTime;
        computing += begin - std::min(begin, timeline().call({m_rank, CallIndex{call - 1}}).endTime);
    }
    return computing <= kLongest;
}

bool RankPast::runsPython() const {
    const auto isFromPython = [this](std::uint32_t call) {
        return call < timeline().callCount(m_rank) &&
               m_session.recording().sourceOf({m_rank, CallIndex{call}}).file.endsWith(u".py");
    };
    return isFromPython(0) || isFromPython(1);
}

Gap RankPast::gapAfter(std::uint64_t event) const {
    return callsBefore(timeline(), m_rank, EventIndex(event + 1));
}

seek::ScanBorder RankPast::entryOf(std::uint32_t call) const {
    if (call >= timeline().callCount(m_rank)) {
        return {};
    }
    const std::uint64_t begin = beginEvent(timeline(), {m_rank, CallIndex{call}}).value();
    return {.after = begin - 1, .before = begin};
}

seek::ScanRange RankPast::rangeOf(GapSet::Range gaps) const {
    return {.from = entryOf(std::max(gaps.first, 1U) - 1), .to = entryOf(gaps.end - 1), .exited = true};
}

template <typename Data>
Task<Data> RankPast::ask(seek::Query query) const {
    if (!m_session.searches().hasSeeker(m_rank)) {
        co_return failure(rankSentence(m_rank, "has no process to replay"));
    }
    const seek::Answer answer = co_await askAfterOthers(m_session.searches(), m_rank, query);
    std::optional<Data> data = answer.error.empty() ? answer.result.as<Data>() : std::nullopt;
    if (!data) {
        const bool gaveWay = answer.dropped == seek::Answer::Dropped::GaveWay;
        co_return Error{gaveWay ? ErrorCode::Cancelled : ErrorCode::Unavailable,
                        rankSentence(m_rank, answer.error)};
    }
    co_return std::move(*data);
}

Task<seek::CallSamples> RankPast::sample(std::vector<std::uint32_t> calls,
                                         std::vector<seek::WatchedLoop> loops) const {
    if (runsPython()) {
        co_return co_await samplePython(calls);
    }
    seek::SampleRequest request{.loops = std::move(loops)};
    for (const std::uint32_t call : calls) {
        request.calls.push_back(entryOf(call).before);
    }
    const seek::Query query = request;
    co_return co_await ask<seek::CallSamples>(query);
}

/// A replay reads the stack of each call on its way, so only calls that are near each other share one.
Task<seek::CallSamples> RankPast::samplePython(std::vector<std::uint32_t> calls) const {
    constexpr std::uint32_t kLongestGroup = 2000;
    constexpr std::uint32_t kLeadIn = 4; // one line of mpi4py can make several calls
    const std::vector<std::uint32_t> checkpoints = callsAfterCheckpoints();
    seek::CallSamples samples;
    for (auto first = calls.begin(); first != calls.end();) {
        const auto later = std::ranges::upper_bound(checkpoints, *first);
        const std::uint32_t limit =
            std::min(*first + kLongestGroup, later != checkpoints.end() ? *later : UINT32_MAX);
        const auto end = std::lower_bound(first, calls.end(), limit);
        const std::uint32_t earliest = later != checkpoints.begin() ? *std::prev(later) : 0;
        const Gap from = std::max(*first - std::min(*first, kLeadIn), earliest + 1);
        seek::ScanRange range = rangeOf({.first = std::min(from, *first), .end = *std::prev(end) + 1});
        const seek::Query query = seek::PythonStacksRequest{.range = range};
        const seek::CallList list = co_await ask<seek::CallList>(query);
        for (; first != end; ++first) {
            const auto next = std::ranges::upper_bound(list.events, entryOf(*first).before);
            const auto index = std::size_t(next - list.events.begin());
            samples.stacks.push_back(index == 0 ? seek::SourceStack()
                                                : list.stacks.at(list.stackNumbers.at(index - 1)));
        }
    }
    co_return samples;
}

Task<seek::LineVisits> RankPast::visit(LineQuestion question, std::vector<seek::ScanRange> ranges) const {
    seek::PassRequest request{.visits = {.expressions = {},
                                         .file = question.file.toStdString(),
                                         .line = question.line,
                                         .range = {.keptSources = source::keptSources()},
                                         .mostVisits = question.mostVisits,
                                         .entersLoop = !question.isLoopHead},
                              .ranges = std::move(ranges),
                              .beginsPass = question.beginsPass};
    for (const QString& expression :
         question.expressions.isEmpty() ? QStringList(u"0.0"_s) : question.expressions) {
        request.visits.expressions.push_back(expression.toStdString());
    }
    const seek::Query query(request, question.end);
    co_return co_await ask<seek::LineVisits>(query);
}

Task<seek::Mark> RankPast::momentInBuild(SourceLocation head, LoopBorder border, int build) const {
    const LineQuestion question{.file = head.file,
                                .line = border.line,
                                .isLoopHead = border.line == head.line,
                                .mostVisits = border.ordinal + 1,
                                .end = {.build = build}};
    const std::vector<seek::ScanRange> ranges(1, rangeOf({.first = border.gap, .end = border.gap + 1}));
    const seek::LineVisits found = co_await visit(question, ranges);
    const std::vector<seek::Visit>& visits = found.ranges.at(0).visits;
    if (visits.size() <= border.ordinal) {
        co_return failure(rankSentence(m_rank, "does not reach that time step in the debug build"));
    }
    co_return visits[border.ordinal].moment;
}

Task<std::int64_t> RankPast::buildTime() const {
    if (runsPython()) {
        co_return QDateTime::currentSecsSinceEpoch();
    }
    const seek::Query query = seek::FilesRequest();
    const seek::ProgramFiles files = co_await ask<seek::ProgramFiles>(query);
    if (files.sources.empty()) {
        co_return failure(rankSentence(m_rank, "has no source lines; compile with -g"));
    }
    co_return files.builtAt;
}

Task<seek::Mark> RankPast::shownMark() const {
    return m_session.pastValues().scans().markAt(m_rank, ScanApi::End::ShownPlace);
}

Task<std::optional<seek::Mark>> RankPast::presentMark() const {
    ScanApi& scans = m_session.pastValues().scans();
    if (scans.wholePast(m_rank, {}).exited) {
        co_return std::optional<seek::Mark>();
    }
    const seek::Mark mark = co_await scans.markAt(m_rank, ScanApi::End::Present);
    co_return std::optional(mark);
}

} // namespace stopline::replay
