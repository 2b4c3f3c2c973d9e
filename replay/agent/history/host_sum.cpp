#include "replay/agent/history/host_sum.h"

#include "replay/protocol/history/history_error.h"

#include <string_view>
#include <sys/utsname.h>
#include <unistd.h>
#include <vector>

namespace stopline::agent {

std::uint64_t sumOverHost(const SiteMpi& mpi, std::uint64_t own, const std::function<bool()>& isCancelled) {
    constexpr useconds_t kLookUs = 200;
    utsname names{};
    ::uname(&names);
    const std::uint64_t host = std::hash<std::string_view>()(names.nodename);
    // Each group fills in its host and its number, so the sums are a table of all groups. MPI keeps the
    // buffers after a cancel, so they must outlive this function.
    const auto groups = std::size_t(mpi.size());
    static std::vector<std::uint64_t> ownRow;
    static std::vector<std::uint64_t> table;
    ownRow.assign(2 * groups, 0);
    table.assign(2 * groups, 0);
    ownRow[std::size_t(mpi.rank())] = host;
    ownRow[groups + std::size_t(mpi.rank())] = own;
    for (SiteMpi::Handle request = mpi.sum(ownRow, table); !mpi.completes(request); ::usleep(kLookUs)) {
        if (isCancelled()) {
            throw history::HistoryError("the replay is cancelled");
        }
    }
    std::uint64_t sum = 0;
    for (std::size_t group = 0; group < groups; ++group) {
        sum += table[group] == host ? table[groups + group] : 0;
    }
    return sum;
}

} // namespace stopline::agent
