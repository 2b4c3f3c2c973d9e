#include "replay/session/explain/wrong_element.h"

#include "gdbmi/base/diagnostics/debug_log.h"
#include "replay/explanation/lost_values.h"
#include "replay/session/explain/omissions.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

using parting::Both;
using parting::Run;

constexpr std::size_t kFewestLost = 4; ///< a few scalars can look like an array
constexpr std::size_t kMostRanks = 8;  ///< each rank of the good run needs a replay of its own

/// Corresponding moments of the ranks of both runs: a collective of all ranks, or an entry of a function.
struct Meeting {
    Both<std::vector<experiment::Witness>> ranks;
    SourceLocation location;

    [[nodiscard]] std::uint64_t firstEvent(Run run) const { return ranks[run].front().sent.event; }
};

experiment::Witness atEvent(EventIndex event) {
    return {.sent = {event.value()}};
}

std::vector<experiment::Witness> beginsOf(const Timeline& timeline, const std::vector<CallRef>& calls) {
    std::vector<experiment::Witness> begins;
    std::ranges::transform(calls, std::back_inserter(begins),
                           [&timeline](CallRef call) { return atEvent(timeline.call(call).begin); });
    return begins;
}

/// By rank.
std::vector<CallRef> callsOf(const Collective& collective) {
    std::vector<CallRef> calls;
    for (const MaybeCall call : collective.arrived) {
        if (call && trace::functionClass(collective.function) == trace::CallClass::Collective) {
            calls.push_back(*call);
        }
    }
    std::ranges::sort(calls, {}, &CallRef::rank);
    return calls;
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
        add(callsOf(timeline.collectives()[i]));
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
    std::vector<Meeting> meetings;
    for (const auto& [site, own] : collectivesOf(inquest.session.recording)) {
        for (std::size_t i = 0; i < std::min(own.size(), good[site].size()); ++i) {
            meetings.push_back(
                {{beginsOf(inquest.timeline(), own[i]), beginsOf(goodRun.timeline(), good[site][i])},
                 inquest.session.recording.sourceOf(own[i].front())});
        }
    }
    std::ranges::sort(meetings, {}, [](const Meeting& one) { return one.firstEvent(Run::Bad); });
    meetings.erase(std::ranges::is_sorted_until(meetings, {},
                                                [](const Meeting& one) { return one.firstEvent(Run::Good); }),
                   meetings.end());
    return meetings;
}

std::optional<Meeting> meetingInPlaceOf(const Inquest& inquest, const ElementScope& scope) {
    const Timeline& timeline = inquest.timeline();
    const auto collective = scope.latest ? timeline.collectiveOf(*scope.latest) : std::nullopt;
    if (!collective || !scope.inGoodRun || inquest.goodRun.recording().timeline().rankCount() != 1) {
        return std::nullopt;
    }
    const std::vector<CallRef> calls = callsOf(timeline.collectives()[collective->value()]);
    return std::ssize(calls) == timeline.rankCount()
               ? std::optional(Meeting{{beginsOf(timeline, calls), {{*scope.inGoodRun}}},
                                       inquest.session.recording.sourceOf(calls.front())})
               : std::nullopt;
}

seek::Query memoryQuery(const experiment::Witness& at) {
    return experiment::Request{experiment::Request::Kind::Memory, {}, at}.query();
}

/// Looks for the values of one rank of one run in all ranks of the other run.
class ElementSearch {
  public:
    ElementSearch(Inquest& inquest, Run run, std::size_t rank, double tolerance, bool asksSiblings)
        : m_inquest(inquest), m_run(run), m_rank(rank), m_tolerance(tolerance), m_asksSiblings(asksSiblings) {
    }

    /// Tells whether values are lost there. The later steps look only at their addresses.
    Task<bool> beginAt(const Meeting& meeting) {
        m_last = {};
        m_last = co_await compare(meeting);
        m_elementAt = meeting;
        co_return m_last.element || m_last.lost.size() >= kFewestLost;
    }

    /// Goes back from the meeting `wrong` to the first difference, which has the shortest chain.
    Task<std::optional<WrongElement>> narrow(const std::vector<Meeting>& meetings, std::size_t wrong) {
        wrong = co_await bisect(meetings, wrong);
        m_firstWrong = meetings[wrong];
        if (wrong > 0) {
            m_lastRight = meetings[wrong - 1];
        }
        if (meetings[wrong].firstEvent(Run::Good) == 0) { // entries are counted between calls
            co_return co_await checkedElement();
        }
        Meeting before = meetings[wrong > 0 ? wrong - 1 : 0];
        for (const Run run : parting::kRuns) {
            if (wrong == 0) {
                std::ranges::fill(before.ranks[run], atEvent(EventIndex(1)));
            }
        }
        // The element that one round finds can come from a function with more calls.
        constexpr std::size_t kMostFunctions = 3;
        for (bool narrows = true; narrows && m_functions.size() < kMostFunctions;) {
            const Result<std::vector<Meeting>> entries =
                co_await attempt(entriesBetween(before, meetings[wrong]));
            narrows = entries && !entries.value().empty();
            if (narrows) {
                const std::vector<Meeting>& calls = entries.value();
                const std::size_t first = co_await bisect(calls, calls.size());
                if (first < calls.size()) {
                    m_firstWrong = calls[first];
                    m_lastRight = wrong > 0 ? std::optional(before) : std::nullopt;
                }
                if (first > 0 && (first < calls.size() || m_functions.size() == 1)) {
                    m_lastRight = calls[first - 1];
                }
            }
        }
        co_return co_await checkedElement();
    }

    [[nodiscard]] std::size_t lostCount() const { return m_last.lost.size(); }

  private:
    struct Comparison {
        std::set<seek::Address> lost;
        seek::Mark moment;
        std::optional<WrongElement> element = {};
        double difference = 0; ///< of the element that this comparison has found
        std::vector<WrongElement> lookalikes = {};
    };

    Task<seek::Answer> ask(Run run, std::size_t rank, const seek::Query& query) {
        return run == Run::Good ? m_inquest.askGoodRun(RankId(int(rank)), query)
                                : m_inquest.ask(RankId(int(rank)), query);
    }

    static explain::RankMemory memoryIn(const seek::Answer& answer) {
        return wire::decode<explain::RankMemory>(answer.data).value_or(explain::RankMemory());
    }

    /// Symmetric and constant regions mislead the neighbours. True counterparts were equal before the first
    /// difference, so the pair is chosen again with that memory.
    Task<std::optional<WrongElement>> checkedElement() {
        if (!m_lastRight) {
            co_return m_last.element;
        }
        const seek::Query ownQuery = memoryQuery(m_lastRight->ranks[m_run][m_rank]);
        const seek::Answer own = co_await ask(m_run, m_rank, ownQuery);
        m_earlier.own = memoryIn(own);
        for (const experiment::Witness& at : m_lastRight->ranks[otherThan(m_run)]) {
            const seek::Query query = memoryQuery(at);
            const seek::Answer answer = co_await ask(otherThan(m_run), m_earlier.others.size(), query);
            m_earlier.others.push_back(memoryIn(answer));
        }
        const Comparison first = co_await compare(m_firstWrong);
        if ((first.element && !first.element->isDoubtful && isLargeEnough(first)) || !m_last.element) {
            co_return co_await inSameArray(first);
        }
        const Comparison later = co_await compare(m_elementAt);
        if (!later.element) {
            co_return m_last.element;
        }
        co_return co_await inSameArray(later);
    }

    /// Empty if it is not known.
    Task<std::string> statementOf(Run run, const OriginChoice& choice) {
        const seek::Answer store = co_await ask(run, std::size_t(choice.rank.value()), choice.query);
        co_return store.links.empty() || store.links.front().spot.line == 0
            ? std::string()
            : store.links.front().spot.place();
    }

    /// An array and its copies have equal values, but other statements store them.
    Task<std::optional<WrongElement>> inSameArray(Comparison found) {
        std::vector<WrongElement> candidates = found.lookalikes;
        if (found.element) {
            candidates.insert(candidates.begin(), *found.element);
        }
        if (found.lookalikes.size() > (found.element ? 1 : 0)) {
            const std::string own = co_await statementOf(m_run, candidates.front().choices[m_run]);
            for (const WrongElement& one : candidates) {
                const std::string other =
                    co_await statementOf(otherThan(m_run), one.choices[otherThan(m_run)]);
                STOPLINE_LOG("the element was stored at ", own, ", and a candidate at ", other);
                if (other == own && !own.empty()) {
                    co_return std::optional(one);
                }
            }
        }
        co_return found.element;
    }

    Task<Comparison> compare(const Meeting& meeting) {
        const Run otherRun = otherThan(m_run);
        const seek::Query ownQuery = memoryQuery(meeting.ranks[m_run][m_rank]);
        const seek::Answer own = co_await ask(m_run, m_rank, ownQuery);
        std::vector<explain::RankMemory> others;
        std::vector<seek::Mark> moments;
        for (const experiment::Witness& at : meeting.ranks[otherRun]) {
            const seek::Query query = memoryQuery(at);
            const seek::Answer answer = co_await ask(otherRun, others.size(), query);
            others.push_back(memoryIn(answer));
            moments.push_back(answer.spot.moment);
        }
        std::vector<explain::RankMemory> siblings;
        for (std::size_t rank = 0; m_asksSiblings && rank < meeting.ranks[m_run].size(); ++rank) {
            if (rank != m_rank) {
                const seek::Query query = memoryQuery(meeting.ranks[m_run][rank]);
                const seek::Answer answer = co_await ask(m_run, rank, query);
                siblings.push_back(memoryIn(answer));
            }
        }
        std::function<explain::LostValues()> work =
            std::bind_front(explain::findLostValues, memoryIn(own), std::move(others), m_last.lost,
                            m_tolerance, std::move(siblings), m_earlier);
        const explain::LostValues lost = co_await Inquest::inBackground(std::move(work));
        STOPLINE_LOG(lost.addresses.size(), " values of rank ", m_rank, " are missing in the ",
                     m_run == Run::Good ? "bad" : "good", " run at ", own.spot.moment.text(),
                     lost.pair ? "" : ", without a counterpart");
        const auto choiceOf = [](std::size_t rank, const seek::Mark& moment, const seek::Cell& cell) {
            return OriginChoice{
                RankId(int(rank)), {{}, u"real"_s, cell}, {seek::Query::Kind::Operand, {}, moment, {}, cell}};
        };
        Comparison found{lost.addresses, own.spot.moment};
        const auto elementOf = [&](const explain::LostValues::Pair& pair, bool isDoubtful) {
            WrongElement element{.before = meeting.location, .isDoubtful = isDoubtful};
            element.choices[m_run] = choiceOf(m_rank, own.spot.moment, pair.own);
            element.choices[otherRun] = choiceOf(pair.rank, moments[pair.rank], pair.other);
            return element;
        };
        for (const explain::LostValues::Pair& one : lost.lookalikes) {
            found.lookalikes.push_back(elementOf(one, !lost.pair));
        }
        if (const auto& pair = lost.pair) {
            found.element = elementOf(*pair, pair->history == explain::History::Differs);
            found.difference = std::abs(found.element->choices.bad.scalar.text().toDouble() -
                                        found.element->choices.good.scalar.text().toDouble());
            STOPLINE_LOG("the chosen element differs by ", found.difference, "; history ",
                         int(pair->history));
        }
        co_return found;
    }

    [[nodiscard]] bool isLargeEnough(const Comparison& earlier) const {
        constexpr double kLeastShare = 1e-6; // rounding often differs with the layout from the start
        return earlier.difference >= m_last.difference * kLeastShare;
    }

    Task<std::size_t> bisect(const std::vector<Meeting>& meetings, std::size_t wrong) {
        for (std::size_t unknown = 0; unknown < wrong;) {
            const std::size_t middle = (unknown + wrong) / 2;
            const Comparison earlier = co_await compare(meetings[middle]);
            // Work space can depend on the layout. It is no excuse if all values were there at some time.
            m_hasAgreed = m_hasAgreed || earlier.lost.empty();
            if (earlier.element ? isLargeEnough(earlier)
                                : 4 * earlier.lost.size() > m_last.lost.size() ||
                                      (m_hasAgreed && earlier.lost.size() >= kFewestLost)) {
                wrong = middle;
                if (earlier.element) {
                    m_last.element = earlier.element;
                    m_elementAt = meetings[middle];
                }
            } else {
                unknown = middle + 1;
            }
        }
        co_return wrong;
    }

    [[nodiscard]] bool followsElement(const Meeting& entries) const {
        return m_last.element && std::ranges::any_of(parting::kRuns, [&](Run run) {
                   const OriginChoice& choice = m_last.element->choices[run];
                   return entries.ranks[run].at(std::size_t(choice.rank.value())).moment.calls >
                          choice.query.mark.calls;
               });
    }

    /// A solver on one rank may make no MPI call. The calls of a function that stores a wrong value then
    /// count its iterations.
    Task<std::vector<Meeting>> entriesBetween(const Meeting& from, const Meeting& to) {
        const seek::Cell middle{*std::next(m_last.lost.begin(), std::ssize(m_last.lost) / 2),
                                std::string(sizeof(double), '\0')};
        const seek::Query origin =
            m_last.element ? m_last.element->choices[m_run].query
                           : seek::Query{seek::Query::Kind::Operand, {}, m_last.moment, {}, middle};
        const seek::Answer store = co_await ask(m_run, m_rank, origin);
        const seek::Spot& spot = store.links.back().spot;
        if (!m_functions.insert(spot.function).second) {
            co_return std::vector<Meeting>();
        }
        std::vector<Meeting> meetings(experiment::kMostEntries,
                                      {{}, m_inquest.stepAt(RankId(0), spot, {}, {}).location});
        Both<std::size_t> counts;
        for (const Run run : parting::kRuns) {
            for (std::size_t rank = 0; rank < to.ranks[run].size(); ++rank) {
                std::vector<seek::Mark> entries;
                if (run != m_run || rank == m_rank || m_asksSiblings) {
                    const seek::Query query = experiment::Request{experiment::Request::Kind::Entries,
                                                                  {.event = to.ranks[run][rank].sent.event},
                                                                  from.ranks[run][rank],
                                                                  spot.pc}
                                                  .query();
                    const seek::Answer answer = co_await ask(run, rank, query);
                    entries = wire::decode<std::vector<seek::Mark>>(answer.data).value_or(entries);
                    counts[run] = std::max(counts[run], entries.size());
                    meetings.resize(std::min(meetings.size(), entries.size()));
                }
                entries.resize(meetings.size());
                for (std::size_t k = 0; k < meetings.size(); ++k) {
                    meetings[k].ranks[run].push_back({entries[k]});
                }
            }
        }
        // A function for single cells has fewer calls on each of more ranks.
        const Run coarse = to.ranks.bad.size() < to.ranks.good.size() ? Run::Bad : Run::Good;
        if (counts[coarse] >= experiment::kMostEntries ||
            4 * counts[otherThan(coarse)] <= 3 * counts[coarse]) {
            meetings.clear();
        }
        std::erase_if(meetings, [this](const Meeting& one) { return followsElement(one); });
        co_return meetings;
    }

    Inquest& m_inquest;
    Run m_run;
    std::size_t m_rank;
    double m_tolerance;
    bool m_asksSiblings;               ///< the other ranks of its own run
    std::set<std::string> m_functions; ///< whose entries have been bisected
    Comparison m_last;                 ///< its element is the earliest one so far
    bool m_hasAgreed = false;          ///< at some meeting, none of its addresses had a lost value
    Meeting m_elementAt;
    Meeting m_firstWrong;
    std::optional<Meeting> m_lastRight;
    explain::EarlierMemory m_earlier; ///< at m_lastRight, once the search is over
};

/// The meetings at which values can be lost, the likeliest first.
std::vector<std::size_t> startsAmong(std::size_t count, std::size_t last, const ElementScope& scope) {
    constexpr std::size_t kLongestStep = 16;
    std::vector<std::size_t> starts{last};
    if (!scope.latest && last > 0) { // the arrays may be freed at the end
        starts.push_back(last - 1);
    }
    // While a field is nearly uniform, its wrong values also occur in the right places.
    for (std::size_t step = 1; scope.mayBeLater && starts.back() + step < count && step <= kLongestStep;
         step *= 2) {
        starts.push_back(starts.back() + step);
    }
    return starts;
}

/// The good run's first rank may not have the wrong region. In a symmetric field, the good values are not
/// even lost, but the bad ones are new.
std::vector<std::pair<Run, std::size_t>> ranksToSearch(const Meeting& meeting, const ElementScope& scope) {
    std::vector<std::pair<Run, std::size_t>> ranks{{Run::Good, 0}};
    for (std::size_t rank = 0; scope.hasSymptom && rank < kMostRanks; ++rank) {
        if (rank < meeting.ranks.bad.size() && meeting.ranks.good.size() <= kMostRanks) {
            ranks.emplace_back(Run::Bad, rank);
        }
        if (rank > 0 && rank < meeting.ranks.good.size()) {
            ranks.emplace_back(Run::Good, rank);
        }
    }
    return ranks;
}

} // namespace

Task<std::optional<WrongElement>> findWrongElement(Inquest& inquest, ElementScope scope) {
    inquest.setActivity(u"comparing the memory of both runs"_s);
    const seek::Query start = memoryQuery(atEvent(EventIndex(1)));
    co_await inquest.askGoodRun(RankId(0), start); // this opens the good run
    std::vector<Meeting> meetings = meetingsOf(inquest);
    auto upToLatest = std::size_t(std::ranges::count_if(meetings, [&](const Meeting& one) {
        return !scope.latest || one.ranks.bad.at(std::size_t(scope.latest->rank.value())).sent.event <=
                                    inquest.timeline().call(*scope.latest).begin.value();
    }));
    if (const auto last = meetingInPlaceOf(inquest, scope)) {
        meetings.insert(meetings.begin() + std::ptrdiff_t(upToLatest++), *last);
    }
    if (upToLatest == 0) {
        co_return failure(
            u"the runs have no collective at the same line, so their memory was not compared"_s);
    }
    std::size_t unpaired = 0;
    const auto ranks = ranksToSearch(meetings.front(), scope);
    const std::vector<std::size_t> starts = startsAmong(meetings.size(), upToLatest - 1, scope);
    for (const std::size_t wrong : starts) {
        for (const auto& [run, rank] : ranks) {
            ElementSearch search(inquest, run, rank, scope.tolerance,
                                 run == Run::Bad ||
                                     (scope.hasSymptom && meetings[wrong].ranks.good.size() <= kMostRanks));
            const bool loses = co_await search.beginAt(meetings[wrong]);
            if (!loses) {
                continue;
            }
            const std::optional<WrongElement> element = co_await search.narrow(meetings, wrong);
            if (element) {
                co_return element;
            }
            unpaired += search.lostCount();
        }
        if (unpaired != 0) {
            inquest.note(
                u"%1 array values occur in only one of the runs, but their counterparts were not found"_s.arg(
                    unpaired));
            break;
        }
    }
    co_return std::optional<WrongElement>();
}

} // namespace stopline::replay
