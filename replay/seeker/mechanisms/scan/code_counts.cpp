#include "replay/seeker/mechanisms/scan/code_counts.h"

#include <algorithm>

namespace stopline::scan {

CodeCounts::Steps::iterator CodeCounts::splitAt(std::uint64_t address) {
    return m_steps.try_emplace(address, std::prev(m_steps.upper_bound(address))->second).first;
}

void CodeCounts::add(const translation::CountedBlock& block, std::int64_t count) {
    if (count == 0) {
        return;
    }
    const auto end = splitAt(block.end);
    for (auto step = splitAt(block.begin); step != end; ++step) {
        step->second += count;
    }
    if (block.branch != 0) {
        m_fallen[block.branch] += std::uint64_t(count);
    }
}

void CodeCounts::add(const CodeCounts& other) {
    for (auto step = other.m_steps.begin(); std::next(step) != other.m_steps.end(); ++step) {
        add({step->first, std::next(step)->first}, step->second);
    }
    for (const auto& [branch, count] : other.m_fallen) {
        m_fallen[branch] += count;
    }
}

std::uint64_t CodeCounts::mostIn(std::uint64_t begin, std::uint64_t end) const {
    std::int64_t most = 0;
    for (auto step = std::prev(m_steps.upper_bound(begin)); step != m_steps.end() && step->first < end;
         ++step) {
        most = std::max(most, step->second);
    }
    return std::uint64_t(most);
}

std::uint64_t CodeCounts::ofWay(std::uint64_t branch, bool isTaken) const {
    const auto found = m_fallen.find(branch);
    const std::uint64_t fallen = found != m_fallen.end() ? found->second : 0;
    // The counters of a running thread are not read at one instant.
    return isTaken ? std::max(at(branch), fallen) - fallen : fallen;
}

} // namespace stopline::scan
