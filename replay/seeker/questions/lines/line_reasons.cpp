#include "gdbmi/base/process/process_memory.h"
#include "replay/seeker/mechanisms/scan/intervals.h"
#include "replay/seeker/mechanisms/scan/translated_replay.h"
#include "replay/seeker/mechanisms/search/trust/operators.h"
#include "replay/seeker/questions/lines/deciding_branches.h"
#include "replay/seeker/questions/lines/line_count.h"
#include "replay/seeker/questions/lines/tested_memory.h"
#include "replay/seeker/questions/lines/visited_line.h"
#include "replay/seeker/questions/python/python_reasons.h"

#include <functional>

namespace stopline::seek {

namespace {

using WayKind = DecidingBranches::Way::Kind;

/// `code` starts with an indirect jump.
expression::Term targetOfJump(const std::string& code, Address address) {
    const auto jump = flow::Decoder().decode(code, address);
    if (!jump || jump->arguments.empty()) {
        return expression::Term::failure("no jump");
    }
    const flow::Argument& target = jump->arguments.front();
    return jump->access() != nullptr ? addressTermOf(target).load({}) : addressTermOf({.base = target.base});
}

/// The ways of one statement that lead in one direction.
struct OutcomeWays {
    BranchOutcome outcome;
    std::vector<DecidingBranches::Way> ways;
};

/// Finds the last execution of some outcomes in one replay.
class LastOutcomes final : public scan::TapReader {
  public:
    LastOutcomes(const process::ProcessMemory& memory, StatementValues& statements)
        : m_memory(memory), m_statements(statements) {}

    void add(OutcomeWays& wanted) {
        for (const DecidingBranches::Way& way : wanted.ways) {
            Spot place = wanted.outcome.spot;
            place.pc = way.jump;
            m_ways.push_back({way, &wanted.outcome, m_memory.read(way.jump, processor::kLongestInstruction),
                              m_statements.operandsOf(place)});
            std::vector<expression::Term> terms;
            std::ranges::transform(m_ways.back().operands, std::back_inserter(terms), &SourceValue::term);
            if (way.kind == WayKind::Table) {
                terms.push_back(targetOfJump(m_ways.back().code, way.jump));
            }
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

    [[nodiscard]] static bool takes(const TappedWay& one, const scan::Pass& pass) {
        if (one.way.kind == WayKind::Table) {
            return one.way.target == 0 || pass.value(one.operands.size()) == one.way.target;
        }
        return translation::isTaken(one.code, pass.flags) == (one.way.kind == WayKind::Taken);
    }

    void onPass(const scan::Pass& pass) override {
        const TappedWay& one = m_ways[pass.site];
        if (one.outcome->spot.pc == 0 && takes(one, pass)) {
            Last& last = m_last[one.outcome];
            last.pass = pass;
            last.words.assign(pass.words, one.operands.size() * sizeof(std::uint64_t));
        }
    }

    const process::ProcessMemory& m_memory;
    StatementValues& m_statements;
    std::vector<TappedWay> m_ways; ///< by site
    std::map<BranchOutcome*, Last> m_last;
};

std::vector<OutcomeWays> outcomesOf(DecidingBranches& branches, const scan::CodeCounts& counts) {
    std::map<std::tuple<std::string, int, bool>, OutcomeWays> merged;
    for (const DecidingBranches::Way& way : branches.ways()) {
        Spot place = branches.statementOf(way.jump);
        place.pc = 0;
        OutcomeWays& one = merged[{place.file, place.line, !way.leadsToLine}];
        one.outcome = {way.leadsToLine, one.outcome.count + way.countIn(counts), place};
        if (way.kind != WayKind::Exception) { // no tap can tell which call will not return
            one.ways.push_back(way);
        }
    }
    std::vector<OutcomeWays> all;
    std::ranges::transform(merged, std::back_inserter(all), [](const auto& one) { return one.second; });
    return all;
}

/// The counts tell which intervals need a replay.
void findLastExecutions(const LineInquiry& asked, const RangeCounts& counts, StatementValues& statements,
                        std::vector<OutcomeWays>& outcomes) {
    const process::ProcessMemory memory(asked.checkpoint());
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

/// The compiler drops the locations of variables that a loop does not change, and in a spin those are all.
void recoverOperands(const LineInquiry& asked, BranchOutcome& outcome) {
    const auto isLost = [](const NamedValue& one) { return one.value.kind == VisitValue::Kind::Missing; };
    if (std::ranges::any_of(outcome.operands, isLost)) {
        if (const std::vector<NamedValue> tested = memoryTestedAt(asked, outcome.spot.moment);
            !tested.empty()) {
            std::erase_if(outcome.operands, isLost);
            std::ranges::copy_if(
                tested, std::back_inserter(outcome.operands), [&outcome](const NamedValue& one) {
                    return std::ranges::count(outcome.operands, one.name, &NamedValue::name) == 0;
                });
        }
    }
}

void addNotesOnExceptions(Inquiry& inquiry, DecidingBranches& branches) {
    if (branches.hasHandler()) {
        inquiry.doubts.insert(
            "reaches this line only through an exception; ask about the line that throws it");
    }
    for (const DecidingBranches::Way& way : branches.ways()) {
        if (way.kind == WayKind::Exception) {
            inquiry.doubts.insert("has left line " + std::to_string(branches.statementOf(way.jump).line) +
                                  " without a return from its call, as by an exception");
        }
    }
}

void doubtMergedLine(Inquiry& inquiry, const LineTable& table, const ResolvedLine& line) {
    constexpr int kMostLines = 50;
    const int first = std::max(1, line.line - kMostLines);
    const int last = line.line + kMostLines;
    std::set<int> withCode;
    for (const LineTable::Rows& rows : table.allCode(line.file, first, last)) {
        withCode.insert(rows.front().line);
    }
    if (linesBesideLostBranches(line.file, first, last, withCode).contains(line.line)) {
        inquiry.doubts.insert(doubtOnMergedLines(line.file, {line.line}));
    }
}

/// The machine functions in which an inlined copy of a function has run.
std::set<const Function*> hostsOf(const Function& function, const LineTable& table,
                                  const scan::CodeCounts& counts) {
    debuginfo::ProcessImage& files = table.image().files();
    const auto head = files.lineAt(function.begin);
    if (!head || !isOptimisedAt(files, function.begin)) {
        return {};
    }
    std::set<int> lines;
    for (const Row& row : function.rows) {
        lines.insert(row.line);
    }
    std::set<const Function*> hosts;
    for (const int line : lines) {
        for (const LineTable::Code& code : table.firstCode(head->file, line, line)) {
            const auto place = counts.at(code.begin) != 0 ? files.lineAt(code.begin) : std::nullopt;
            if (place && !place->callers.empty() && place->function == head->function) {
                hosts.insert(code.function);
            }
        }
    }
    return hosts;
}

} // namespace

LineReasons findReasons(const LineInquiry& asked, const WhyRequest& request) {
    const LineResolver lines(asked.search.image(), {.file = request.file}, asked.inquiry.tick);
    const ResolvedLine line = lines.resolve(request.file, request.line, HeadVisits::Tests);
    if (line.copies.empty()) {
        if (request.file.ends_with(".py") && PythonSearch(asked.search).present()) {
            return findPythonReasons(asked.inquiry, asked.search, asked.window(request.range), request);
        }
        throw noSuchLine(request.file, request.line);
    }
    const std::set<Address> addresses = line.addresses();
    std::vector<Address> starts(addresses.begin(), addresses.end());
    const RangeCounts counts = asked.countFor(starts.front(), request.range);
    const auto hasRun = [&counts](Address start) { return counts.code.at(start) != 0; };
    const bool hasBegun = std::ranges::any_of(starts, hasRun);
    if (hasBegun) {
        std::erase_if(starts, std::not_fn(hasRun));
    }
    const LineCount runs = countLine(lines, line.rows, counts.code);
    LineReasons reasons{line.line, runs.count, runs.isBlurred};
    StatementValues statements(asked.search.image());
    DecidingBranches branches(asked, counts, statements);
    for (const FunctionCopy& copy : line.copies) {
        std::set<Address> stops;
        std::vector<Address> wanted;
        for (const auto& [address, stop] : copy.stops()) {
            stops.insert(address);
            if (!hasBegun || hasRun(address)) {
                wanted.push_back(address);
            }
        }
        if (!wanted.empty()) {
            Spot statement = statements.placeOf(wanted.front());
            statement.file = line.file;
            statement.line = line.line;
            branches.addStatement(statement, stops, wanted);
        }
    }
    branches.addOwnTests(starts);
    addNotesOnExceptions(asked.inquiry, branches);
    if (runs.count != 0 && lacksMarks(line.rows)) {
        doubtMergedLine(asked.inquiry, lines.table(), line);
    }
    for (const Function* function : branches.uncalled()) {
        if (const std::set<const Function*> hosts = hostsOf(*function, lines.table(), counts.code);
            !hosts.empty()) {
            const auto isIn = [&line](const Function* one) {
                return std::ranges::count(line.rows, one, &LineTable::Code::function) != 0;
            };
            if (isIn(function) && !std::ranges::all_of(hosts, isIn)) {
                asked.inquiry.doubts.insert("has run an inlined copy of " + function->name() +
                                            " in which line " + std::to_string(line.line) +
                                            " has no code of its own, so that line may have run there");
            }
            continue;
        }
        reasons.uncalled.push_back(function->name());
        doubtCodeOfOperator(asked.inquiry, asked.search.image(), function->begin);
    }
    std::vector<OutcomeWays> outcomes = outcomesOf(branches, counts.code);
    for (const OutcomeWays& one : outcomes) {
        if (runs.isBlurred && !one.ways.empty() && !branches.hasCondition(one.outcome.spot)) {
            asked.inquiry.doubts.insert("has no condition in line " + std::to_string(one.outcome.spot.line) +
                                        ", so that branch may be at another line, or inside an inlined call");
        }
    }
    findLastExecutions(asked, counts, statements, outcomes);
    for (OutcomeWays& one : outcomes) {
        if (branches.isInSpin(one.outcome.spot.pc)) {
            recoverOperands(asked, one.outcome);
        }
    }
    std::ranges::transform(outcomes, std::back_inserter(reasons.outcomes), &OutcomeWays::outcome);
    // A range that begins inside the line's call has only the end of that earlier execution.
    const bool leadsOnlyAway =
        !outcomes.empty() && std::ranges::none_of(reasons.outcomes, &BranchOutcome::leadsToLine);
    if (!hasBegun && !runs.isBlurred && leadsOnlyAway) {
        reasons.runs = 0;
    }
    const bool hasNoReason = outcomes.empty() && branches.uncalled().empty() && !branches.hasHandler();
    if (hasNoReason && branches.hasLaterTest()) {
        asked.inquiry.doubts.insert("has no branch for the test before this line, because the compiler has "
                                    "removed it or moved the line's code");
        return reasons;
    }
    reasons.isUnreached = reasons.runs == 0 &&
                          (hasNoReason || std::ranges::any_of(reasons.outcomes, &BranchOutcome::leadsToLine));
    return reasons;
}

} // namespace stopline::seek
