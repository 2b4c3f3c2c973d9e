#include "replay/seeker/questions/experiment/inputs/hooked_replay.h"

#include "replay/seeker/mechanisms/flow/flow.h"

#include <cstdio>
#include <fnmatch.h>

namespace stopline::inputs {

std::map<seek::Address, std::string> entriesOf(seek::ProgramImage& image, const char* library,
                                               const char* symbols) {
    std::map<seek::Address, std::string> entries;
    for (const std::string& file : image.files().files()) {
        if (file.find(library) == std::string::npos) {
            continue;
        }
        for (const debuginfo::FunctionSymbol& one : image.files().functionsOf(file)) {
            if (::fnmatch(symbols, one.name.c_str(), FNM_EXTMATCH) == 0) {
                entries[one.begin] = one.name;
            }
        }
    }
    return entries;
}

FileHooks fileHooksOf(seek::ProgramImage& image) {
    using enum FileHook::Action;
    // The mangled names are the hooks of stdio in libc_streams.cpp. GCC 16 marks a file-local function with
    // an L. A restored image can hold a library from an older compiler.
    static const std::map<std::string, FileHook> kHooks{
        {"open", {Open}},
        {"open64", {Open}},
        {"__open_2", {Open}},
        {"__open64_2", {Open}},
        {"openat", {OpenAt}},
        {"openat64", {OpenAt}},
        {"fopen", {Open, true}},
        {"fopen64", {Open, true}},
        {"freopen", {Open, true}},
        {"read", {Read}},
        {"__read_chk", {Read}},
        {"pread", {ReadAt}},
        {"lseek", {Seek}},
        {"close", {Close}},
        {"_ZN12_GLOBAL__N_1L16readStreamBufferEP8_IO_FILEPvl", {Read, true}},
        {"_ZN12_GLOBAL__N_1L10seekStreamEP8_IO_FILEli", {Seek, true}},
        {"_ZN12_GLOBAL__N_1L11closeStreamEP8_IO_FILE", {Close, true}},
        {"_ZN12_GLOBAL__N_116readStreamBufferEP8_IO_FILEPvl", {Read, true}},
        {"_ZN12_GLOBAL__N_110seekStreamEP8_IO_FILEli", {Seek, true}},
        {"_ZN12_GLOBAL__N_111closeStreamEP8_IO_FILE", {Close, true}}};
    FileHooks hooks;
    for (const std::string& file : image.files().files()) {
        if (file.find("/libstopline-mpi") == std::string::npos) {
            continue;
        }
        for (const debuginfo::FunctionSymbol& one : image.files().functionsOf(file)) {
            if (const auto hook = kHooks.find(one.name); hook != kHooks.end()) {
                hooks[one.begin] = hook->second;
            }
        }
    }
    return hooks;
}

HookedReplay::HookedReplay(const experiment::Setup& setup, const FileHooks& hooks, std::uint64_t segment)
    : m_hooks(hooks), m_replay(setup, {segment}) {
    std::vector<seek::Address> code;
    std::ranges::transform(hooks, std::back_inserter(code), &FileHooks::value_type::first);
    m_replay.probe().tracee().patches().insert(code);
    m_replay.probe().replay().ignoresSends = 1;
}

HookedReplay::Stop HookedReplay::advance(std::uint64_t segment, seek::Address visited) {
    using experiment::FreeReplay;
    while (m_replay.segment() < segment) {
        seek::Resumption how;
        if (const seek::Address next = m_return != 0 ? m_return : visited; next != 0) {
            how.hardware = {seek::Trigger::code(next)};
        }
        const FreeReplay::Stop stop = m_replay.advance(how, segment);
        const seek::Address pc = m_replay.probe().registers().pc();
        if (FreeReplay::isOver(stop)) {
            return Stop::End;
        }
        if (stop != FreeReplay::Stop::Hit) {
            continue;
        }
        if (pc == m_return) {
            leave();
            return Stop::Returned;
        }
        if (pc == visited) {
            return Stop::Visit;
        }
        if (m_hooks.contains(pc) && m_replay.probe().replay().inCall == 0) {
            enter(pc);
        }
    }
    return Stop::Segment;
}

int HookedReplay::descriptorIn(std::uint64_t word) const {
    if (!m_call.hook.hasStream) {
        return int(word);
    }
    if (word == 0) {
        return -1;
    }
    return int(m_replay.probe().memory().word(word + offsetof(FILE, _fileno), sizeof(int)));
}

void HookedReplay::enter(seek::Address entry) {
    const std::uint64_t count = ++m_entries[{m_replay.segment(), entry}];
    if (m_return != 0) {
        return;
    }
    const seek::ThreadMachine machine = m_replay.probe().tracee().machine();
    m_return = machine.number(m_replay.probe().registers().sp());
    m_call.hook = m_hooks.at(entry);
    for (unsigned i = 0; i < m_call.arguments.size(); ++i) {
        m_call.arguments.at(i) = machine.number(flow::argumentBeforeCall(i, machine));
    }
    m_call.descriptor = descriptorIn(m_call.arguments[0]);
    m_call.end = seek::Mark{m_replay.segment()}
                     .then(seek::Trigger::code(entry), count)
                     .then(seek::Trigger::code(m_return));
}

void HookedReplay::leave() {
    m_return = 0;
    const std::uint64_t result =
        m_replay.probe().tracee().machine().number(flow::resultRegisters().front().at);
    m_call.result = std::int64_t(result);
    if (m_call.hook.action <= FileHook::Action::OpenAt) {
        m_call.descriptor = descriptorIn(result);
    }
}

} // namespace stopline::inputs
