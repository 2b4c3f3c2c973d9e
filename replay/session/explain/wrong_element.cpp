#include "replay/session/explain/wrong_element.h"

#include "gdbmi/base/diagnostics/debug_log.h"
#include "replay/explanation/lost_values.h"
#include "replay/session/explain/omissions.h"

#include <QThreadPool>

#include <future>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

/// Corresponding moments of both runs: a collective of all ranks, or an entry of a function.
struct Meeting {
    std::vector<experiment::Witness> ranks;
    experiment::Witness good;
    SourceLocation location;
};

experiment::Witness atEvent(EventIndex event) {
    return {.sent = {event.value()}};
}

/// By function and line.
using CollectivesBySite = std::map<std::pair<trace::FunctionId, int>, std::vector<std::vector<CallRef>>>;

CollectivesBySite collectivesOf(const RecordingApi& recording) {
    constexpr std::size_t kMostCollectives = 20'000;
    const Timeline& timeline = recording.timeline();
    CollectivesBySite found;
    const auto add = [&](const std::vector<CallRef>& calls) {
        if (std::ssize(calls) == timeline.rankCount()) {
            found[{detailsOf(timeline, calls.front()).function, recording.sourceOf(calls.front()).line}]
                .push_back(calls);
        }
    };
    for (std::size_t i = 0; i < std::min(timeline.collectives().size(), kMostCollectives); ++i) {
        const Collective collective = timeline.collectives()[i];
        std::vector<CallRef> calls;
        for (const MaybeCall call : collective.arrived) {
            if (call && trace::functionClass(collective.function) == trace::CallClass::Collective) {
                calls.push_back(*call);
            }
        }
        std::ranges::sort(calls, {}, &CallRef::rank);
        add(calls);
    }
    std::vector<CallRef> last;
    for (int rank = 0; rank < timeline.rankCount(); ++rank) {
        const auto call = timeline.callAt(RankId(rank), timeline.lastEvent(RankId(rank)));
        if (call && detailsOf(timeline, *call).function == trace::FunctionId::Finalize) {
            last.push_back(*call);
        }
    }
    add(last);
    return found;
}

/// They end where the runs begin to make other collectives, as after another number of iterations.
std::vector<Meeting> meetingsOf(const Inquest& inquest) {
    const RecordingApi& goodRun = inquest.goodRun.recording();
    CollectivesBySite good = collectivesOf(goodRun);
    const auto beginOf = [&inquest](CallRef call) { return inquest.timeline().call(call).begin; };
    std::vector<Meeting> meetings;
    for (const auto& [site, own] : collectivesOf(inquest.session.recording)) {
        for (std::size_t i = 0; i < std::min(own.size(), good[site].size()); ++i) {
            Meeting meeting{{},
                            atEvent(goodRun.timeline().call(good[site][i].front()).begin),
                            inquest.session.recording.sourceOf(own[i].front())};
            std::ranges::transform(own[i], std::back_inserter(meeting.ranks),
                                   [&](CallRef call) { return atEvent(beginOf(call)); });
            meetings.push_back(meeting);
        }
    }
    std::ranges::sort(meetings, {}, [](const Meeting& one) { return one.ranks.front().sent.event; });
    meetings.erase(
        std::ranges::is_sorted_until(meetings, {}, [](const Meeting& one) { return one.good.sent.event; }),
        meetings.end());
    return meetings;
}

struct MemoryComparison {
    std::set<seek::Address> lost;
    seek::Mark goodMoment;
    std::optional<WrongElement> element = {};
};

seek::Query memoryQuery(const experiment::Witness& at) {
    return experiment::Request{experiment::Request::Kind::Memory, {}, at}.query();
}

explain::RankMemory memoryIn(const seek::Answer& answer) {
    return wire::decode<explain::RankMemory>(answer.data).value_or(explain::RankMemory());
}

Task<MemoryComparison> compareMemory(Inquest& inquest, const Meeting& meeting,
                                     const std::set<seek::Address>& among, double tolerance) {
    const RankId first(0);
    const seek::Query inGood = memoryQuery(meeting.good);
    const seek::Answer good = co_await inquest.askGoodRun(first, inGood);
    std::vector<explain::RankMemory> bad;
    std::vector<seek::Mark> moments;
    for (const experiment::Witness& at : meeting.ranks) {
        const seek::Query query = memoryQuery(at);
        const RankId rank(int(bad.size()));
        const seek::Answer answer = co_await inquest.ask(rank, query);
        bad.push_back(memoryIn(answer));
        moments.push_back(answer.spot.moment);
    }
    const auto work = std::make_shared<std::packaged_task<explain::LostValues()>>(
        std::bind_front(explain::findLostValues, memoryIn(good), std::move(bad), among, tolerance));
    std::future<explain::LostValues> result = work->get_future();
    QThreadPool::globalInstance()->start([work] { (*work)(); });
    const Inquest::Condition isReady = [&result] {
        return result.wait_for(std::chrono::seconds(0)) == std::future_status::ready;
    };
    co_await Inquest::until(isReady);
    const explain::LostValues lost = result.get();
    STOPLINE_LOG(lost.addresses.size(), " values of the good run are missing at ", good.spot.moment.text());
    const auto choiceOf = [](RankId rank, const seek::Mark& moment, const seek::Cell& cell) {
        return OriginChoice{rank, {{}, u"real"_s, cell}, {seek::Query::Kind::Operand, {}, moment, {}, cell}};
    };
    MemoryComparison found{lost.addresses, good.spot.moment};
    if (const auto& pair = lost.pair) {
        found.element = {choiceOf(RankId(int(pair->rank)), moments[pair->rank], pair->bad),
                         choiceOf(first, good.spot.moment, pair->good), meeting.location};
    }
    co_return found;
}

/// Only cells that are wrong in the end count, and their first difference has the shortest chain. Returns its
/// meeting.
Task<std::size_t> bisect(Inquest& inquest, const std::vector<Meeting>& meetings, std::size_t wrong,
                         MemoryComparison& last, double tolerance) {
    for (std::size_t unknown = 0; unknown < wrong && !last.lost.empty();) {
        const std::size_t middle = (unknown + wrong) / 2;
        const MemoryComparison earlier =
            co_await compareMemory(inquest, meetings[middle], last.lost, tolerance);
        if (earlier.element || 4 * earlier.lost.size() > last.lost.size()) {
            wrong = middle;
            last.element = earlier.element ? earlier.element : last.element;
        } else {
            unknown = middle + 1;
        }
    }
    co_return wrong;
}

/// A solver on one rank may make no MPI call. The calls of a function that stores a wrong value then count
/// its iterations.
Task<std::vector<Meeting>> entriesBetween(Inquest& inquest, const Meeting& from, const Meeting& to,
                                          const MemoryComparison& wrong) {
    const RankId first(0);
    const seek::Query origin = wrong.element
                                   ? wrong.element->good.query
                                   : seek::Query{seek::Query::Kind::Operand,
                                                 {},
                                                 wrong.goodMoment,
                                                 {},
                                                 {*std::next(wrong.lost.begin(), std::ssize(wrong.lost) / 2),
                                                  std::string(sizeof(double), '\0')}};
    const seek::Answer store = co_await inquest.askGoodRun(first, origin);
    const seek::Spot& spot = store.links.back().spot;
    const auto queryFor = [&spot](const experiment::Witness& begin, const experiment::Witness& end) {
        return experiment::Request{
            experiment::Request::Kind::Entries, {.event = end.sent.event}, begin, spot.pc}
            .query();
    };
    const seek::Query inGood = queryFor(from.good, to.good);
    const seek::Answer good = co_await inquest.askGoodRun(first, inGood);
    std::vector<Meeting> meetings;
    for (const seek::Mark& entry :
         wire::decode<std::vector<seek::Mark>>(good.data).value_or(std::vector<seek::Mark>())) {
        meetings.push_back({{}, {entry}, inquest.stepAt(first, spot, {}, {}).location});
    }
    const std::size_t count = meetings.size();
    for (std::size_t i = 0; i < to.ranks.size(); ++i) {
        const seek::Query query = queryFor(from.ranks[i], to.ranks[i]);
        const auto entries = co_await inquest.get<std::vector<seek::Mark>>(RankId(int(i)), query);
        // A function for single cells has fewer calls on each of more ranks.
        meetings.resize(count < experiment::kMostEntries && 4 * entries.size() > 3 * count
                            ? std::min(meetings.size(), entries.size())
                            : 0);
        for (std::size_t k = 0; k < meetings.size(); ++k) {
            meetings[k].ranks.push_back({entries[k]});
        }
    }
    co_return meetings;
}

} // namespace

Task<std::optional<WrongElement>> findWrongElement(Inquest& inquest, std::optional<CallRef> latest,
                                                   double tolerance) {
    inquest.setActivity(u"comparing the memory of both runs"_s);
    const seek::Query start = memoryQuery(atEvent(EventIndex(1)));
    co_await inquest.askGoodRun(RankId(0), start); // this opens the good run
    const std::vector<Meeting> meetings = meetingsOf(inquest);
    const auto upToLatest = std::size_t(std::ranges::count_if(meetings, [&](const Meeting& one) {
        return !latest || one.ranks.at(std::size_t(latest->rank.value())).sent.event <=
                              inquest.timeline().call(*latest).begin.value();
    }));
    if (upToLatest == 0) {
        co_return failure(
            u"the runs have no collective at the same line, so their memory was not compared"_s);
    }
    const std::set<seek::Address> anywhere;
    std::size_t wrong = upToLatest - 1;
    MemoryComparison last = co_await compareMemory(inquest, meetings[wrong], anywhere, tolerance);
    if (last.lost.empty() && !latest && wrong > 0) { // the arrays may be freed at the end
        last = co_await compareMemory(inquest, meetings[--wrong], anywhere, tolerance);
    }
    // While a field is nearly uniform, its wrong values also occur in the right places.
    constexpr std::size_t kLongestStep = 16;
    for (std::size_t step = 1;
         latest && last.lost.empty() && wrong + step < meetings.size() && step <= kLongestStep; step *= 2) {
        wrong += step;
        last = co_await compareMemory(inquest, meetings[wrong], anywhere, tolerance);
    }
    wrong = co_await bisect(inquest, meetings, wrong, last, tolerance);
    if (!last.lost.empty()) {
        const experiment::Witness init = atEvent(EventIndex(1));
        const Meeting before =
            wrong > 0 ? meetings[wrong - 1] : Meeting{{meetings[0].ranks.size(), init}, init, {}};
        const Result<std::vector<Meeting>> entries =
            co_await attempt(entriesBetween(inquest, before, meetings[wrong], last));
        if (entries) {
            co_await bisect(inquest, entries.value(), entries.value().size(), last, tolerance);
        }
    }
    if (!last.element && !last.lost.empty()) {
        inquest.note(
            u"%1 array values of the good run occur in no rank of this one, but their counterparts were not found"_s
                .arg(last.lost.size()));
    }
    co_return last.element;
}

} // namespace stopline::replay
