// Look-ups of users, groups and hosts, and facts about the system.
#include "tracelib/preload/base/interpose.h"
#include "tracelib/preload/base/library_heap.h"
#include "tracelib/preload/features/inputs/input_call.h"
#include "tracelib/preload/logs/values/process_id.h"

#include <algorithm>
#include <climits>
#include <cstdlib>
#include <cstring>
#include <grp.h>
#include <ifaddrs.h>
#include <netdb.h>
#include <pwd.h>
#include <sched.h>
#include <sys/sysinfo.h>
#include <sys/utsname.h>
#include <unistd.h>

using namespace stopline::preload;

namespace {

/// Name services load modules and keep caches, which a replay does not.
int lookUp(InputCall& input, Call<> call, Filled filled = {}) {
    const LibraryScope scope;
    return static_cast<int>(input.run(call, filled));
}

/// Exchanges the memory that the pointers of a result lead to. The pointers have their live values.
class PointerExchange {
  public:
    /// `buffer` is the caller's storage for that memory, if it has supplied any.
    explicit PointerExchange(InputCall& input, std::span<char> buffer = {})
        : m_input(input), m_buffer(buffer) {
        m_input.exchange(&m_liveBuffer, sizeof m_liveBuffer);
    }

    template <typename Type>
    bool block(Type*& pointer, std::size_t bytes = sizeof(Type)) {
        if (pointer == nullptr || !m_input.active()) {
            return false;
        }
        if (m_input.replayed()) {
            pointer = static_cast<Type*>(storage(reinterpret_cast<std::uintptr_t>(pointer), bytes));
        }
        m_input.exchange(static_cast<void*>(pointer), pointer != nullptr ? bytes : 0);
        return pointer != nullptr;
    }
    void text(char*& pointer) {
        if (pointer != nullptr) {
            block(pointer, length([&] { return std::strlen(pointer) + 1; }));
        }
    }
    /// A list that ends with null. Its items are texts unless they have a size.
    void list(char**& items, std::size_t itemBytes = 0) {
        const std::size_t count = length([&] {
            std::size_t used = 0;
            while (items != nullptr && items[used] != nullptr) {
                ++used;
            }
            return used;
        });
        for (std::size_t i = block(items, (count + 1) * sizeof(char*)) ? 0 : count; i < count; ++i) {
            if (itemBytes == 0) {
                text(items[i]);
            } else {
                block(items[i], itemBytes);
            }
        }
    }

    void members(passwd& user) {
        for (char** member : {&user.pw_name, &user.pw_passwd, &user.pw_gecos, &user.pw_dir, &user.pw_shell}) {
            text(*member);
        }
    }
    void members(group& entry) {
        text(entry.gr_name);
        text(entry.gr_passwd);
        list(entry.gr_mem);
    }
    void members(hostent& host) {
        text(host.h_name);
        list(host.h_aliases);
        list(host.h_addr_list, static_cast<std::size_t>(host.h_length));
    }

  private:
    template <typename Measure>
    std::size_t length(Measure measure) {
        std::size_t value = m_input.replayed() ? 0 : measure();
        m_input.exchange(&value, sizeof value);
        return value;
    }
    /// The live address is kept where that is possible.
    void* storage(std::uintptr_t live, std::size_t bytes) {
        if (bytes <= m_buffer.size() && live - m_liveBuffer <= m_buffer.size() - bytes) {
            return m_buffer.data() + (live - m_liveBuffer);
        }
        const LibraryScope scope;
        return libraryHeap.claim(live, bytes) ? reinterpret_cast<void*>(live) : std::malloc(bytes);
    }

    InputCall& m_input;
    std::span<char> m_buffer;
    std::uintptr_t m_liveBuffer = reinterpret_cast<std::uintptr_t>(m_buffer.data());
};

/// For a function that returns a static entry. The program gets a copy, which a replay has too.
template <typename Find>
auto staticEntry(InputCall& input, Find find) {
    static std::remove_pointer_t<decltype(find())> entry; // one for each function
    if (!input.active()) {
        return find();
    }
    const auto call = [&] {
        const auto* found = find();
        entry = found != nullptr ? *found : entry;
        return found != nullptr ? 0 : -1;
    };
    const bool found = lookUp(input, call, Filled::object(&entry)) == 0;
    input.exchange(&h_errno, sizeof h_errno);
    if (found) {
        PointerExchange(input).members(entry);
    }
    return found ? &entry : nullptr;
}

template <typename Entry>
int callersEntry(InputCall& input, Entry* entry, std::span<char> buffer, Entry** result, Call<> find) {
    const int error = lookUp(input.of(std::ssize(buffer)), find, Filled::object(result));
    if (input.active() && error == 0 && *result != nullptr) {
        *result = entry;
        input.exchange(entry, sizeof *entry);
        PointerExchange(input, buffer).members(*entry);
    }
    return error;
}

int textResult(InputCall& input, char* buffer, size_t size, Call<> call) {
    const int result = lookUp(input.of(static_cast<long>(size)), call);
    if (input.active() && result == 0 && buffer != nullptr) {
        std::size_t bytes = input.replayed() ? 0 : strnlen(buffer, size) + 1;
        input.exchange(&bytes, sizeof bytes);
        input.exchange(buffer, std::min(bytes, size));
    }
    return result;
}

} // namespace

STOPLINE_EXPORT passwd* getpwuid(uid_t user) {
    return staticEntry(InputCall("getpwuid").of(user), [&] { return STOPLINE_NEXT(getpwuid)(user); });
}

STOPLINE_EXPORT passwd* getpwnam(const char* name) {
    return staticEntry(InputCall("getpwnam").named(name), [&] { return STOPLINE_NEXT(getpwnam)(name); });
}

STOPLINE_EXPORT group* getgrgid(gid_t number) {
    return staticEntry(InputCall("getgrgid").of(number), [&] { return STOPLINE_NEXT(getgrgid)(number); });
}

STOPLINE_EXPORT group* getgrnam(const char* name) {
    return staticEntry(InputCall("getgrnam").named(name), [&] { return STOPLINE_NEXT(getgrnam)(name); });
}

STOPLINE_EXPORT hostent* gethostbyname(const char* name) {
    return staticEntry(InputCall("gethostbyname").named(name),
                       [&] { return STOPLINE_NEXT(gethostbyname)(name); });
}

STOPLINE_EXPORT hostent* gethostbyaddr(const void* address, socklen_t length, int type) {
    return staticEntry(InputCall("gethostbyaddr").of(type),
                       [&] { return STOPLINE_NEXT(gethostbyaddr)(address, length, type); });
}

STOPLINE_EXPORT int getpwuid_r(uid_t user, passwd* entry, char* buffer, size_t size, passwd** result) {
    return callersEntry(InputCall("getpwuid_r").of(user), entry, {buffer, size}, result,
                        [&] { return STOPLINE_NEXT(getpwuid_r)(user, entry, buffer, size, result); });
}

STOPLINE_EXPORT int getpwnam_r(const char* name, passwd* entry, char* buffer, size_t size, passwd** result) {
    return callersEntry(InputCall("getpwnam_r").named(name), entry, {buffer, size}, result,
                        [&] { return STOPLINE_NEXT(getpwnam_r)(name, entry, buffer, size, result); });
}

STOPLINE_EXPORT int getgrgid_r(gid_t number, group* entry, char* buffer, size_t size, group** result) {
    return callersEntry(InputCall("getgrgid_r").of(number), entry, {buffer, size}, result,
                        [&] { return STOPLINE_NEXT(getgrgid_r)(number, entry, buffer, size, result); });
}

STOPLINE_EXPORT int getgrnam_r(const char* name, group* entry, char* buffer, size_t size, group** result) {
    return callersEntry(InputCall("getgrnam_r").named(name), entry, {buffer, size}, result,
                        [&] { return STOPLINE_NEXT(getgrnam_r)(name, entry, buffer, size, result); });
}

STOPLINE_EXPORT int gethostbyname_r(const char* name, hostent* entry, char* buffer, size_t size,
                                    hostent** result, int* why) {
    InputCall input("gethostbyname_r");
    const int error = callersEntry(input.named(name), entry, {buffer, size}, result, [&] {
        return STOPLINE_NEXT(gethostbyname_r)(name, entry, buffer, size, result, why);
    });
    input.exchange(why, sizeof *why);
    return error;
}

STOPLINE_EXPORT int gethostbyaddr_r(const void* address, socklen_t length, int type, hostent* entry,
                                    char* buffer, size_t size, hostent** result, int* why) {
    InputCall input("gethostbyaddr_r");
    const int error = callersEntry(input, entry, {buffer, size}, result, [&] {
        return STOPLINE_NEXT(gethostbyaddr_r)(address, length, type, entry, buffer, size, result, why);
    });
    input.exchange(why, sizeof *why);
    return error;
}

STOPLINE_EXPORT int getaddrinfo(const char* host, const char* service, const addrinfo* hints,
                                addrinfo** result) {
    InputCall input("getaddrinfo");
    const int error = lookUp(
        input.named(service).named(host),
        [&] { return STOPLINE_NEXT(getaddrinfo)(host, service, hints, result); }, Filled::object(result));
    PointerExchange pointers(input);
    for (; error == 0 && pointers.block(*result); result = &(*result)->ai_next) {
        pointers.block((*result)->ai_addr, (*result)->ai_addrlen);
        pointers.text((*result)->ai_canonname);
    }
    return error;
}

STOPLINE_EXPORT int getnameinfo(const sockaddr* address, socklen_t length, char* host, socklen_t hostSize,
                                char* service, socklen_t serviceSize, int flags) {
    InputCall input("getnameinfo");
    const int error = textResult(input, host, hostSize, [&] {
        return STOPLINE_NEXT(getnameinfo)(address, length, host, hostSize, service, serviceSize, flags);
    });
    input.exchange(service, error == 0 && service != nullptr ? serviceSize : 0);
    return error;
}

STOPLINE_EXPORT int getifaddrs(ifaddrs** result) noexcept {
    InputCall input("getifaddrs");
    const int error = lookUp(
        input, [&] { return STOPLINE_NEXT(getifaddrs)(result); }, Filled::object(result));
    PointerExchange pointers(input);
    for (; error == 0 && pointers.block(*result); result = &(*result)->ifa_next) {
        ifaddrs& entry = **result;
        pointers.text(entry.ifa_name);
        for (sockaddr** address : {&entry.ifa_addr, &entry.ifa_netmask, &entry.ifa_broadaddr}) {
            pointers.block(*address, sizeof(sockaddr_in6));
        }
        entry.ifa_data = input.replayed() ? nullptr : entry.ifa_data; // statistics of unknown size
    }
    return error;
}

STOPLINE_EXPORT int getlogin_r(char* name, size_t size) {
    InputCall input("getlogin_r");
    return textResult(input, name, size, [&] { return STOPLINE_NEXT(getlogin_r)(name, size); });
}

STOPLINE_EXPORT char* getlogin() {
    static char name[LOGIN_NAME_MAX];
    const int error = getlogin_r(name, sizeof name);
    errno = error != 0 ? error : errno;
    return error == 0 ? name : nullptr;
}

STOPLINE_EXPORT int gethostname(char* name, size_t size) noexcept {
    InputCall input("gethostname");
    return textResult(input, name, size, [&] { return STOPLINE_NEXT(gethostname)(name, size); });
}

STOPLINE_EXPORT long gethostid() {
    InputCall input("gethostid");
    return lookUp(input, [] { return STOPLINE_NEXT(gethostid)(); });
}

STOPLINE_EXPORT int uname(utsname* names) noexcept {
    return static_cast<int>(
        InputCall("uname").run([&] { return STOPLINE_NEXT(uname)(names); }, Filled::object(names)));
}

STOPLINE_EXPORT int sysinfo(struct sysinfo* facts) noexcept {
    return static_cast<int>(
        InputCall("sysinfo").run([&] { return STOPLINE_NEXT(sysinfo)(facts); }, Filled::object(facts)));
}

STOPLINE_EXPORT pid_t getppid() noexcept {
    return static_cast<pid_t>(InputCall("getppid").run([] { return STOPLINE_NEXT(getppid)(); }));
}

STOPLINE_EXPORT int sched_getaffinity(pid_t process, size_t size, cpu_set_t* set) noexcept {
    return static_cast<int>(
        InputCall("sched_getaffinity")
            .of(static_cast<long>(size))
            .run([&] { return STOPLINE_NEXT(sched_getaffinity)(toRealPid(process), size, set); },
                 {set, size}));
}

STOPLINE_EXPORT int sched_getcpu() noexcept {
    return static_cast<int>(InputCall("sched_getcpu").run([] { return STOPLINE_NEXT(sched_getcpu)(); }));
}

STOPLINE_EXPORT int getloadavg(double loads[], int count) noexcept {
    const auto bytes = static_cast<std::size_t>(std::clamp(count, 0, 3)) * sizeof(double);
    return static_cast<int>(
        InputCall("getloadavg")
            .of(count)
            .run([&] { return STOPLINE_NEXT(getloadavg)(loads, count); }, {loads, bytes}));
}

// NOLINTNEXTLINE(bugprone-reserved-identifier,readability-redundant-declaration): older headers lack it
extern "C" long __sysconf(int) noexcept;

/// Allocators call it while they start, when dlsym is not safe. The other values do not change in a run.
STOPLINE_EXPORT long sysconf(int name) noexcept {
    return name == _SC_AVPHYS_PAGES ? InputCall("sysconf").run([name] { return __sysconf(name); })
                                    : __sysconf(name);
}

STOPLINE_EXPORT char* get_current_dir_name() noexcept {
    InputCall input("get_current_dir_name");
    if (!input.active()) {
        return STOPLINE_NEXT(get_current_dir_name)();
    }
    char* name = nullptr;
    const auto find = [&name] {
        name = STOPLINE_NEXT(get_current_dir_name)();
        return name != nullptr ? 0 : -1;
    };
    if (lookUp(input, find, Filled::object(&name)) == 0) {
        PointerExchange(input).text(name);
    }
    return name;
}
