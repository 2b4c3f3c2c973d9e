#include "replay/seeker/questions/lines/count_store.h"

#include "gdbmi/base/process/process_memory.h"
#include "replay/seeker/mechanisms/scan/intervals.h"
#include "replay/seeker/mechanisms/scan/scheduler.h"
#include "replay/seeker/mechanisms/scan/translated_replay.h"

#include <elfutils/libdwfl.h>

namespace stopline::seek {

namespace {

std::map<Address, Address> ownCodeOf(ProgramImage& image) {
    std::map<Address, Address> ranges;
    for (Dwfl_Module* module : image.ownModules()) {
        Dwarf_Addr begin = 0;
        Dwarf_Addr end = 0;
        Dwarf_Addr bias = 0;
        dwfl_module_info(module, nullptr, &begin, &end, nullptr, nullptr, nullptr, nullptr);
        if (dwfl_module_getdwarf(module, &bias) != nullptr) {
            ranges[begin] = end;
        }
    }
    return ranges;
}

} // namespace

void ReplayNotes::addTo(Inquiry& inquiry) const {
    inquiry.doubts.merge(doubts);
    inquiry.trust.add(trust);
    inquiry.operators.insert(operators.begin(), operators.end());
}

std::shared_ptr<const IntervalCounts> CountStore::keptFrom(const Position& from, const Mark& latest) const {
    const auto found = std::ranges::find_if(m_kept, [&](const auto& one) {
        const Mark& to = one->window.to;
        return one->window.from.at == from.at && (to == latest || (to.hops.empty() && to.leadsTo(latest)));
    });
    return found != m_kept.end() ? *found : nullptr;
}

RangeCounts CountStore::count(Inquiry& inquiry, const HistorySearch& search, const ScanRange& range,
                              const Mark& stop) {
    RangeCounts all = count(inquiry, search, range, scan::windowOf(inquiry, search, range, stop));
    scan::doubtLateStart(inquiry, search.replays(), range);
    return all;
}

RangeCounts CountStore::count(Inquiry& inquiry, const HistorySearch& search, const ScanRange& range,
                              Window rest) {
    constexpr std::size_t kMostKept = 128;
    if (const auto code = ownCodeOf(search.image());
        code != m_code || search.replays().assignments() != m_assignments) {
        m_code = code;
        m_assignments = search.replays().assignments();
        m_kept.clear();
    }
    RangeCounts all;
    while (const auto kept = keptFrom(rest.from, rest.to)) {
        all.intervals.push_back(kept);
        rest.from = Position::on(kept->window.to);
    }

    const std::vector<Window> windows = scan::intervalsOf(inquiry, search.replays(), rest);
    std::vector<std::shared_ptr<IntervalCounts>> fresh(windows.size());
    const process::ProcessMemory checkpoint(search.replays().roots().back().slot->pid.load());
    const auto work = [&](std::size_t index, Inquiry& own, Replays& replays) {
        const auto counts = std::make_shared<IntervalCounts>(IntervalCounts{windows[index]});
        {
            PythonLineTap python(checkpoint, counts->python);
            scan::TranslatedReplay replay(own, replays, counts->window, python, {.counted = m_code});
            replay.runTo(counts->window.to);
            counts->code = replay.counts();
        }
        counts->notes = ReplayNotes::of(own); // a probe reports when it ends
        fresh[index] = counts;
    };
    scan::Scheduler(inquiry, search.replays(), windows, range.ranksOnHost)
        .run(work, [&](std::size_t index, bool isComplete) {
            if (isComplete) {
                all.intervals.push_back(fresh[index]);
                m_kept.push_front(fresh[index]);
                m_kept.resize(std::min(m_kept.size(), kMostKept));
            }
            return true;
        });

    for (const auto& one : all.intervals) {
        all.code.add(one->code);
        all.python.add(one->python);
        one->notes.addTo(inquiry);
    }
    return all;
}

} // namespace stopline::seek
