#include "replay/seeker/path/recording_replay.h"

#include "gdbmi/base/diagnostics/assertion.h"

#include <algorithm>
#include <utility>

namespace stopline::path {

using seek::Mark;
using seek::SearchError;
using seek::Trigger;

namespace {

struct RecordIsFull : std::exception {};

template <typename T>
void store(const seek::ProcessMemory& memory, Address address, T value) {
    if (!memory.write(address, {reinterpret_cast<const char*>(&value), sizeof value})) {
        throw SearchError("has no memory for the record of its branches");
    }
}

} // namespace

RecordingReplay::RecordingReplay(seek::Replays& replays, std::uint64_t segment)
    : m_mapped(translation::reachWithCodeCache(replays, segment)), m_at{segment} {}

void RecordingReplay::start(seek::ProgramImage& image, const std::vector<Site>& sites, const Mark& mark,
                            std::uint64_t mostRecords) {
    STOPLINE_ASSERT(!m_cache, "a replay records once");
    translation::Plan plan;
    plan.records.emplace(0, translation::Record()); // even without sites, other threads must leave the cache
    for (std::size_t i = 0; i < sites.size(); ++i) {
        using enum translation::Record::When;
        const Site& site = sites[i];
        plan.records.emplace(site.address, translation::Record{site.kind != Site::Kind::Decision ? Before
                                                               : site.taken                      ? Taken
                                                                                                 : NotTaken,
                                                               std::uint16_t(i)});
    }
    for (const seek::Hop& hop : mark.hops) {
        if (hop.trigger.kind == Trigger::Kind::Code) {
            plan.entries.insert(hop.trigger.address);
        }
    }
    m_cache.emplace(m_mapped.control, plan);
    m_cache->install({&m_probe.memory(),
                      [&image](Address address) {
                          constexpr Address kExtent = 4096;
                          return translation::CodeFacts{translation::CodeKind::Unchecked,
                                                        image.files().fileAt(address).empty(), 0,
                                                        address + kExtent};
                      },
                      {}});
    m_free = std::min(m_free, mostRecords);
    store(m_probe.memory(), translation::kFreeRecords, m_free);
    seek::Registers registers = m_probe.registers();
    for (const Address entry : plan.entries) {
        m_entries[entry] = m_cache->entryOf(entry);
    }
    m_cache->enter(registers);
    m_probe.tracee().setRegisters(registers);
}

Mark RecordingReplay::translated(Mark moment) const {
    for (seek::Hop& hop : moment.hops) {
        if (m_cache && hop.trigger.kind == Trigger::Kind::Code) {
            hop.trigger.address = m_entries.at(hop.trigger.address);
        }
    }
    return moment;
}

bool RecordingReplay::serveTrap() {
    using Kind = translation::Served::Kind;
    seek::Registers registers = m_probe.registers();
    const Kind kind = m_cache ? m_cache->serve(registers).kind : Kind::Foreign;
    if (kind == Kind::Alarm) {
        throw RecordIsFull();
    }
    if (kind == Kind::Untranslatable) {
        throw SearchError("executes an instruction that cannot be translated");
    }
    if (kind == Kind::Done) {
        m_probe.tracee().setRegisters(registers);
    }
    return kind == Kind::Done;
}

bool RecordingReplay::runTo(const Mark& moment) {
    try {
        seek::Walk(m_probe, seek::Position::on(translated(m_at)), translated(moment),
                   {.servesTrap = [this] { return serveTrap(); }})
            .next();
    } catch (const RecordIsFull&) {
        return false;
    }
    m_at = moment;
    return true;
}

std::vector<std::uint16_t> RecordingReplay::takeRecords() {
    const std::uint64_t before = std::exchange(m_free, m_probe.memory().word(translation::kFreeRecords));
    STOPLINE_ASSERT(m_free <= before, "records are never taken back");
    std::vector<std::uint16_t> records(before - m_free);
    const std::size_t bytes = records.size() * sizeof(std::uint16_t);
    m_probe.memory()
        .read(translation::kRecords + m_free * sizeof(std::uint16_t), bytes)
        .copy(reinterpret_cast<char*>(records.data()), bytes);
    std::ranges::reverse(records);
    return records;
}

} // namespace stopline::path
