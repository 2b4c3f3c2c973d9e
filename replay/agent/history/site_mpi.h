// The few MPI calls of a relay. The library is loaded at run time, so Stopline is linked with no MPI.
#pragma once

#include <cstdint>
#include <span>
#include <string>

namespace stopline::agent {

/// The process of a replay group owns it. MPI ends the job if a call fails.
class SiteMpi {
  public:
    /// An int in MPICH and a pointer in Open MPI. As an argument, both take one register.
    using Handle = std::uintptr_t;

    /// Calls MPI_Init. Throws HistoryError.
    explicit SiteMpi(const std::string& library);

    [[nodiscard]] int rank() const { return m_rank; }
    [[nodiscard]] int size() const { return m_size; }

    // These begin an operation, and return its request.
    [[nodiscard]] Handle send(std::span<const std::byte> bytes, int receiver) const;
    /// From any sender. The message can be shorter than `room`.
    [[nodiscard]] Handle receive(std::span<std::byte> room) const;
    [[nodiscard]] Handle sum(std::span<const std::uint64_t> own, std::span<std::uint64_t> sums) const;

    /// A complete request is freed.
    [[nodiscard]] bool completes(Handle& request) const;
    void finalize() const;

  private:
    /// The values that the ABI of an MPI family fixes.
    struct Constants {
        Handle world = 0;
        Handle byte = 0;
        Handle uint64 = 0;
        Handle sum = 0;
        Handle ignoredStatus = 0;
        int anySource = 0;
    };
    [[nodiscard]] Constants constantsOf(const std::string& dialect) const;
    [[nodiscard]] void* symbol(const char* name) const;
    template <typename Function>
    [[nodiscard]] Function* function(const char* name) const {
        return reinterpret_cast<Function*>(symbol(name));
    }

    using Transfer = int(const void*, int, Handle, int, int, Handle, Handle*);
    using Reduction = int(const void*, void*, int, Handle, Handle, Handle, Handle*);
    using Test = int(Handle*, int*, Handle);

    std::string m_path;
    void* m_library = nullptr;
    Constants m_constants;
    Transfer* m_send = nullptr;
    Transfer* m_receive = nullptr;
    Reduction* m_reduce = nullptr;
    Test* m_test = nullptr;
    int m_rank = 0;
    int m_size = 0;
};

} // namespace stopline::agent
