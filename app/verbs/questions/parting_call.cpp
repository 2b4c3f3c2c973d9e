#include "app/verbs/questions/parting_call.h"

#include "replay/debugger/session/inspect/stack_tree.h"
#include "replay/model/timeline/timeline.h"

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

using CallLists = std::map<RankId, seek::CallList>;
/// For some ranks, an index in their lists.
using Meeting = std::map<RankId, std::size_t>;

const seek::SourceStack& stackOfCall(const seek::CallList& list, std::size_t index) {
    return list.stacks.at(list.stackNumbers.at(index));
}

bool agree(const CallLists& lists, const Meeting& calls) {
    const auto stackOf = [&lists](const auto& one) { return stackOfCall(lists.at(one.first), one.second); };
    return std::ranges::all_of(calls,
                               [&](const auto& one) { return stackOf(one) == stackOf(*calls.begin()); });
}

/// The collective calls that all of the ranks have entered, and then their last calls.
std::vector<Meeting> meetingsOf(const Timeline& timeline, const CallLists& lists) {
    std::map<CollectiveIndex, Meeting> collectives;
    Meeting last;
    for (const auto& [rank, list] : lists) {
        for (std::size_t i = 0; i < list.events.size(); ++i) {
            const auto call = timeline.callAt(rank, EventIndex(list.events[i]));
            if (const auto collective = call ? timeline.collectiveOf(*call) : std::nullopt) {
                collectives[*collective][rank] = i;
            }
            last[rank] = i;
        }
    }
    std::vector<Meeting> meetings;
    for (const auto& [index, calls] : collectives) {
        if (calls.size() == lists.size()) {
            meetings.push_back(calls);
        }
    }
    std::ranges::sort(meetings);
    meetings.push_back(last);
    return meetings;
}

/// The ranks by the outermost frame in which their stacks differ.
std::map<seek::SourceFrame, QVector<RankId>> differingFrames(const CallLists& lists, const Meeting& calls) {
    for (std::size_t level = 0;; ++level) {
        std::map<seek::SourceFrame, QVector<RankId>> frames;
        for (const auto& [rank, index] : calls) {
            if (const seek::SourceStack& stack = stackOfCall(lists.at(rank), index); level < stack.size()) {
                frames[stack[level]] << rank;
            }
        }
        if (frames.size() != 1) {
            return frames;
        }
    }
}

/// If all ranks have run the line, they have parted in one of its callees on this stack.
Task<> descendToSkippedLine(Context& c, const seek::SourceStack& stack, PartingCall& parting) {
    Question question(c);
    for (auto frame = std::ranges::find(stack, parting.line); frame != stack.end(); ++frame) {
        for (const auto& [rank, range] : parting.ranges) {
            question.add(rank, seek::WhyRequest{range, frame->file, frame->line});
        }
        const auto answers = co_await question.ask<seek::LineReasons>();
        const auto hasRun = [](const auto& one) { return one.second.runs != 0; };
        if (std::ranges::any_of(answers, hasRun) && !std::ranges::all_of(answers, hasRun)) {
            parting.line = *frame;
            break;
        }
    }
    co_return Unit{};
}

Task<CallLists> listCalls(Context& c, const RankRanges& ranges) {
    Question question(c);
    for (const auto& [rank, range] : ranges) {
        question.add(rank, seek::PythonStacksRequest{range});
    }
    const CallLists ofPython = co_await question.ask<seek::CallList>();
    if (std::ranges::none_of(ofPython, [](const auto& one) { return one.second.events.empty(); })) {
        co_return ofPython;
    }
    for (const auto& one : ranges) {
        const EventIndex last = c.session.recording().timeline().lastEvent(one.first);
        question.add(one.first, seek::CallsRequest{.call = last.value()}, ScanApi::End::MarkOfQuery);
    }
    co_return co_await question.ask<seek::CallList>();
}

} // namespace

Task<PartingCall> findPartingCall(Context& c, RankRanges ranges) {
    const CallLists lists = co_await listCalls(c, ranges);
    const std::vector<Meeting> meetings = meetingsOf(c.session.recording().timeline(), lists);
    // Correct programs also enter a collective from several lines, but then they meet again.
    std::size_t first = meetings.size();
    while (first > 0 && !agree(lists, meetings[first - 1])) {
        --first;
    }
    const auto frames = differingFrames(lists, first < meetings.size() ? meetings[first] : Meeting());
    if (frames.empty()) {
        co_return failure(
            u"the last MPI calls of these ranks do not come from different lines; name a line, or use `counts differ`"_s);
    }
    QStringList places;
    for (const auto& [frame, ranks] : frames) {
        places << u"%1 on %2"_s.arg(lineText({QString::fromStdString(frame.file), frame.line, {}, {}}),
                                    rankListText(ranks));
    }
    const QString subject = first + 1 < meetings.size() ? u"a collective call"_s : u"the last MPI call"_s;
    // The last call of such a rank is one that all have made, so it has yet to come to the call of the
    // others.
    const auto lags = [&](RankId rank) {
        return first > 0 && meetings[first].at(rank) == meetings[first - 1].at(rank);
    };
    const auto leading =
        std::ranges::find_if(frames, [&lags](const auto& one) { return !lags(one.second.first()); });
    const auto& [line, callers] = leading != frames.end() ? *leading : *frames.begin();
    PartingCall parting{line, u"%1 comes from %2"_s.arg(subject, places.join(u", but from ")), {}};
    for (const auto& [rank, index] : meetings[first]) {
        seek::ScanRange& range = parting.ranges[rank] = ranges.at(rank);
        const std::vector<std::uint64_t>& events = lists.at(rank).events;
        if (!lags(rank)) {
            range.to = {events[index] - 1, events[index]};
        }
        if (first > 0) {
            const std::uint64_t common = events[meetings[first - 1].at(rank)];
            range.from = {common - 1, common};
        }
    }
    const RankId caller = callers.first();
    const seek::SourceStack& stack = stackOfCall(lists.at(caller), meetings[first].at(caller));
    co_await descendToSkippedLine(c, stack, parting);
    co_return parting;
}

} // namespace stopline::app
