#include "replay/seeker/questions/path/recent_throws.h"

#include "gdbmi/base/process/proc_files.h"
#include "gdbmi/debuginfo/demangling.h"
#include "replay/seeker/mechanisms/flow/flow.h"

#include <filesystem>
#include <map>
#include <ranges>

namespace stopline::path {

namespace {

using seek::Address;

enum class Entry : std::uint8_t { Raise, Catch, Delete };

/// The unwinder and the runtime of C++ are libraries of their own, or parts of the program.
std::map<Address, Entry> entriesOfUnwinder(const seek::HistorySearch& search) {
    std::error_code error;
    const std::string program = std::filesystem::read_symlink(
        process::programLink(search.replays().roots().back().slot->pid.load()), error);
    std::map<Address, Entry> entries;
    for (const std::string& file : search.image().files().files()) {
        const std::string name = std::filesystem::path(file).filename();
        if (file != program && !name.starts_with("libgcc_s") && !name.starts_with("libunwind") &&
            name.find("c++") == std::string::npos) {
            continue;
        }
        for (const debuginfo::FunctionSymbol& one : search.image().files().functionsOf(file)) {
            const std::string_view function = std::string_view(one.name).substr(0, one.name.find('@'));
            if (function == "_Unwind_RaiseException") {
                entries[one.begin] = Entry::Raise;
            } else if (function == "__cxa_begin_catch") {
                entries[one.begin] = Entry::Catch;
            } else if (function == "_Unwind_DeleteException") {
                entries[one.begin] = Entry::Delete;
            }
        }
    }
    return entries;
}

std::string textAt(const seek::Probe& probe, Address address) {
    constexpr std::uint64_t kLongestText = 400;
    const std::string bytes = probe.memory().read(address, kLongestText);
    return bytes.substr(0, bytes.find('\0'));
}

/// Reads an exception by the layouts of the Itanium C++ ABI. `header` is the part that the unwinder gets.
seek::Thrown describe(const seek::HistorySearch& search, const seek::Probe& probe, Address header) {
    constexpr Address kWord = sizeof(Address);
    constexpr Address kHeaderBytes = 4 * kWord;
    constexpr Address kTypeBeforeHeader = 10 * kWord;
    constexpr Address kSlotOfWhat = 2 * kWord;
    const auto word = [&probe](Address address) { return probe.memory().word(address); };
    // The class of a C++ exception ends with "C++". A further byte tells whether it only refers to another
    // one.
    constexpr std::uint64_t kCxx = 0x432b2b;
    constexpr std::uint64_t kLanguageMask = 0xffffff;
    const std::uint64_t exceptionClass = word(header);
    if ((exceptionClass >> 8 & kLanguageMask) != kCxx) {
        return {.isPanic = true};
    }
    const bool isReference = (exceptionClass & 0xff) != 0;
    const Address object = isReference ? word(header - kTypeBeforeHeader) : header + kHeaderBytes;
    const std::string mangled = textAt(probe, word(word(object - kHeaderBytes - kTypeBeforeHeader) + kWord));
    seek::Thrown thrown;
    thrown.type = debuginfo::readableTypeName(mangled);
    const std::string what = search.image().files().symbolAt(word(word(object) + kSlotOfWhat));
    if (what.starts_with("_ZNKSt11logic_error4whatEv") || what.starts_with("_ZNKSt13runtime_error4whatEv")) {
        thrown.message = textAt(probe, word(object + kWord));
    } else if (mangled == "PKc") {
        thrown.message = textAt(probe, word(object));
    }
    return thrown;
}

} // namespace

std::vector<Throw> recentThrows(const seek::HistorySearch& search, const seek::Mark& before) {
    constexpr std::uint64_t kRecentSegments = 32; // A handler may log, read clocks and finalise.
    const std::map<Address, Entry> entries = entriesOfUnwinder(search);
    if (entries.empty()) {
        return {};
    }
    seek::Wanted wanted;
    std::ranges::copy(entries | std::views::keys, std::back_inserter(wanted.observed.code));

    std::vector<Throw> throws;
    std::map<Address, std::size_t> open;
    const auto visit = [&](const seek::Hit& hit, seek::Probe& probe) {
        const flow::Machine& machine = probe.tracee().machine();
        const Address header = machine.number(flow::argumentBeforeCall(0, machine));
        const Entry entry = entries.at(hit.trigger.address);
        if (entry == Entry::Raise && open.try_emplace(header, throws.size()).second) {
            throws.push_back({.moment = hit.position.at, .thrown = describe(search, probe, header)});
        }
        if (const auto known = open.find(header); known != open.end()) {
            Throw& own = throws[known->second];
            own.thrown.isCaught = entry != Entry::Raise;
            if (entry == Entry::Delete) {
                own.isOpen = false;
                open.erase(known);
            }
        }
        return true;
    };
    // A window cannot span two checkpoints.
    const std::uint64_t first = before.calls - std::min(before.calls, kRecentSegments);
    const std::vector<seek::Root>& roots = search.replays().roots();
    for (auto root = roots.begin(); root != roots.end() && root->firstSegment <= before.calls; ++root) {
        const bool isLast = std::next(root) == roots.end() || std::next(root)->firstSegment > before.calls;
        const seek::Mark from{std::max(first, root->firstSegment)};
        if (isLast || from.calls < std::next(root)->firstSegment) {
            const seek::Mark to = isLast ? before : seek::Mark::endOf(std::next(root)->firstSegment - 1);
            search.forEach({.from = seek::Position::on(from), .to = to}, wanted, visit);
        }
    }
    return throws;
}

} // namespace stopline::path
