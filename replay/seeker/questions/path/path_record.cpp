#include "replay/seeker/questions/path/path_record.h"

#include "gdbmi/base/diagnostics/assertion.h"

#include <algorithm>

namespace stopline::path {

PathRecord::PathRecord(const std::vector<Site>& sites, std::size_t levels, std::size_t entered)
    : m_sites(sites), m_open(levels + 1) {
    STOPLINE_ASSERT(entered <= levels, "a context has no more calls than levels");
    std::fill_n(m_open.begin(), entered + 1, 1);
}

void PathRecord::add(const std::vector<std::uint16_t>& records) {
    for (const std::uint16_t record : records) {
        const Site& site = m_sites.at(record);
        const bool inside = m_open[site.level] > 0;
        m_records.push_back(record);
        m_inside.push_back(inside);
        if (!inside) {
            continue;
        }
        if (site.kind == Site::Kind::Decision) {
            m_decisions.push_back(record);
            m_ordinal = 0;
        } else if (site.kind == Site::Kind::Target) {
            ++m_ordinal;
        } else if (site.kind == Site::Kind::Call) {
            ++m_open[site.inner];
        } else if (m_open[site.inner] > 1) {
            --m_open[site.inner];
        } else if (m_open[site.inner] == 1) {
            // A tail call has no return of its own.
            std::fill(m_open.begin() + std::ptrdiff_t(site.inner), m_open.end(), 0);
        }
    }
}

std::optional<seek::Mark> PathRecord::decisionAt(std::uint64_t index) const {
    for (std::size_t i = 0; i < m_records.size(); ++i) {
        if (m_inside[i] && m_sites[m_records[i]].kind == Site::Kind::Decision && index-- == 0) {
            return markOf(i);
        }
    }
    return std::nullopt;
}

std::optional<seek::Mark> PathRecord::targetAt(std::uint64_t decisions, std::uint64_t ordinal) const {
    std::optional<std::size_t> found;
    std::uint64_t passed = 0;
    std::uint64_t executions = 0;
    for (std::size_t i = 0; i < m_records.size() && passed <= decisions && executions <= ordinal; ++i) {
        const Site::Kind kind = m_sites[m_records[i]].kind;
        passed += m_inside[i] && kind == Site::Kind::Decision ? 1 : 0;
        if (m_inside[i] && kind == Site::Kind::Target && passed == decisions) {
            found = i;
            ++executions;
        }
    }
    return found ? std::optional(markOf(*found)) : std::nullopt;
}

/// Each occurrence of a hop costs a replay some microseconds. So the way leads through the sites of outer
/// loops, which are rarer.
seek::Mark PathRecord::markOf(std::size_t record) const {
    constexpr std::uint64_t kFewVisits = 64;
    const auto start =
        std::prev(std::ranges::upper_bound(m_starts, record, {}, &decltype(m_starts)::value_type::first));
    seek::Mark mark = start->second;
    // An address can have several sites. The last of its kinds has one record for each visit.
    std::map<Address, Site::Kind> kinds;
    for (const Site& site : m_sites) {
        kinds[site.address] = site.kind;
    }
    std::vector<std::size_t> keys; // the first site of that kind at the address; SIZE_MAX: it is not counted
    for (const Site& site : m_sites) {
        const bool repeats =
            !keys.empty() && keys.back() != SIZE_MAX && m_sites[keys.back()].address == site.address;
        const bool counts =
            site.kind == kinds[site.address] && (!repeats || site.kind == Site::Kind::Decision);
        if (counts) {
            keys.push_back(repeats ? keys.back() : keys.size());
        } else {
            keys.push_back(SIZE_MAX);
        }
    }
    const Address goal = m_sites[m_records[record]].address;
    std::size_t own = 0;
    while (keys[own] != own || m_sites[own].address != goal) {
        ++own;
    }
    while (keys[m_records[record]] != own && record + 1 < m_records.size() &&
           m_sites[m_records[record + 1]].address == goal) {
        ++record;
    }
    for (std::size_t from = start->first;;) {
        std::vector<std::uint64_t> counts(m_sites.size());
        std::vector<std::size_t> last(m_sites.size());
        for (std::size_t i = from; i <= record; ++i) {
            if (const std::size_t key = keys[m_records[i]]; key != SIZE_MAX) {
                ++counts[key];
                last[key] = i;
            }
        }
        std::optional<std::size_t> step;
        for (std::size_t key = 0; key < counts.size() && counts[own] > kFewVisits; ++key) {
            if (counts[key] != 0 && counts[key] * 3 <= counts[own] && (!step || last[key] > last[*step])) {
                step = key;
            }
        }
        if (!step) {
            return mark.then(seek::Trigger::code(goal), counts[own]);
        }
        mark = mark.then(seek::Trigger::code(m_sites[*step].address), counts[*step]);
        from = last[*step] + 1;
    }
}

} // namespace stopline::path
