// The floating-point and vector registers of traced threads.
#pragma once

#include <cstdint>
#include <map>
#include <string>

namespace stopline::seek {

/// A copy of the registers of a stopped thread.
class VectorRegisters {
  public:
    explicit VectorRegisters(int thread);

    /// 64 bytes. The parts that the processor lacks are zero.
    [[nodiscard]] std::string vector(unsigned number) const;
    /// 8 bytes of an AVX-512 mask.
    [[nodiscard]] std::string mask(unsigned number) const;

  private:
    [[nodiscard]] std::string component(unsigned number, std::size_t offset, std::size_t size) const;

    std::string m_area; ///< in the format of XSAVE
};

/// Makes floating-point exceptions trap in some threads of one process. Exceptions are bits of MXCSR.
class FloatTraps {
  public:
    /// The thread must be stopped. The exceptions that the program itself traps stay as they are.
    void set(int thread, std::uint32_t exceptions);
    /// A new thread inherits its traps, so it may need set() although it has never had any.
    [[nodiscard]] bool differs(int thread, std::uint32_t exceptions) const;
    /// The SIGFPE of this stopped thread is due to set().
    [[nodiscard]] bool hasCaused(int thread) const;

    /// The exceptions that a stopped thread has raised so far.
    [[nodiscard]] static std::uint32_t raisedIn(int thread);

  private:
    std::map<int, std::uint32_t> m_trapped;
    std::uint32_t m_programsMasks = 0; ///< valid once a thread is in m_trapped
};

} // namespace stopline::seek
