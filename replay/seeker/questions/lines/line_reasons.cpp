#include "replay/seeker/mechanisms/scan/intervals.h"
#include "replay/seeker/mechanisms/scan/translated_replay.h"
#include "replay/seeker/mechanisms/search/trust/operators.h"
#include "replay/seeker/questions/lines/deciding_branches.h"
#include "replay/seeker/questions/lines/visited_line.h"
#include "replay/seeker/questions/python/python_reasons.h"

namespace stopline::seek {

namespace {

/// The ways of one statement that lead in one direction.
struct OutcomeWays {
    BranchOutcome outcome;
    std::vector<DecidingBranches::Way> ways;
};

/// Finds the last execution of some outcomes in one replay.
class LastOutcomes final : public scan::TapReader {
  public:
    LastOutcomes(const ProcessMemory& memory, StatementValues& statements)
        : m_memory(memory), m_statements(statements) {}

    void add(OutcomeWays& wanted) {
        for (const DecidingBranches::Way& way : wanted.ways) {
            m_ways.push_back({way, &wanted.outcome, m_memory.read(way.jump, processor::kLongestInstruction),
                              m_statements.operandsOf(way.jump)});
            std::vector<expression::Term> terms;
            std::ranges::transform(m_ways.back().operands, std::back_inserter(terms), &SourceValue::term);
            addTap(way.jump, std::move(terms));
        }
    }
    [[nodiscard]] bool isEmpty() const { return m_ways.empty(); }

    /// Gives the outcomes their moments and operands.
    void finish() {
        for (auto& [outcome, last] : m_last) {
            last.pass.words = last.words.data();
            const Spot spot = spotOf(last.pass);
            outcome->spot.moment = spot.moment;
            outcome->spot.event = spot.event;
            outcome->spot.pc = spot.pc;
            for (const SourceValue& operand : m_ways[last.pass.site].operands) {
                outcome->operands.push_back(
                    {operand.name, operand.shown(last.pass.value(outcome->operands.size()))});
            }
        }
        m_last.clear();
    }

  private:
    struct TappedWay {
        DecidingBranches::Way way;
        BranchOutcome* outcome;
        std::string code;
        std::vector<SourceValue> operands;
    };
    struct Last {
        scan::Pass pass;
        std::string words;
    };

    void onPass(const scan::Pass& pass) override {
        const TappedWay& one = m_ways[pass.site];
        if (one.outcome->spot.pc == 0 && translation::isTaken(one.code, pass.flags) == one.way.isTaken) {
            Last& last = m_last[one.outcome];
            last.pass = pass;
            last.words.assign(pass.words, one.operands.size() * sizeof(std::uint64_t));
        }
    }

    const ProcessMemory& m_memory;
    StatementValues& m_statements;
    std::vector<TappedWay> m_ways; ///< by site
    std::map<BranchOutcome*, Last> m_last;
};

std::vector<OutcomeWays> outcomesOf(const DecidingBranches& branches, const scan::CodeCounts& counts,
                                    StatementValues& statements) {
    std::map<std::tuple<std::string, int, bool>, OutcomeWays> merged;
    for (const DecidingBranches::Way& way : branches.ways()) {
        Spot place = statements.placeOf(way.jump);
        place.line = statements.firstLineOf(way.jump);
        place.pc = 0;
        OutcomeWays& one = merged[{place.file, place.line, !way.leadsToLine}];
        one.outcome = {way.leadsToLine, one.outcome.count + way.countIn(counts), place};
        one.ways.push_back(way);
    }
    std::vector<OutcomeWays> all;
    std::ranges::transform(merged, std::back_inserter(all), [](const auto& one) { return one.second; });
    return all;
}

/// The counts tell which intervals need a replay.
void findLastExecutions(const LineInquiry& asked, const RangeCounts& counts, StatementValues& statements,
                        std::vector<OutcomeWays>& outcomes) {
    const ProcessMemory memory(asked.checkpoint());
    for (auto interval = counts.intervals.rbegin(); interval != counts.intervals.rend(); ++interval) {
        LastOutcomes reader(memory, statements);
        const auto occurs = [&](const DecidingBranches::Way& way) {
            return way.countIn((*interval)->code) != 0;
        };
        for (OutcomeWays& one : outcomes) {
            if (one.outcome.spot.pc == 0 && std::ranges::any_of(one.ways, occurs)) {
                reader.add(one);
            }
        }
        if (!reader.isEmpty()) {
            const Window& window = (*interval)->window;
            scan::TranslatedReplay(asked.inquiry, asked.search.replays(), window, reader).runTo(window.to);
            reader.finish();
        }
    }
}

} // namespace

LineReasons findReasons(const LineInquiry& asked, const WhyRequest& request) {
    const VisitedLine line(asked.search, {{"0"}, request.file, request.line});
    if (line.columns.empty()) {
        if (request.file.ends_with(".py") && PythonSearch(asked.search).present()) {
            return findPythonReasons(asked.inquiry, asked.search, asked.window(request.range), request);
        }
        throw noSuchLine(request.file, request.line);
    }
    const RangeCounts counts = asked.count(request.range);
    LineReasons reasons{line.columns.front().line, 0, line.columns.front().optimised};
    for (const Address address : line.addresses()) {
        reasons.runs += counts.code.at(address);
    }
    StatementValues statements(asked.search.image());
    DecidingBranches branches(asked, counts.code, statements);
    for (const Address address : line.addresses()) {
        if (reasons.runs == 0 || counts.code.at(address) != 0) {
            branches.add(address);
        }
    }
    for (const Function* function : branches.uncalled()) {
        reasons.uncalled.push_back(function->name());
        doubtCodeOfOperator(asked.inquiry, asked.search.image(), function->begin);
    }
    std::vector<OutcomeWays> outcomes = outcomesOf(branches, counts.code, statements);
    findLastExecutions(asked, counts, statements, outcomes);
    std::ranges::transform(outcomes, std::back_inserter(reasons.outcomes), &OutcomeWays::outcome);
    const bool hasNoReason = outcomes.empty() && reasons.uncalled.empty();
    reasons.isUnreached = reasons.runs == 0 &&
                          (hasNoReason || std::ranges::any_of(reasons.outcomes, &BranchOutcome::leadsToLine));
    return reasons;
}

} // namespace stopline::seek
