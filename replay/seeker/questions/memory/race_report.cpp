#include "replay/seeker/questions/memory/race_report.h"

#include "replay/seeker/mechanisms/flow/instruction.h"
#include "replay/seeker/questions/data_races/race_sources.h"

namespace stopline::memory {

namespace {

/// Two for each race.
std::vector<races::Watch> watchesOf(std::span<const races::Verdict> verdicts) {
    std::vector<races::Watch> watches;
    for (const races::Verdict& verdict : verdicts) {
        for (const auto& [access, site] : verdict.sides) {
            watches.push_back({site.facts.address, site.range.pointer, site.range.count, access.thread,
                               access.steps, verdict.conflict.address});
        }
    }
    return watches;
}

/// Empty unless the paused thread is about to store a constant or a register.
std::string storedValue(CheckedReplay& replay, std::uint64_t bytes) {
    const Address pc = replay.registers().pc();
    const auto store =
        flow::Decoder().decode(replay.probe().memory().read(pc, processor::kLongestInstruction), pc);
    if (!store || store->arguments.size() != 2 || store->name.find("mov") > 1 ||
        store->name.find("movh") <= 1) {
        return {};
    }
    const flow::Argument& source = store->arguments.back();
    return source.kind == flow::Argument::Kind::Immediate
               ? std::string(reinterpret_cast<const char*>(&source.constant),
                             std::min(bytes, sizeof source.constant))
               : replay.probe().tracee().machine().read(source.base, bytes);
}

} // namespace

Problem outlineOf(const races::Verdict& verdict, CodeLayout& layout) {
    const auto accessOf = [&layout](const races::Verdict::Side& side) {
        const auto& [access, site] = side;
        return RacingAccess{{layout.liveAddress(site.caller != 0 ? site.caller : site.facts.address + 1)},
                            0,
                            access.thread,
                            access.writes,
                            access.isAtomic,
                            site.function.name};
    };
    Race race{{}, verdict.pattern, verdict.conflict.inTask};
    if (verdict.conflict.region != 0) {
        race.region = {layout.liveAddress(verdict.conflict.region + 1)};
    }
    std::ranges::transform(verdict.sides, std::back_inserter(race.accesses), accessOf);
    std::ranges::transform(verdict.further, std::back_inserter(race.further), accessOf);
    return {.kind = Problem::Kind::DataRace, .race = std::move(race)};
}

void consultSource(const races::Verdict& verdict, CodeLayout& layout, Problem& problem) {
    const races::Site& store = verdict.sides[0].site;
    const races::Site& other = verdict.sides[1].site;
    if (!store.line.first || problem.element.find_first_of("[(") != std::string::npos) {
        return;
    }
    const std::string& path = *store.line.first;
    const std::string text = source::readText(path);
    const source::SourceFile file(text, source::formOf(path, text));
    Race& race = problem.race;
    const bool mayBeMoved =
        verdict.conflict.isScalar && problem.block.bytes == 0 && !store.facts.reads && !other.facts.reads;
    const std::string element = races::assignedElement(file, store.line.second);
    if (problem.element.empty() ? !mayBeMoved && store.caller == 0
                                : element.substr(0, element.find_first_of("[( ")) == problem.element) {
        race.expression = element;
        return;
    }
    const seek::Function* region = layout.image().functionAt(layout.liveAddress(verdict.conflict.region));
    if (!mayBeMoved || region == nullptr || store.line != other.line || *region->rows.front().file != path ||
        region != layout.image().functionAt(layout.liveAddress(store.facts.address))) {
        return;
    }
    int last = 0;
    for (const seek::Row& row : region->rows) {
        last = *row.file == path ? std::max(last, row.line) : last;
    }
    const auto use = races::useOfScalar(file, problem.element, region->rows.front().line, last);
    if (use && (use->read != 0 || store.line.second == region->rows.front().line)) {
        race.assignmentLine = use->assignment;
        race.readLine = use->read;
        race.pattern = use->read != 0 && (use->varies || race.pattern == Race::Pattern::Other)
                           ? Race::Pattern::Temporary
                           : race.pattern;
    }
}

RaceReport::RaceReport(Stretch& stretch, std::span<const races::Verdict> verdicts, Publish publish)
    : m_verdicts(verdicts),
      m_replay(stretch, {.plan = {translation::Checks::Threads}, .watches = watchesOf(verdicts)}),
      m_publish(std::move(publish)) {
    for (const races::Verdict& verdict : verdicts) {
        m_entries.push_back({outlineOf(verdict, stretch.layout)});
    }
}

void RaceReport::run() {
    while (!std::ranges::all_of(m_entries, &Entry::isPublished)) {
        const Pause pause = m_replay.next();
        if (pause.kind == Pause::Kind::End) {
            for (std::size_t index = 0; index < m_entries.size(); ++index) {
                publish(index);
            }
        } else if (pause.kind == Pause::Kind::Alarm) {
            onHit(pause.alarm.watch);
        }
    }
}

/// Optimised code often describes a shared variable only in the frame of the thread that owns it.
void RaceReport::name(Problem& problem, Address address) {
    const std::optional<HeapBlock> block = m_replay.heap().blockHolding(address);
    describeMemory(m_replay, address, block, problem);
    seek::Tracee& tracee = m_replay.probe().tracee();
    if (!problem.element.empty() || !tracee.followsWorker()) {
        return;
    }
    if (const std::optional<seek::Registers> main = tracee.stopOther(tracee.pid())) {
        problem.element = nameFromThread(m_replay, *main, address, block).element;
    }
}

void RaceReport::onHit(std::uint32_t watch) {
    constexpr int kSampledStores = 256;
    const std::size_t side = watch % 2;
    const races::Verdict& verdict = m_verdicts[watch / 2];
    const races::Site& site = verdict.sides[side].site;
    Entry& entry = m_entries[watch / 2];
    Race& race = entry.problem.race;
    if (entry.hits[side] == 0) {
        seek::Stack stack = m_replay.stack();
        if (site.isTailCall) {
            m_replay.stretch().layout.addTailCaller(stack, site.caller - 1);
        }
        if (site.caller != 0 && std::ranges::count(stack, site.caller - 1, &seek::StackFrame::code) == 0) {
            return;
        }
        RacingAccess& access = race.accesses[side];
        access.stack = m_replay.stretch().layout.liveStack(stack);
        access.event = m_replay.probe().event();
        access.sighting = sightingOf(m_replay, stack, {m_replay.setup().watches[watch]});
        if (entry.problem.element.empty()) {
            name(entry.problem, verdict.conflict.address);
        }
    }
    if (race.pattern == Race::Pattern::EqualStores) {
        const std::string value = storedValue(m_replay, site.facts.bytes);
        entry.values.insert(verdict.lane && !value.empty()
                                ? value.substr(*verdict.lane * sizeof(Address), sizeof(Address))
                                : value);
        race.pattern =
            entry.values.size() == 1 && !entry.values.contains({}) ? race.pattern : Race::Pattern::Other;
    }
    const int wanted = race.pattern == Race::Pattern::EqualStores ? kSampledStores : 1;
    if (++entry.hits[side] >= wanted) {
        m_replay.threads().endWatch(watch, m_replay.probe().registers());
    }
    if (std::ranges::min(entry.hits) >= wanted) {
        publish(watch / 2);
    }
}

void RaceReport::publish(std::size_t index) {
    Entry& entry = m_entries[index];
    if (std::exchange(entry.isPublished, true)) {
        return;
    }
    Race& race = entry.problem.race;
    CodeLayout& layout = m_replay.stretch().layout;
    const Race outline = outlineOf(m_verdicts[index], layout).race; // its libraries are loaded by now
    race.region = outline.region;
    race.further = outline.further;
    for (std::size_t side = 0; side < entry.hits.size(); ++side) {
        if (entry.hits[side] == 0) {
            race.accesses[side].stack = outline.accesses[side].stack;
            race.pattern = race.pattern == Race::Pattern::EqualStores ? Race::Pattern::Other : race.pattern;
        }
    }
    consultSource(m_verdicts[index], layout, entry.problem);
    m_publish(entry.problem);
}

} // namespace stopline::memory
