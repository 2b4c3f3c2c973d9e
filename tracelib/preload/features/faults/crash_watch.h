#pragma once

#include <csignal>

namespace stopline::preload {

/// Sees fatal signals and sanitizer errors before the program's own handlers do, without showing in
/// sigaction(). All its state is static, and the observer and the hooks can run in signal handlers.
class CrashWatch {
  public:
    /// Gets a signal, or 0 and a sanitizer's verdict.
    using Observer = void (*)(int signal, const char* verdict);
    static void start(Observer observer);
    /// The flight recorder's hooks. With them, the signals that ask a process to end are watched too.
    struct Keeper {
        /// It is called after the observer, once the signal is known to be fatal.
        void (*beforeEnd)(int signal);
        void (*onNewAction)(int signal);   ///< It is called while the kernel has the program's action.
        void (*onFinalAction)(int signal); ///< It is called when the kernel has the action that stays.
    };
    static void setKeeper(const Keeper& keeper);
    /// Without an observer, only the faults of this library are reported.
    static void watchLibrary();

    /// While it exists, the kernel has the program's own action for the signal.
    class Lifted {
      public:
        explicit Lifted(int number);
        ~Lifted();
        Lifted(const Lifted&) = delete;
        Lifted& operator=(const Lifted&) = delete;

      private:
        int m_number;
    };
};

} // namespace stopline::preload
