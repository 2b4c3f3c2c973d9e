#include "replay/agent/history/site_mpi.h"

#include "replay/protocol/history/history_error.h"
#include "replay/protocol/host/agent_mpi.h"

#include <bit>
#include <dlfcn.h>

namespace stopline::agent {

using history::HistoryError;

static_assert(std::endian::native == std::endian::little,
              "MPICH stores a request in the low half of a Handle");

SiteMpi::SiteMpi(const std::string& library)
    : m_path(library), m_library(::dlopen(library.c_str(), RTLD_NOW | RTLD_GLOBAL)) {
    if (m_library == nullptr) {
        throw HistoryError(std::string("the job's MPI library cannot be loaded (") + ::dlerror() +
                           "). Load the job's environment modules");
    }
    m_constants = constantsOf(mpiOfLibrary(library).value_or(LinkedMpi()).dialect);
    m_send = function<Transfer>("MPI_Isend");
    m_receive = function<Transfer>("MPI_Irecv");
    m_reduce = function<Reduction>("MPI_Iallreduce");
    m_test = function<Test>("MPI_Test");
    function<int(int*, char***)>("MPI_Init")(nullptr, nullptr);
    function<int(Handle, int*)>("MPI_Comm_rank")(m_constants.world, &m_rank);
    function<int(Handle, int*)>("MPI_Comm_size")(m_constants.world, &m_size);
}

SiteMpi::Constants SiteMpi::constantsOf(const std::string& dialect) const {
    if (dialect == "mpich") {
        return {.world = 0x44000000,
                .byte = 0x4c00010d,
                .uint64 = 0x4c00083e,
                .sum = 0x58000003,
                .ignoredStatus = 1,
                .anySource = -2};
    }
    if (dialect == "openmpi") {
        const auto address = [this](const char* name) { return reinterpret_cast<Handle>(symbol(name)); };
        return {.world = address("ompi_mpi_comm_world"),
                .byte = address("ompi_mpi_byte"),
                .uint64 = address("ompi_mpi_uint64_t"),
                .sum = address("ompi_mpi_op_sum"),
                .ignoredStatus = 0,
                .anySource = -1};
    }
    throw HistoryError(m_path + " has the interface of neither Open MPI nor MPICH. Replay on one host, "
                                "without --launcher");
}

void* SiteMpi::symbol(const char* name) const {
    void* found = ::dlsym(m_library, name);
    if (found == nullptr) {
        throw HistoryError(m_path + " lacks " + name);
    }
    return found;
}

SiteMpi::Handle SiteMpi::send(std::span<const std::byte> bytes, int receiver) const {
    Handle request = 0;
    m_send(bytes.data(), int(bytes.size()), m_constants.byte, receiver, 0, m_constants.world, &request);
    return request;
}

SiteMpi::Handle SiteMpi::receive(std::span<std::byte> room) const {
    Handle request = 0;
    m_receive(room.data(), int(room.size()), m_constants.byte, m_constants.anySource, 0, m_constants.world,
              &request);
    return request;
}

SiteMpi::Handle SiteMpi::sum(std::span<const std::uint64_t> own, std::span<std::uint64_t> sums) const {
    Handle request = 0;
    m_reduce(own.data(), sums.data(), int(own.size()), m_constants.uint64, m_constants.sum, m_constants.world,
             &request);
    return request;
}

bool SiteMpi::completes(Handle& request) const {
    int isComplete = 0;
    m_test(&request, &isComplete, m_constants.ignoredStatus);
    return isComplete != 0;
}

void SiteMpi::finalize() const {
    function<int()>("MPI_Finalize")();
}

} // namespace stopline::agent
