#include "replay/seeker/questions/data_races/strands.h"

#include <stdexcept>

namespace stopline::races {

std::shared_ptr<Strand> Strands::begin(VectorClock known) {
    auto free =
        std::ranges::find_if(m_free, [&](const auto& one) { return known.at(one.first) >= one.second; });
    if (free == m_free.end() && m_free.size() >= kMostChains) {
        free = m_free.begin();
        m_hasMerged = true;
    }
    auto strand = std::make_shared<Strand>();
    if (free != m_free.end()) {
        strand->chain = free->first;
        m_free.erase(free);
    } else if (m_chains <= UINT16_MAX) {
        strand->chain = Chain(m_chains++);
    } else {
        throw std::runtime_error("it has too many unfinished tasks");
    }
    strand->clock = std::move(known);
    acquire(*strand, {});
    return strand;
}

void Strands::tick(Strand& strand) {
    if (m_now == UINT32_MAX) {
        throw std::runtime_error("its threads synchronise too often; check a shorter run");
    }
    strand.clock.set(strand.chain, strand.now = ++m_now);
}

void Strands::acquire(Strand& strand, const VectorClock& from) {
    strand.clock.join(from);
    tick(strand);
    strand.lastAcquire = strand.now;
}

} // namespace stopline::races
