#include "replay/seeker/questions/dependences/record.h"

#include <algorithm>
#include <cstring>

namespace stopline::dependences {

std::optional<translation::Sampling> Record::samplingOf(const process::ProcessMemory& memory, Address code) {
    const std::uint32_t number = m_sites.numberOf(memory, code);
    if (number == SiteTable::kNone) {
        return std::nullopt;
    }
    const Site& site = m_sites[number].site;
    m_layouts.resize(m_sites.size());
    m_layouts[number] = {site.words(), std::ranges::count(m_starts, code, &Start::code) != 0};
    return translation::Sampling{number, site.sampling().before};
}

void Record::beginSegment(std::uint64_t segment, std::uint64_t event) {
    m_context.segment = segment;
    m_context.event = event;
    beginRun();
}

void Record::setThread(Address pointer) {
    constexpr std::size_t kWordsOfRun = 1 << 16;
    std::vector<Visits>& visits = m_visits[pointer];
    visits.resize(m_sites.size());
    m_threadVisits = visits.data();
    if (std::exchange(m_context.thread, pointer) != pointer || m_runs.back().words.size() > kWordsOfRun) {
        beginRun();
    }
}

void Record::beginRun() {
    for (; m_total - m_dropped > kMostWords; m_runs.pop_front()) {
        m_dropped += m_runs.front().words.size();
    }
    m_runs.push_back({m_context});
}

void Record::passStarts(std::uint32_t site, std::uint32_t visit) {
    std::erase_if(m_starts, [&](const Start& one) {
        const bool isHere = one.visit == visit && one.segment == m_context.segment &&
                            one.thread == m_context.thread &&
                            one.code == m_sites[site].site.instruction.address;
        if (isHere) {
            m_runs.back().seeds.push_back(one.seed);
            beginRun();
        }
        return isHere;
    });
}

std::size_t Record::read(std::uint32_t site, const char* parts) {
    const auto [size, hasStart] = m_layouts.at(site);
    Visits& visits = m_threadVisits[site];
    visits = {m_context.segment, visits.segment == m_context.segment ? visits.count + 1 : 1};
    if (hasStart) {
        passStarts(site, visits.count);
    }
    if (!hasEnough()) {
        std::vector<std::uint64_t>& words = m_runs.back().words;
        for (std::size_t i = 0; i < size; ++i) {
            std::memcpy(&words.emplace_back(), parts + i * sizeof words[0], sizeof words[0]);
        }
        words.push_back(std::uint64_t{visits.count} << 32 | site);
        m_total += size + 1U;
    }
    return size * sizeof(std::uint64_t);
}

void Record::endAtCrash() {
    for (const Start& one : std::exchange(m_starts, {})) {
        if (one.segment == m_context.segment) {
            m_context.thread = one.thread;
            m_runs.push_back({m_context, {one.seed}});
        }
    }
}

} // namespace stopline::dependences
