#include "gdbmi/debuginfo/process_image.h"

#include "gdbmi/base/process/proc_files.h"
#include "gdbmi/base/process/process_maps.h"
#include "gdbmi/base/processor/processor.h"
#include "gdbmi/debuginfo/dwarf_lines.h"
#include "gdbmi/debuginfo/dwarf_variables.h"
#include "gdbmi/debuginfo/unit_tables.h"
#include "tracelib/machine/machine.h"

#include <algorithm>
#include <dwarf.h>
#include <elfutils/libdwfl.h>
#include <fcntl.h>
#include <filesystem>
#include <memory>
#include <unistd.h>

namespace stopline::debuginfo {

namespace {

/// Only the program's own modules have user data. The system's debug files are large and not needed.
int findOwnDebugFile(Dwfl_Module* module, void** user, const char* name, Dwarf_Addr base, const char* file,
                     const char* link, GElf_Word checksum, char** found) {
    return *user == nullptr
               ? -1
               : dwfl_standard_find_debuginfo(module, user, name, base, file, link, checksum, found);
}

/// A path to the build that the process has loaded, if the module's file has been replaced since.
std::string pathOfReplaced(const std::string& programLink, const char* module) {
    const process::Mapping file{.deleted = true, .path = process::withoutDeleted(module)};
    if (file.path == module) {
        return {};
    }
    const std::string pid = std::filesystem::path(programLink).parent_path().filename();
    return process::pathOfDeleted(std::stol(pid), file);
}

/// libdw would read a replaced file from memory, which has no debug information.
int findMappedFile(Dwfl_Module* module, void** user, const char* name, Dwarf_Addr base, char** file,
                   Elf** elf) {
    const auto* programLink = static_cast<const std::string*>(*user);
    const std::string replaced = programLink != nullptr ? pathOfReplaced(*programLink, name) : "";
    return !replaced.empty() ? ::open(replaced.c_str(), O_RDONLY | O_CLOEXEC)
                             : dwfl_linux_proc_find_elf(module, user, name, base, file, elf);
}

constexpr Dwfl_Callbacks kFileCallbacks{findMappedFile, findOwnDebugFile, nullptr, nullptr};

/// The argument points to ProcessImage::m_unwound.
constexpr Dwfl_Thread_Callbacks kThreadCallbacks{
    [](Dwfl*, void* state, void** thread) -> pid_t {
        *thread = state;
        return 1;
    },
    nullptr,
    [](Dwfl*, Dwarf_Addr address, Dwarf_Word* value, void* state) {
        *value = (*static_cast<const ThreadState**>(state))->readWord(address);
        return true;
    },
    [](Dwfl_Thread* thread, void* state) {
        const auto& registers = (*static_cast<const ThreadState**>(state))->registers;
        return dwfl_thread_state_registers(thread, 0, registers.size(), registers.data());
    },
    nullptr,
    nullptr};

/// Tells libdw the processor. Without a file, libdw borrows the backend of the first module, and frees it
/// when a rebuild renames that module.
Elf* ownProgram() {
    static Elf* const program = [] {
        const int file = ::open(process::kOwnProgramLink, O_RDONLY | O_CLOEXEC);
        Elf* elf = elf_begin(file, ELF_C_READ_MMAP, nullptr);
        elf_cntl(elf, ELF_C_FDDONE);
        ::close(file);
        return elf;
    }();
    return program;
}

std::string modulePath(Dwfl_Module* module, void*** user = nullptr, Dwarf_Addr* begin = nullptr) {
    return process::withoutDeleted(
        dwfl_module_info(module, user, begin, nullptr, nullptr, nullptr, nullptr, nullptr));
}

std::vector<UnwoundFrame> framesOf(Dwfl* process, pid_t thread, std::size_t most,
                                   const std::function<void(Dwfl_Frame*)>& visit = {}) {
    std::vector<UnwoundFrame> stack;
    auto add = [&](Dwfl_Frame* state) {
        UnwoundFrame frame;
        bool interrupted = false;
        if (!stack.empty()) {
            dwfl_frame_reg(state, processor::kSp, &stack.back().cfa);
        }
        if (stack.size() == most || !dwfl_frame_pc(state, &frame.pc, &interrupted)) {
            return DWARF_CB_ABORT;
        }
        frame.code = frame.pc - (interrupted ? 0 : 1);
        stack.push_back(frame);
        if (visit) {
            visit(state);
        }
        return DWARF_CB_OK;
    };
    dwfl_getthread_frames(
        process, thread,
        [](Dwfl_Frame* state, void* call) -> int { return (*static_cast<decltype(add)*>(call))(state); },
        &add);
    return stack;
}

} // namespace

ProcessImage::ProcessImage() : m_dwfl(dwfl_begin(&kFileCallbacks)) {}

ProcessImage::~ProcessImage() {
    dwfl_end(m_dwfl);
}

void ProcessImage::map(int pid) {
    m_lines.clear();
    dwfl_report_begin(m_dwfl);
    dwfl_linux_proc_report(m_dwfl, pid);
    dwfl_report_end(m_dwfl, nullptr, nullptr);
    m_programLink = process::programLink(pid);
    for (Dwfl_Module* module : modules()) {
        void** user = nullptr;
        const char* name =
            dwfl_module_info(module, &user, nullptr, nullptr, nullptr, nullptr, nullptr, nullptr);
        if (!pathOfReplaced(m_programLink, name).empty()) {
            *user = &m_programLink;
            GElf_Addr bias = 0;
            dwfl_module_getelf(module, &bias); // while that process lives
        }
    }
    if (dwfl_pid(m_dwfl) < 0) {
        dwfl_attach_state(m_dwfl, ownProgram(), pid, &kThreadCallbacks, static_cast<void*>(&m_unwound));
    }
}

void ProcessImage::map(std::span<const MappedModule> files) {
    m_lines.clear();
    dwfl_report_begin(m_dwfl);
    for (const MappedModule& file : files) {
        dwfl_report_module(m_dwfl, file.path.c_str(), file.begin, file.end);
    }
    dwfl_report_end(m_dwfl, nullptr, nullptr);
    if (dwfl_pid(m_dwfl) < 0) {
        dwfl_attach_state(m_dwfl, ownProgram(), 1, &kThreadCallbacks, static_cast<void*>(&m_unwound));
    }
}

std::vector<Dwfl_Module*> ProcessImage::modules() const {
    std::vector<Dwfl_Module*> all;
    const auto add = [](Dwfl_Module* module, void**, const char*, Dwarf_Addr, void* list) -> int {
        static_cast<std::vector<Dwfl_Module*>*>(list)->push_back(module);
        return DWARF_CB_OK;
    };
    dwfl_getmodules(m_dwfl, add, &all, 0);
    return all;
}

std::vector<std::string> ProcessImage::files() const {
    std::vector<std::string> paths;
    std::ranges::transform(modules(), std::back_inserter(paths),
                           [](Dwfl_Module* one) { return modulePath(one); });
    return paths;
}

Dwfl_Module* ProcessImage::withDebugInformation(const std::string& file) {
    for (Dwfl_Module* module : modules()) {
        if (void** user = nullptr; modulePath(module, &user) == file) {
            *user = &m_programLink;
            return module;
        }
    }
    return nullptr;
}

std::vector<FunctionSymbol> ProcessImage::functionsOf(const std::string& file) {
    Dwfl_Module* module = withDebugInformation(file);
    std::vector<FunctionSymbol> functions;
    for (int i = 1, count = dwfl_module_getsymtab(module); i < count; ++i) {
        GElf_Sym symbol;
        GElf_Addr address = 0;
        const char* name = dwfl_module_getsym_info(module, i, &symbol, &address, nullptr, nullptr, nullptr);
        if (name != nullptr && GELF_ST_TYPE(symbol.st_info) == STT_FUNC && symbol.st_size > 0) {
            functions.push_back({address, symbol.st_size, name});
        }
    }
    return functions;
}

std::unique_ptr<UnitTables> ProcessImage::unitTablesOf(const std::string& file) {
    Dwfl_Module* module = withDebugInformation(file);
    UnitTables::Loaded code;
    UnitTables::Loaded debug;
    if (dwfl_module_getelf(module, &code.bias) == nullptr ||
        dwfl_module_getdwarf(module, &debug.bias) == nullptr) {
        return nullptr;
    }
    const char* separate = nullptr;
    const char* name =
        dwfl_module_info(module, nullptr, nullptr, nullptr, nullptr, nullptr, nullptr, &separate);
    const std::string replaced = pathOfReplaced(m_programLink, name);
    code.path = replaced.empty() ? file : replaced;
    debug.path = separate != nullptr ? separate : code.path;
    return std::make_unique<UnitTables>(code, debug);
}

std::string ProcessImage::fileAt(std::uint64_t address) const {
    Dwfl_Module* module = dwfl_addrmodule(m_dwfl, address);
    return module != nullptr ? modulePath(module) : "";
}

std::string ProcessImage::symbolAt(std::uint64_t address) const {
    Dwfl_Module* module = dwfl_addrmodule(m_dwfl, address);
    const char* symbol = module != nullptr ? dwfl_module_addrname(module, address) : nullptr;
    return symbol != nullptr ? symbol : "";
}

bool ProcessImage::isInSegment(std::uint64_t address) const {
    Dwfl_Module* below = nullptr; // its .bss is an anonymous mapping
    for (Dwfl_Module* module : modules()) {
        Dwarf_Addr begin = 0;
        modulePath(module, nullptr, &begin);
        below = begin <= address ? module : below;
    }
    GElf_Addr bias = 0;
    Elf* elf = below != nullptr ? dwfl_module_getelf(below, &bias) : nullptr;
    GElf_Phdr segment;
    for (int i = 0; elf != nullptr && gelf_getphdr(elf, i, &segment) != nullptr; ++i) {
        if (segment.p_type == PT_LOAD && address - bias - segment.p_vaddr < segment.p_memsz) {
            return true;
        }
    }
    return false;
}

DwarfLines* ProcessImage::linesOf(std::uint64_t& code) {
    Dwfl_Module* module = dwfl_addrmodule(m_dwfl, code);
    Dwarf_Addr bias = 0;
    Dwarf* dwarf = module != nullptr ? dwfl_module_getdwarf(module, &bias) : nullptr;
    if (dwarf == nullptr) {
        return nullptr;
    }
    code -= bias;
    std::unique_ptr<DwarfLines>& lines = m_lines[module];
    if (!lines) {
        lines = std::make_unique<DwarfLines>(dwarf);
    }
    return lines.get();
}

std::optional<CodeLine> ProcessImage::lineAt(std::uint64_t code) {
    DwarfLines* lines = linesOf(code);
    return lines != nullptr ? lines->at(code) : std::nullopt;
}

CodeLine ProcessImage::innermostLineAt(std::uint64_t code) {
    DwarfLines* lines = linesOf(code);
    std::optional<Dwarf_Die> unit = lines != nullptr ? lines->unitOf(code) : std::nullopt;
    Dwarf_Line* row = unit ? dwarf_getsrc_die(&*unit, code) : nullptr;
    CodeLine found;
    if (const char* file = dwarf_linesrc(row, nullptr, nullptr); unit && file != nullptr) {
        found.file = sourcePath(&*unit, file);
        dwarf_lineno(row, &found.line);
    }
    return found;
}

std::vector<std::uint64_t> ProcessImage::inlinedCalls(std::uint64_t code) {
    std::uint64_t linked = code;
    DwarfLines* lines = linesOf(linked);
    std::vector<std::uint64_t> entries =
        lines != nullptr ? lines->inlinedCalls(linked) : std::vector<std::uint64_t>();
    for (std::uint64_t& entry : entries) {
        entry += code - linked;
    }
    return entries;
}

std::optional<ProgramVariable> ProcessImage::localAt(trace::BufferPlace place) {
    DwarfLines* lines = linesOf(place.code);
    const auto function = lines != nullptr ? lines->functionOf(place.code) : std::nullopt;
    const auto found = function ? DwarfVariables::localsAt(*function, place) : std::vector<ProgramVariable>();
    if (found.empty()) {
        return std::nullopt;
    }
    ProgramVariable first = found.front();
    std::vector<std::string> names{first.name};
    for (const ProgramVariable& other : found) { // a parameter of an inlined call is only another name
        names.push_back(other.parameter ? first.name : other.name);
    }
    first.name = DwarfVariables::mergedName(names);
    return first;
}

std::string ProcessImage::variableInRegister(std::uint64_t code, unsigned number) {
    DwarfLines* lines = linesOf(code);
    const auto function = lines != nullptr ? lines->functionOf(code) : std::nullopt;
    return function ? DwarfVariables::inRegister(*function, code, number) : "";
}

std::vector<UnwoundFrame> ProcessImage::unwind(const ThreadState& thread, std::size_t most) {
    m_unwound = &thread;
    return framesOf(m_dwfl, 1, most);
}

std::optional<Dwarf_Die> ProcessImage::functionAt(std::uint64_t code) {
    DwarfLines* lines = linesOf(code);
    return lines != nullptr ? lines->functionOf(code) : std::nullopt;
}

std::vector<FrameState> ProcessImage::frameStates(const ThreadState& thread, std::size_t most) {
    std::vector<FrameState> states;
    const auto addRegisters = [&](Dwfl_Frame* frame) {
        std::vector<std::uint64_t> registers = thread.registers;
        if (!states.empty()) {
            std::ranges::fill(registers, 0);
            dwfl_frame_reg(frame, processor::kSp, &registers[processor::kSp]);
            // libdw forgets some of those that a function leaves alone.
            for (const unsigned number : machine::kSavedRegisters) {
                if (dwfl_frame_reg(frame, number, &registers[number]) != 0) {
                    registers[number] = states.back().registers[number];
                }
            }
        }
        states.push_back({{}, std::move(registers)});
    };
    m_unwound = &thread;
    const std::vector<UnwoundFrame> frames = framesOf(m_dwfl, 1, most, addRegisters);
    for (std::size_t i = 0; i < frames.size(); ++i) {
        static_cast<UnwoundFrame&>(states[i]) = frames[i];
    }
    return states;
}

std::string ProcessImage::lastError() {
    return dwfl_errmsg(-1);
}

std::vector<CodeAddress> sampleStack(int pid) {
    constexpr std::size_t kMostFrames = 128;
    const std::unique_ptr<Dwfl, decltype(&dwfl_end)> process(dwfl_begin(&kFileCallbacks), dwfl_end);
    std::vector<CodeAddress> stack;
    if (process && dwfl_linux_proc_report(process.get(), pid) == 0 &&
        dwfl_report_end(process.get(), nullptr, nullptr) == 0 &&
        dwfl_linux_proc_attach(process.get(), pid, false) == 0) {
        for (const UnwoundFrame& frame : framesOf(process.get(), pid, kMostFrames)) {
            stack.emplace_back(frame.code + 1);
        }
    }
    return stack;
}

} // namespace stopline::debuginfo
