#include "replay/model/recording/communicator_log.h"

#include "replay/model/recording/check_records.h"

namespace stopline::replay {

CommunicatorLog::CommunicatorLog(const QByteArray& names, const QByteArray& handles) {
    using Kind = trace::CheckRecord::Kind;
    forEachCheckRecord(names, [this](const trace::CheckRecord& record) {
        if (record.kind == Kind::CommunicatorName) {
            m_names[CommIndex(std::uint32_t(record.count))].emplace_back(EventIndex(record.call.event),
                                                                         QString::fromUtf8(record.text));
        } else if (record.kind == Kind::Communicator) {
            // The extents of a grid follow the Fortran handle.
            if (const std::vector<std::int64_t> numbers = numbersOf(record.text); numbers.size() > 1) {
                m_grids.push_back({EventIndex(record.call.event), {numbers.begin() + 1, numbers.end()}});
            }
        }
    });
    std::map<std::uint64_t, std::size_t> alive;
    std::size_t records = 0;
    const EventIndex last = forEachCheckRecord(handles, [&](const trace::CheckRecord& record) {
        if (record.kind != Kind::Communicator) {
            return;
        }
        const EventIndex event(record.call.event);
        if (const auto earlier = alive.extract(record.count)) {
            m_lives[earlier.mapped()].freed = event;
        }
        if (const std::vector<std::int64_t> numbers = numbersOf(record.text); !numbers.empty()) {
            alive[record.count] = m_lives.size();
            m_lives.push_back({event, kNoThreshold, record.count, numbers.front()});
        }
        m_end = ++records == trace::kMostCommunicatorRecords ? event : m_end;
    });
    m_end = isFullLog(handles) ? std::min(m_end, last) : m_end;
}

QString CommunicatorLog::nameOf(CommIndex comm, EventIndex event) const {
    const auto names = m_names.find(comm);
    if (names == m_names.end()) {
        return {};
    }
    const auto next =
        std::ranges::partition_point(names->second, [event](const auto& one) { return one.first <= event; });
    return (next == names->second.begin() ? next : std::prev(next))->second;
}

std::optional<EventIndex> CommunicatorLog::creationOf(std::uint64_t handle, bool fortran,
                                                      EventIndex event) const {
    const auto found = std::ranges::find_if(m_lives, [&](const Life& one) {
        return (fortran ? std::uint32_t(one.fortran) : one.handle) == handle && one.made <= event &&
               event < one.freed;
    });
    return found != m_lives.end() && event <= m_end ? std::optional(found->made) : std::nullopt;
}

} // namespace stopline::replay
