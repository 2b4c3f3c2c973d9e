#include "replay/seeker/questions/time_steps/line_passes.h"

#include "gdbmi/base/diagnostics/debug_log.h"
#include "replay/seeker/mechanisms/expression/derived_counters.h"
#include "replay/seeker/mechanisms/expression/syntax.h"
#include "replay/seeker/mechanisms/scan/intervals.h"
#include "replay/seeker/questions/lines/python_visits.h"
#include "replay/seeker/questions/lines/visit_replay.h"

#include <algorithm>

namespace stopline::seek {

namespace {

using WindowScan = std::function<void(const Window&, const VisitReplay::Visitor&)>;

/// If the time loop lies in a parallel region, only the visits of the main thread count.
RangeVisits visitsIn(const std::vector<Window>& intervals, std::uint64_t most, const WindowScan& scan) {
    std::map<Address, RangeVisits> byThread;
    bool hasEnough = false;
    const VisitReplay::Visitor collect = [&](ThreadVisit found) {
        std::vector<Visit>& visits = byThread[found.thread].visits;
        visits.push_back(std::move(found.visit));
        hasEnough = hasEnough || visits.size() >= most;
        return !hasEnough;
    };
    for (auto interval = intervals.begin(); interval != intervals.end() && !hasEnough; ++interval) {
        scan(*interval, collect);
    }
    return byThread.empty() ? RangeVisits() : std::move(byThread.begin()->second);
}

/// A replay reports no visit at its destination. So if a range ends at the line, this adds that visit.
void addVisitAt(const Mark& end, const WindowScan& scan, RangeVisits& found) {
    const Window rest{.from = Position::on(end), .to = end.then({.kind = Trigger::Kind::End})};
    scan(rest, [&found](ThreadVisit visit) {
        found.visits.push_back(std::move(visit.visit));
        return false;
    });
}

/// A compiler can give the first instructions of a pass another line. So a line's only stop moves to the
/// start of its basic block. In optimised code, that block must begin its machine loop.
void moveToStartOfLoop(const HistorySearch& search, const VisitRequest& request, VisitedLine& line) {
    const bool isOptimised = line.columns.front().optimised;
    const bool hasOwnCode = line.columns.front().line == request.line;
    if ((!isOptimised && hasOwnCode) || !request.entersLoop || line.addresses().size() != 1) {
        return;
    }
    const Address stop = line.addresses().front();
    const LineResolver lines(search.image(), {.file = request.file}, [] {});
    const ResolvedLine resolved = lines.resolve(request.file, request.line, HeadVisits::Entries);
    const auto copy = std::ranges::find_if(
        resolved.copies, [stop](const FunctionCopy& one) { return one.stops().contains(stop); });
    if (copy == resolved.copies.end()) {
        return;
    }
    const expression::FlowGraph& graph = copy->graph();
    const expression::FlowGraph::Loop* loop = graph.loopAround(graph.instructionAt(stop));
    const Address start = graph.blockOf(graph.instructionAt(stop));
    if (loop == nullptr || start == stop || (isOptimised && start != loop->header)) {
        return;
    }
    STOPLINE_LOG("a pass begins ", stop - start, " bytes before its first line");
    for (std::size_t i = 0; i < line.columns.size(); ++i) {
        expression::Scope scope = line.columns[i].scopes.at(stop);
        scope.point.address = start;
        scope.point.view = 0;
        scope.given.clear();
        expression::Term term;
        try {
            term = expression::compile(line.texts[i], expression::withDerivedCounters(scope));
        } catch (const expression::Unsupported& reason) {
            term = expression::Term::missing(reason.what());
        }
        line.columns[i].evaluators = {{start, term}};
    }
}

} // namespace

LineVisits findPasses(Inquiry& inquiry, const HistorySearch& search, const PassRequest& request,
                      const Mark& stop) {
    const VisitRequest& asked = request.visits;
    LineVisits found;
    const auto scanAll = [&](const WindowScan& scanWindow, const std::function<bool(const Mark&)>& isAtLine) {
        for (const ScanRange& range : request.ranges) {
            const Window whole = scan::windowOf(inquiry, search, range, stop);
            found.ranges.push_back(
                visitsIn(scan::intervalsOf(inquiry, search.replays(), whole), asked.mostVisits, scanWindow));
            if (found.ranges.back().visits.size() < asked.mostVisits &&
                whole.to.endsWith(Trigger::Kind::Code) && isAtLine(whole.to)) {
                addVisitAt(whole.to, scanWindow, found.ranges.back());
            }
        }
    };
    if (asked.file.ends_with(".py")) {
        const PythonSearch python(search);
        PythonVisits visits(python, asked);
        found.line = asked.line;
        const auto isAtLine = [&](const Mark& moment) {
            const auto placeOf = [](Probe& probe) {
                Spot place;
                PythonSearch::addPlace(probe, place);
                return place;
            };
            const Spot place = python.isLine(moment.hops.back().trigger.address)
                                   ? search.replays().look(moment, placeOf)
                                   : Spot();
            return place.line == asked.line && pathEndsWith(place.file, asked.file);
        };
        scanAll([&](const Window& window,
                    const VisitReplay::Visitor& visitor) { visits.run(search.replays(), window, visitor); },
                isAtLine);
        return found;
    }
    VisitedLine line(search, asked);
    if (line.columns.empty()) {
        found.ranges.resize(request.ranges.size());
        return found;
    }
    for (LineCode& column : line.columns) {
        column.whyGdb.clear();
    }
    if (request.beginsPass) {
        moveToStartOfLoop(search, asked, line);
    }
    found.line = line.columns.front().line;
    found.function = line.columns.front().function;
    scanAll(
        [&](const Window& window, const VisitReplay::Visitor& visitor) {
            VisitReplay(inquiry, search.replays(), line, asked, nullptr, nullptr)
                .run(window, visitor, nullptr);
        },
        [&line](const Mark& moment) {
            return line.columns.front().evaluators.contains(moment.hops.back().trigger.address);
        });
    return found;
}

} // namespace stopline::seek
