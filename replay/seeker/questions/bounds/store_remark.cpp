#include "replay/seeker/questions/bounds/store_remark.h"

#include "replay/seeker/questions/bounds/array_judge.h"

namespace stopline::bounds {

namespace {

const Site* storeBefore(SiteCatalog& catalog, Address next) {
    for (Address at = next - processor::kLongestInstruction; at < next; ++at) {
        const translation::ArrayChecks* found = catalog.checksAt(at);
        const Site* site =
            found != nullptr && !found->checks.empty() ? &catalog.site(found->checks[0].id) : nullptr;
        if (site != nullptr && site->next == next && site->access.writes && !site->access.block) {
            return site;
        }
    }
    return nullptr;
}

std::optional<Address> baseOf(const Site& site, const seek::HistorySearch& search, seek::Probe& probe,
                              const seek::Mark& moment) {
    if (site.way) {
        const std::optional<Holder> start = site.way->start;
        Address base = start ? probe.registers().inDwarfOrder().at(start->reg) - Address(start->offset) : 0;
        for (const std::int64_t offset : site.way->loads) {
            base = probe.memory().word(base + Address(offset));
        }
        return base;
    }
    if (site.savedAt == 0 || site.save.isAfter || site.save.from.offset != 0) {
        return std::nullopt;
    }
    // A loop has advanced the pointer itself.
    const seek::StackFrame frame = search.image().unwind(probe.tracee(), 2).front();
    for (const seek::Window& window : search.windowsBefore(moment)) {
        if (window.from.at.calls != moment.calls) {
            break;
        }
        if (const auto made = search.lastIn(window, search.inFrame(frame, {site.savedAt}))) {
            return search.replays().reach(made->moment())->registers().inDwarfOrder().at(site.save.from.reg);
        }
    }
    return std::nullopt;
}

} // namespace

std::string remarkOnStore(const seek::HistorySearch& search, seek::Probe& probe, const seek::Mark& moment,
                          seek::Address address) {
    SiteCatalog catalog(search.image(), probe.memory());
    const Site* site = storeBefore(catalog, probe.registers().pc());
    if (site == nullptr ||
        (site->kind == Site::Kind::Passed && !search.image().isFixed(probe.memory(), address))) {
        return {};
    }
    const std::optional<Address> base = baseOf(*site, search, probe, moment);
    if (!base) {
        return {};
    }
    const Attempt attempt{*site, probe.registers().inDwarfOrder(), *base, {address, address + 1}};
    const Verdict verdict = ArrayJudge(catalog).judge(attempt);
    const Array& array = verdict.array;
    // No other access can confirm a suspect here, so its address must count from the start of the array.
    const bool isCertain =
        verdict.kind == Verdict::Kind::Overrun ||
        (verdict.kind == Verdict::Kind::Suspect && address >= array.range.end &&
         (site->kind == Site::Kind::Passed
              ? attempt.base == array.range.begin
              : array.isNamed && array.isNearOrigin(attempt.base + Address(site->access.address.offset))));
    return isCertain ? "it writes " + array.elementAt(address) + ", outside an array that is declared as " +
                           array.shape()
                     : "";
}

} // namespace stopline::bounds
