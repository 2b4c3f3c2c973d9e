#include "replay/debugger/job/recorder/save_estimate.h"

#include "replay/debugger/job/stored/saved_ranks.h"

#include <algorithm>
#include <numeric>

namespace stopline::replay {

void SaveEstimate::onSaved(quint64 bytes, std::chrono::milliseconds took) {
    constexpr quint64 kLeastTellingBytes = quint64{256} << 20; // fixed costs dominate a smaller save
    if (bytes >= kLeastTellingBytes && took.count() > 0) {
        const double measured = double(bytes) / std::chrono::duration<double>(took).count();
        m_bytesPerSecond = std::min(m_bytesPerSecond, measured);
    }
}

std::chrono::milliseconds SaveEstimate::duration() const {
    constexpr quint64 kMostCheckpoints = 2;
    std::vector<quint64> bytes;
    for (const auto& [rank, size] : m_sizes) {
        if (m_choice != FlightOptions::Ranks::Listed || std::ranges::count(m_listed, rank) != 0) {
            const quint64 images = 1 + std::min(size.checkpoints, kMostCheckpoints);
            bytes.push_back(images * size.memoryBytes + size.logBytes);
        }
    }
    if (m_choice == FlightOptions::Ranks::Suspects) {
        std::ranges::sort(bytes, std::greater());
        bytes.resize(RestoredRanks::kMostAtOnce);
    }
    const quint64 total = std::accumulate(bytes.begin(), bytes.end(), quint64{0});
    return std::chrono::milliseconds(qint64(double(total) * 1000 / m_bytesPerSecond));
}

} // namespace stopline::replay
