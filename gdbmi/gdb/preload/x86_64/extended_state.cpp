// Preloaded into gdb. Before version 14, gdb assumes the XSAVE area of Intel's Skylake. A kernel with a
// longer area (AMX) refuses gdb's writes, and AMD keeps the AVX-512 registers at other offsets.
#include <algorithm>
#include <cstdarg>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <dlfcn.h>
#include <elf.h>
#include <sys/ptrace.h>
#include <sys/types.h>
#include <sys/uio.h>

namespace {

constexpr std::size_t kSkylakeBytes = 2696;
constexpr std::uint64_t kSkylakeComponents = 0x2ff;
constexpr std::size_t kComponentsInUse = 512; ///< the offset of XSTATE_BV
constexpr std::size_t kAfterAvx = 832;
constexpr std::size_t kMpxGap = 256; ///< Intel's bytes between AVX and AVX-512
constexpr std::size_t kProtectionKeyBytes = 8;

long nextPtrace(__ptrace_request request, pid_t thread, void* address, void* data) {
    static const auto next = reinterpret_cast<decltype(&ptrace)>(::dlsym(RTLD_NEXT, "ptrace"));
    return next(request, thread, address, data);
}

/// A thread's whole XSAVE area, in the kernel's layout.
class KernelArea {
  public:
    bool read(pid_t thread) { return transfer(PTRACE_GETREGSET, thread); }
    bool write(pid_t thread) { return transfer(PTRACE_SETREGSET, thread); }

    /// Returns the number of bytes that are filled.
    std::size_t copyTo(char* skylake) const {
        std::memset(skylake, 0, kSkylakeBytes);
        std::memcpy(skylake, m_bytes, head());
        std::memcpy(skylake + head() + gap(), m_bytes + head(), tail());
        return gap() != 0 ? kSkylakeBytes : head() + tail();
    }

    /// Keeps the components that Skylake lacks.
    void overlay(const char* skylake) {
        const std::uint64_t others = componentsInUse() & ~kSkylakeComponents;
        std::memcpy(m_bytes, skylake, head());
        std::memcpy(m_bytes + head(), skylake + head() + gap(), tail());
        const std::uint64_t all = (componentsInUse() & kSkylakeComponents) | others;
        std::memcpy(m_bytes + kComponentsInUse, &all, sizeof all);
    }

  private:
    bool transfer(__ptrace_request request, pid_t thread) {
        iovec buffer{m_bytes, m_size};
        const long result = nextPtrace(request, thread, reinterpret_cast<void*>(NT_X86_XSTATE), &buffer);
        m_size = buffer.iov_len;
        return result == 0;
    }

    /// The size identifies AMD's layout, with or without protection keys.
    [[nodiscard]] std::size_t gap() const {
        constexpr std::size_t kAmdBytes = kSkylakeBytes - kMpxGap;
        return m_size == kAmdBytes || m_size == kAmdBytes - kProtectionKeyBytes ? kMpxGap : 0;
    }
    [[nodiscard]] std::size_t head() const { return std::min(m_size, kAfterAvx); }
    [[nodiscard]] std::size_t tail() const { return std::min(m_size, kSkylakeBytes) - head(); }

    [[nodiscard]] std::uint64_t componentsInUse() const {
        std::uint64_t bits = 0;
        std::memcpy(&bits, m_bytes + kComponentsInUse, sizeof bits);
        return bits;
    }

    char m_bytes[1 << 16];
    std::size_t m_size = sizeof m_bytes;
};

} // namespace

extern "C" [[gnu::visibility("default")]] long ptrace(__ptrace_request request, ...) noexcept {
    va_list arguments;
    va_start(arguments, request);
    const pid_t thread = va_arg(arguments, pid_t);
    void* address = va_arg(arguments, void*);
    void* data = va_arg(arguments, void*);
    va_end(arguments);

    // A caller that knows the processor's layout also uses its size. gdb passes the set as a 32-bit number.
    auto* buffer = static_cast<iovec*>(data);
    if ((request != PTRACE_GETREGSET && request != PTRACE_SETREGSET) ||
        static_cast<std::uint32_t>(reinterpret_cast<std::uintptr_t>(address)) != NT_X86_XSTATE ||
        buffer == nullptr || buffer->iov_len != kSkylakeBytes) {
        return nextPtrace(request, thread, address, data);
    }
    KernelArea area;
    if (!area.read(thread)) {
        return -1;
    }
    if (request == PTRACE_GETREGSET) {
        buffer->iov_len = area.copyTo(static_cast<char*>(buffer->iov_base));
        return 0;
    }
    area.overlay(static_cast<const char*>(buffer->iov_base));
    return area.write(thread) ? 0 : -1;
}
