#include "replay/seeker/questions/bounds/array_guard.h"

namespace stopline::bounds {

using translation::PointerTable;
using translation::SavedPointer;
using translation::Window;

/// The heap lies between the program and the main stack. A later call may pass an array of either.
Range ArrayGuard::windowWithoutArray(const Attempt& attempt) {
    const Range between{m_catalog.fileAt(attempt.site.instruction)->extent().end,
                        attempt.registers.at(processor::kSp) - processor::kRedZone};
    return between.begin < between.end && between.holds(attempt.bytes.begin) ? between : Range{0, UINT64_MAX};
}

Verdict ArrayGuard::serve(translation::Alarm& alarm, const seek::Registers& thread,
                          translation::CodeCache& cache) {
    constexpr int kMostAlarms = 200;
    const process::ProcessMemory& memory = m_catalog.memory();
    const Site& site = m_catalog.site(alarm.array);
    alarm.bytes *= site.access.unit;
    alarm.writes = site.access.writes;
    Attempt attempt{site, thread.inDwarfOrder(), 0, {alarm.address, alarm.address + alarm.bytes}};
    attempt.isUnalignedVector = alarm.bytes > sizeof(Address) && !alarm.mayOverread;
    SavedPointer saved{};
    Address record = 0;
    if (site.savedAt != 0) {
        const Address slot = std::uint16_t(memory.word(thread.threadPointer() + Address(m_slotOffset)));
        record = PointerTable::kFirst + (slot << PointerTable::kSizeBits) +
                 PointerTable::offsetOf(site.save.pointer);
        memory.read(record, sizeof saved).copy(reinterpret_cast<char*>(&saved), sizeof saved);
        attempt.granted = {saved.window.begin, saved.window.begin + saved.window.bytes};
    }
    const Address origin = site.holder ? attempt.registers.at(site.holder->reg) : saved.value;
    attempt.base = origin - Address(site.holder ? site.holder->offset : 0);
    if (++m_alarms[alarm.site] == kMostAlarms) {
        cache.silence(alarm);
    }
    if (attempt.bytes.end <= attempt.bytes.begin) {
        return {};
    }
    const bool isCurrent = record == 0 || (saved.value == attempt.base && saved.sp >= thread.sp());
    Verdict verdict = isCurrent ? m_judge.judge(attempt) : Verdict();
    if (record != 0 && verdict.kind != Verdict::Kind::Lawful && !isInFrame(attempt, saved.sp)) {
        verdict = {};
    }
    if (site.kind == Site::Kind::Passed) {
        const Range range = verdict.window.size() != 0 ? verdict.window : windowWithoutArray(attempt);
        const Window window{range.begin, range.size()};
        const std::string_view bytes(reinterpret_cast<const char*>(&window), sizeof window);
        std::ignore = memory.write(record + offsetof(SavedPointer, window), bytes) && isCurrent &&
                      memory.write(saved.cached, bytes);
    } else if (verdict.window.size() != 0) {
        cache.grant(alarm, {verdict.window.begin - origin, verdict.window.size()});
    } else if (isCurrent) {
        cache.silence(alarm);
    }
    return verdict;
}

/// Threads without a number in the thread log share one table.
bool ArrayGuard::isInFrame(const Attempt& attempt, Address sp) {
    const auto frames = m_catalog.image().files().unwind(
        {attempt.registers, [this](Address at) { return m_catalog.memory().word(at); }}, 2);
    return frames.size() > 1 && sp < frames.front().cfa;
}

} // namespace stopline::bounds
