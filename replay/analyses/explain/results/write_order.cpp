#include "replay/analyses/explain/results/write_order.h"

#include "tracelib/format/control/mpi_file_copy.h"

#include <QFile>
#include <QFileInfo>

#include <algorithm>
#include <set>

namespace stopline::explain {

using trace::varied::FileStep;

WriteOrder::WriteOrder(QStringList parts) : m_parts(std::move(parts)) {
    constexpr qsizetype kMostSteps = 1'000'000;
    std::vector<std::vector<Write>> all;
    std::set<int> epochCounts;
    qsizetype steps = 0;
    bool hasEarlierWrites = false;
    for (const QString& part : std::as_const(m_parts)) {
        QFile list(part + QLatin1StringView(trace::varied::kStepsSuffix));
        if (!list.open(QIODevice::ReadOnly)) {
            return;
        }
        hasEarlierWrites |= QFileInfo(part + QLatin1StringView(trace::varied::kEarlierSuffix)).size() != 0;
        std::vector<Write>& own = all.emplace_back();
        int epoch = 0;
        for (FileStep step; list.read(reinterpret_cast<char*>(&step), sizeof step) == sizeof step;) {
            if (step.kind == FileStep::Kind::OpenAlone || ++steps > kMostSteps) {
                return;
            }
            if (step.kind == FileStep::Kind::Epoch) {
                ++epoch;
            } else {
                own.push_back({step.offset, step.offset + step.bytes, epoch});
            }
        }
        epochCounts.insert(epoch);
    }
    // Otherwise the ranks have opened it in groups, or there is nothing to order.
    if (epochCounts.size() == 1 && (*epochCounts.begin() > 1 || hasEarlierWrites)) {
        m_writes = std::move(all);
    }
}

void WriteOrder::markEpochs(const std::vector<Write>& writes, std::vector<int>& epochs) const {
    for (const Write& write : writes) {
        const qint64 end = std::min<qint64>(write.end - m_offset, std::ssize(epochs));
        for (qint64 at = std::max<qint64>(write.begin - m_offset, 0); at < end; ++at) {
            epochs[std::size_t(at)] = std::max(epochs[std::size_t(at)], write.epoch);
        }
    }
}

void WriteOrder::choose(qint64 offset, qint64 bytes) {
    m_offset = offset;
    m_latest.assign(m_writes.empty() ? 0 : std::size_t(bytes), 0);
    for (const std::vector<Write>& writes : m_writes) {
        markEpochs(writes, m_latest);
    }
}

void WriteOrder::dropOverwritten(qsizetype part, std::span<char> piece) const {
    if (m_writes.empty()) {
        return;
    }
    std::vector<int> own(m_latest.size());
    markEpochs(m_writes.at(std::size_t(part)), own);
    QFile file(m_parts[part] + QLatin1StringView(trace::varied::kEarlierSuffix));
    std::vector<char> earlier(own.size());
    if (file.open(QIODevice::ReadOnly) && file.seek(m_offset)) {
        file.read(earlier.data(), std::ssize(earlier));
    }
    for (std::size_t i = 0; i < own.size(); ++i) {
        // A later write without MPI-IO has no known epoch.
        if (own[i] < m_latest[i] && (own[i] != 0 || piece[i] == earlier[i])) {
            piece[i] = 0;
        }
    }
}

} // namespace stopline::explain
