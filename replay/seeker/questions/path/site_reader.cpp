#include "replay/seeker/questions/path/site_reader.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "replay/seeker/mechanisms/translation/flag_sampling.h"
#include <algorithm>
#include <cstring>

namespace stopline::path {

namespace {

constexpr std::uint64_t kMostRecords = std::uint64_t{1} << 25;

} // namespace

SiteReader::SiteReader(const std::vector<Site>& sites, seek::ProgramImage& image, std::uint64_t mostRecords)
    : m_sites(sites), m_image(image), m_left(std::min(mostRecords, kMostRecords)), m_code(sites.size()) {
    STOPLINE_ASSERT(std::ranges::is_sorted(sites, {}, &Site::address), "sites are found by binary search");
    STOPLINE_ASSERT(sites.size() <= UINT16_MAX, "a record has 16 bits for its site");
}

void SiteReader::beginReplay(seek::Probe& probe, const seek::Mark& /*moment*/) {
    m_stack = m_image.unwind(probe.tracee());
}

std::optional<translation::Sampling> SiteReader::samplingOf(const process::ProcessMemory& memory,
                                                            Address code) {
    const auto found = std::ranges::lower_bound(m_sites, code, {}, &Site::address);
    if (found == m_sites.end() || found->address != code) {
        return std::nullopt;
    }
    const auto first = std::uint32_t(found - m_sites.begin());
    m_code[first] = memory.read(code, processor::kLongestInstruction);
    return translation::Sampling{first, {translation::flagsPart()}};
}

std::size_t SiteReader::read(std::uint32_t first, const char* parts) {
    std::uint32_t flags = 0;
    std::memcpy(&flags, parts, sizeof flags);
    const std::optional<bool> taken = translation::isTaken(m_code.at(first), flags);
    for (std::size_t i = first; i < m_sites.size() && m_sites[i].address == m_sites[first].address; ++i) {
        if (m_sites[i].kind == Site::Kind::Decision && taken != m_sites[i].taken) {
            continue;
        }
        m_isFull = m_left == 0;
        if (!m_isFull) {
            --m_left;
            m_records.push_back(std::uint16_t(i));
        }
    }
    return translation::flagsPart().room();
}

} // namespace stopline::path
