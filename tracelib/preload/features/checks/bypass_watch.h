// Some code reaches MPI without passing this library. The user and the analyses must know of that gap.
#pragma once

#include "tracelib/preload/base/dynamic_module.h"

#include <atomic>

namespace stopline::preload {

/// Reports the first such module of a rank, on standard error and as a Hidden record with its name. The
/// process has one instance, `bypassWatch`, which any thread may use.
class BypassWatch {
  public:
    /// Call it when a module has got MPI's own function of this name. Local functions do not count.
    void note(const LoadedModule& module, std::string_view name);
    /// Call it when a library is about to be loaded with RTLD_DEEPBIND.
    void expectDeepBinding() { m_hasDeepBinding = true; }
    /// Such a library does not announce itself, but the program needs dlsym to enter it.
    void examineDeepBindings();
    /// Does nothing until the process is a rank.
    void report();

  private:
    enum class State : std::uint8_t { None, Naming, Named, Reported };

    std::atomic<State> m_state{State::None};
    std::atomic<bool> m_hasDeepBinding{false};
    std::atomic<unsigned long long> m_examinedLoads{0};
    char m_module[96] = {};
};
extern BypassWatch bypassWatch;

} // namespace stopline::preload
