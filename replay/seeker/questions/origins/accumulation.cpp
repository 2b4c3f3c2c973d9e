#include "replay/seeker/questions/origins/accumulation.h"

#include "replay/seeker/mechanisms/flow/arithmetic.h"
#include "replay/seeker/mechanisms/probe/python_memory.h"

#include <algorithm>
#include <bit>
#include <cmath>

namespace stopline::seek {

namespace {

bool isFiniteReal(const std::string& bytes) {
    return std::isfinite(flow::realOf(bytes));
}

std::uint64_t wordIn(const std::string& bytes) {
    std::uint64_t word = 0;
    bytes.copy(reinterpret_cast<char*>(&word), sizeof word);
    return word;
}

/// It runs twice for each term.
double realIn(std::uint64_t word, std::uint64_t size) {
    return size == sizeof(double) ? std::bit_cast<double>(word) : flow::realOf(bytesIn(word, size));
}

/// They reach back to the start of the segment, and grow slowly enough for a search that stops at each hit.
std::vector<Window> growingWindows(const Mark& end) {
    constexpr std::uint64_t kGrowth = 8;
    constexpr std::uint64_t kLoggedSteps = 4096; // beyond them, the way to a window costs more than its hits
    std::vector<Window> windows;
    Mark to = end;
    for (std::uint64_t step = 1; !to.hops.empty();) {
        const bool lastOfHop = step >= to.hops.back().count;
        const Mark from = to.back(std::min(step, to.hops.back().count));
        windows.push_back({Position::on(from), std::exchange(to, from)});
        step = lastOfHop ? 1 : step * (step < kLoggedSteps ? kGrowth : kGrowth * kGrowth);
    }
    return windows;
}

/// Add for all ways of adding to a source.
flow::Operation familyOf(const flow::Flow& flow, std::size_t source) {
    using enum flow::Operation;
    const bool adds =
        (flow.operation == Subtract && source == 0) || (flow.operation == MultiplyAdd && source == 2);
    if (!flow.real) {
        return Other;
    }
    return adds ? Add : flow.operation;
}

double weightOf(flow::Operation operation, double old, double result) {
    switch (operation) {
    case flow::Operation::Multiply:
        return std::abs(std::log(std::abs(result / old)));
    case flow::Operation::Minimum:
    case flow::Operation::Maximum:
        return 0;
    default:
        return std::abs(result - old);
    }
}

/// An instruction that updates a value in a register.
struct UpdateSite {
    Input input;
    flow::Operation operation = flow::Operation::Add;
    bool inCycle = false;
    std::uint64_t logged = 0; ///< hits since the last stop
};

} // namespace

bool AccumulationSearch::accumulates(const Cycle& cycle) {
    using enum flow::Operation;
    const auto family = [](const Passage& one) { return familyOf(one.flow, one.input.source); };
    const flow::Operation first = family(*cycle.passages.front());
    return (first == Add || first == Multiply || first == Minimum || first == Maximum) &&
           std::ranges::all_of(cycle.passages, [&](const auto& one) { return family(*one) == first; });
}

std::map<Address, Input> AccumulationSearch::inputsLike(const Cycle& cycle,
                                                        const process::ProcessMemory& memory) const {
    const Passage& head = *cycle.passages.front();
    std::map<Address, Input> inputs;
    std::set<std::pair<flow::Location, flow::Location>> places;
    for (const auto& passage : cycle.passages) {
        const Input& input = inputs[passage->input.pc] = passage->input;
        const std::vector<flow::Part> sources =
            flow::flowsOf(*m_code.at(memory, input.pc)).at(input.flow).from;
        if (input.source < sources.size()) {
            places.emplace(sources[input.source].at, sources[input.source].base);
        }
    }
    const Function* function = m_search.image().functionAt(head.input.pc);
    if (function == nullptr || familyOf(head.flow, head.input.source) != flow::Operation::Add) {
        return inputs;
    }
    for (const flow::Instruction* instruction : m_code.instructionsOf(memory, *function)) {
        const std::vector<flow::Flow> flows = flow::flowsOf(*instruction);
        for (std::size_t i = 0; i < flows.size(); ++i) {
            for (std::size_t source = 0; source < flows[i].from.size(); ++source) {
                const flow::Part& part = flows[i].from[source];
                if (familyOf(flows[i], source) == flow::Operation::Add &&
                    places.contains({part.at, part.base})) {
                    inputs.try_emplace(instruction->address, Input{instruction->address, i, source});
                }
            }
        }
    }
    return inputs;
}

Accumulation AccumulationSearch::collect(const std::vector<Window>& windows, bool seeksNan,
                                         std::uint64_t size, std::uint64_t wanted, const Scan& scan) const {
    constexpr std::uint64_t kMostStops = 100'000;
    using Purpose = TermCollector::Purpose;
    Purpose purpose = Purpose::Largest;
    if (seeksNan) {
        purpose = Purpose::Nan;
    } else if (m_compares) {
        purpose = Purpose::Comparison;
    }
    std::vector<std::uint64_t> counts; // after each window
    const auto pass = [&](const std::function<std::uint64_t(std::size_t)>& wantedIn) {
        TermCollector terms(purpose, size);
        std::uint64_t stops = 0;
        for (std::size_t i = 0; i < windows.size() && (seeksNan || stops < kMostStops); ++i) {
            terms.keep(wantedIn(i));
            const std::optional<std::uint64_t> taken = scan(windows[i], terms);
            const bool isComplete = !taken || terms.endWindow();
            stops += taken.value_or(0);
            counts.push_back(terms.count());
            if (isComplete) {
                break;
            }
        }
        return std::move(terms).result();
    };
    Accumulation sum = pass([wanted](std::size_t) { return wanted; });
    if (purpose != Purpose::Largest || wanted >= sum.count || sum.at(wanted) != nullptr) {
        return sum;
    }
    // Only now it is known which position the term has in its window.
    return pass([&](std::size_t i) { return wanted - (sum.count - counts.at(i)); });
}

std::optional<Term> AccumulationSearch::termOf(const Input& input, const Mark& moment, Probe& probe) const {
    const flow::Instruction& instruction = *m_code.at(probe.memory(), input.pc); // decoded before any patch
    flow::Flow update = flow::flowsOf(instruction, probe.tracee().machine()).at(input.flow);
    if (update.operation == flow::Operation::Copy) {
        return std::nullopt;
    }
    update.to.value = flow::resultOf(update);
    return Term{moment.then(Trigger::code(instruction.next)), update.to, moment, update.from.at(input.source),
                input};
}

Term AccumulationSearch::termAt(const KeptTerm& place) const {
    const auto& [trigger, count] = place.further;
    if (count == 0) {
        return *place.stopped;
    }
    Term term = *place.stopped;
    if (trigger.kind == Trigger::Kind::Write) {
        term.after = term.after.then(trigger, count);
        term.before = term.after.back(1);
        term.carried.value = std::string(bytesIn(place.update.old, term.carried.size));
        term.result.value = std::string(bytesIn(place.update.result, term.result.size));
        return term;
    }
    const Mark moment = term.before.then(trigger, count);
    if (auto found = termOf(place.input, moment, *m_search.replays().reach(moment))) {
        return *std::move(found);
    }
    throw SearchError("takes another path in each replay of that loop");
}

Accumulation AccumulationSearch::inRegisters(const Cycle& cycle, std::uint64_t wanted) const {
    const Passage& head = *cycle.passages.front();
    const bool chooses = !m_compares && (head.flow.operation == flow::Operation::Minimum ||
                                         head.flow.operation == flow::Operation::Maximum);
    const std::uint64_t size = head.flow.to.size;
    const process::ProcessMemory unpatched(m_search.replays().roots().back().slot->pid.load());
    std::map<Address, UpdateSite> sites;
    Observed observed;
    for (const auto& [pc, input] : inputsLike(cycle, unpatched)) {
        const flow::Instruction& instruction = *m_code.at(unpatched, pc);
        const flow::Flow update = flow::flowsOf(instruction).at(input.flow);
        const auto isOwn = [own = input](const auto& one) { return one->input == own; };
        sites[pc] = {input, instruction.mask == 0 ? update.operation : head.flow.operation,
                     std::ranges::any_of(cycle.passages, isOwn)};
        observed.code.push_back(pc);
        if (instruction.mask == 0 && flow::isVector(update.to.at) && update.to.size == size) {
            const flow::Location carried = update.from.at(input.source).at;
            // Only the first lane of a memory operand lies at its address.
            if (flow::isVector(carried) || update.to.at % flow::kRegisterBytes == 0) {
                observed.samples[pc] = {flow::isVector(carried) ? carried : 0, update.to.at, size};
            }
        }
    }
    const auto scan = [&](const Window& window, TermCollector& terms) -> std::optional<std::uint64_t> {
        std::shared_ptr<const Term> stopped;
        const auto add = [&](const UpdateSite& site, std::uint64_t old, std::uint64_t result,
                             KeptTerm& place) {
            if (chooses && old != result) {
                terms.restart();
            }
            place.input = site.input;
            place.update = {old, result, weightOf(site.operation, realIn(old, size), realIn(result, size))};
            site.inCycle ? terms.add(place) : terms.addIfItContinues(place);
        };
        observed.onLogged = [&](std::span<const LoggedHit> hits) {
            KeptTerm place{stopped};
            for (const LoggedHit& hit : hits) {
                if (const auto site = sites.find(hit.place); site != sites.end()) {
                    place.further = {Trigger::code(hit.place), ++site->second.logged};
                    add(site->second, hit.before, hit.after, place);
                }
            }
        };
        std::uint64_t stops = 0;
        const auto probe = m_search.replays().reach(window.from.at);
        probe->tracee().parkOthersAtPatches();
        Walk walk(*probe, window.from, window.to, observed);
        for (; const auto hit = walk.next(); ++stops) {
            if (auto term = termOf(sites.at(hit->trigger.address).input, hit->position.at, *probe)) {
                KeptTerm place{stopped = std::make_shared<const Term>(*std::move(term))};
                add(sites.at(hit->trigger.address), wordIn(stopped->carried.value),
                    wordIn(stopped->result.value), place);
                std::ranges::for_each(sites, [](auto& one) { one.second.logged = 0; });
            }
        }
        // Terms have passed unseen at a patch that was removed for another thread.
        return probe->tracee().sharedCode().empty() ? std::optional(stops) : std::nullopt;
    };
    Accumulation sum = collect(growingWindows(head.before.then(Trigger::code(head.next))),
                               !isFiniteReal(flow::resultOf(head.flow)), size, wanted, scan);
    // NumPy adds in several loops, each of which begins with the result of the others.
    if (runsPython(unpatched) && m_search.image().functionAt(head.input.pc) == nullptr &&
        !sum.terms.empty() && flow::realOf(bytesIn(sum.terms.front().update.old, size)) != 0) {
        sum.isWhole = false;
    }
    return sum;
}

Accumulation AccumulationSearch::inMemory(const Mark& write, const Cell& cell, bool real,
                                          std::uint64_t wanted,
                                          const std::function<bool(const Term&)>& updates,
                                          bool chooses) const {
    const bool seeksNan = real && !isFiniteReal(cell.bytes);
    const std::uint64_t size = cell.bytes.size();
    const auto valueOf = [real, size](std::uint64_t word) {
        return real ? realIn(word, size) : flow::integerOf(bytesIn(word, size));
    };
    auto probe = m_search.replays().reach(write);
    const Function* function = m_search.image().functionAt(probe->registers().pc());
    std::map<Address, bool> isUpdate{{probe->registers().pc(), true}}; // by the address after the store
    const Trigger latest = m_search.watch(*probe, cell.address, size).front();
    std::vector<Trigger> watched;
    std::vector<Window> windows = growingWindows(write);
    if (seeksNan) { // otherwise each time step would be a link
        std::ranges::copy(m_search.windowsBefore({write.calls}), std::back_inserter(windows));
    }
    const auto scan = [&](const Window& window, TermCollector& terms) -> std::optional<std::uint64_t> {
        if (&window == &windows.front()) {
            watched = {latest};
        }
        if (!m_search.carryInto(window, watched)) {
            return std::nullopt;
        }
        probe = m_search.replays().reach(window.from.at);
        const Address address = watched.front().address;
        KeptTerm place;
        place.update.result = probe->memory().word(address, size);
        const auto add = [&](Address pc, std::uint64_t result) {
            const std::uint64_t old = place.update.result;
            place.update = {old, result, std::abs(valueOf(result) - valueOf(old))};
            const auto [known, isNew] = isUpdate.try_emplace(pc);
            if (isNew && function != nullptr && m_search.image().functionAt(pc) == function) {
                known->second = updates(termAt(place));
            }
            if (!known->second || (chooses && old != result)) {
                terms.restart();
            }
            if (known->second) {
                terms.add(place);
            }
        };
        Observed observed{{}, watched};
        if (watched.front().size == size) {
            observed.onLogged = [&](std::span<const LoggedHit> hits) {
                for (const LoggedHit& hit : hits) {
                    if (hit.isWrite()) {
                        ++place.further.count;
                        add(hit.place - LoggedHit::kWrite, hit.after);
                    }
                }
            };
        }
        std::uint64_t stops = 0;
        Walk walk(*probe, window.from, window.to, observed);
        for (; const auto hit = walk.next(); ++stops) {
            const flow::Part old{address, size, 0, 0, std::string(bytesIn(place.update.result, size))};
            const flow::Part value{address, size, 0, 0, probe->memory().read(address, size)};
            place.stopped =
                std::make_shared<const Term>(Term{hit->position.at, value, hit->position.at.back(1), old});
            place.further = {watched.front(), 0};
            add(hit->inCall || hit->threadPc != 0 ? 0 : probe->registers().pc(), wordIn(value.value));
        }
        return stops;
    };
    return collect(windows, seeksNan, size, wanted, scan);
}

} // namespace stopline::seek
