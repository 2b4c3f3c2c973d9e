#include "replay/seeker/questions/bounds/unrolled_runs.h"

namespace stopline::bounds {

void findUnrolledRuns(std::vector<Site>& sites, const seek::ProgramImage& image) {
    using Kind = std::tuple<const std::string*, int, BaseId, bool, std::uint64_t>;
    std::map<Kind, std::multimap<std::int64_t, Site*>> alike;
    for (Site& site : sites) {
        const Access& access = site.access;
        const seek::Function* function = image.functionAt(site.instruction);
        if (function != nullptr && access.address.isExact() && access.bytes != 0) {
            const seek::Row& row = function->rowAt(site.instruction);
            alike[{row.file, row.line, access.address.base, access.writes, access.bytes}].emplace(
                access.address.offset, &site);
        }
    }
    for (const auto& [kind, byOffset] : alike) {
        const auto bytes = std::int64_t(byOffset.begin()->second->access.bytes);
        std::map<std::int64_t, std::int64_t> begins; // of the runs, by the offsets in them
        std::map<std::int64_t, std::int64_t> ends;   // by their begins
        for (const auto& [offset, site] : byOffset) {
            const auto before = begins.find(offset - bytes);
            site->runBegin = begins[offset] = before != begins.end() ? before->second : offset;
            ends[site->runBegin] = offset + bytes;
        }
        for (const auto& [offset, site] : byOffset) {
            const std::int64_t end = ends.at(site->runBegin);
            site->runEnd =
                end - site->runBegin > std::max<std::int64_t>(bytes, 8) || bytes > 8 ? end : site->runBegin;
        }
    }
}

} // namespace stopline::bounds
