#include "gdbmi/probe/program_image.h"
#include "gdbmi/probe/inquiry.h"

#include <algorithm>
#include <cxxabi.h>
#include <dwarf.h>
#include <elfutils/libdwfl.h>
#include <filesystem>
#include <memory>

namespace stopline::seek {

namespace {

constexpr unsigned kDwarfSp = 7;

/// Only the program's own modules have user data. The system's debug files are large and not needed.
int findOwnDebugFile(Dwfl_Module* module, void** user, const char* name, Dwarf_Addr base, const char* file,
                     const char* link, GElf_Word checksum, char** found) {
    return *user == nullptr
               ? -1
               : dwfl_standard_find_debuginfo(module, user, name, base, file, link, checksum, found);
}

constexpr Dwfl_Callbacks kFileCallbacks{dwfl_linux_proc_find_elf, findOwnDebugFile, nullptr, nullptr};

/// The argument points to ProgramImage::m_unwound.
constexpr Dwfl_Thread_Callbacks kThreadCallbacks{
    [](Dwfl*, void* tracee, void** thread) -> pid_t {
        *thread = tracee;
        return 1;
    },
    nullptr,
    [](Dwfl*, Dwarf_Addr address, Dwarf_Word* value, void* tracee) {
        *value = (*static_cast<const Tracee**>(tracee))->memory().word(address);
        return true;
    },
    [](Dwfl_Thread* thread, void* tracee) {
        const auto registers = (*static_cast<const Tracee**>(tracee))->dwarfRegisters();
        return dwfl_thread_state_registers(thread, 0, registers.size(), registers.data());
    },
    nullptr,
    nullptr};

std::string modulePath(Dwfl_Module* module, void*** user = nullptr, Dwarf_Addr* begin = nullptr) {
    return dwfl_module_info(module, user, begin, nullptr, nullptr, nullptr, nullptr, nullptr);
}

std::string readableName(const std::string& symbol) {
    const std::unique_ptr<char, void (*)(void*)> text(
        symbol.starts_with("_Z") ? abi::__cxa_demangle(symbol.c_str(), nullptr, nullptr, nullptr) : nullptr,
        std::free);
    const std::string name = text ? text.get() : symbol;
    const std::size_t module = name.find("_MOD_"); // gfortran
    return module != std::string::npos ? name.substr(module + 5)
                                       : name.substr(0, name.find_first_of("(@", 1));
}

template <typename Map>
auto* functionIn(Map& functions, Address address) {
    const auto later = functions.upper_bound(address);
    return later != functions.begin() && address < std::prev(later)->second.end ? &std::prev(later)->second
                                                                                : nullptr;
}

std::vector<Row> rowsOfUnit(Dwarf_Die* unit, Address bias, std::set<std::string>& files) {
    Dwarf_Lines* lines = nullptr;
    std::size_t count = 0;
    std::vector<Row> rows;
    if (dwarf_getsrclines(unit, &lines, &count) != 0) {
        return rows;
    }
    Dwarf_Attribute attribute;
    const char* directory = dwarf_formstring(dwarf_attr(unit, DW_AT_comp_dir, &attribute));
    std::map<const char*, const std::string*> paths;
    Row before;
    bool discriminated = false;
    for (std::size_t i = 0; i < count; ++i) {
        Dwarf_Line* line = dwarf_onesrcline(lines, i);
        Row row;
        bool ends = false;
        unsigned discriminator = 0;
        dwarf_lineendsequence(line, &ends);
        dwarf_lineaddr(line, &row.address);
        dwarf_lineno(line, &row.line);
        dwarf_linebeginstatement(line, &row.statement);
        dwarf_linediscriminator(line, &discriminator);
        const char* name = dwarf_linesrc(line, nullptr, nullptr);
        if (ends || name == nullptr || row.line == 0) {
            before = {};
            continue;
        }
        const std::string*& path = paths[name];
        if (path == nullptr) {
            path = &*files
                         .insert((std::filesystem::path(directory != nullptr ? directory : "") / name)
                                     .lexically_normal())
                         .first;
        }
        row.file = path;
        row.address += bias;
        discriminated = discriminator != 0 || (discriminated && row.sameLine(before));
        row.continues = discriminated && row.sameLine(before);
        rows.push_back(before = row);
    }
    return rows;
}

/// gdb steps over a prologue only if it sets up a frame pointer.
Address bodyOf(const Function& function, const ProcessMemory& memory) {
    const std::string code = memory.read(function.begin, 8);
    const bool framed = code.starts_with("\x55\x48\x89\xe5") || code == "\xf3\x0f\x1e\xfa\x55\x48\x89\xe5";
    const auto second = std::find_if(function.rows.begin() + 1, function.rows.end(),
                                     [](const Row& row) { return row.statement && !row.continues; });
    return framed && second != function.rows.end() ? second->address : function.begin;
}

} // namespace

const Row& Function::rowAt(Address address) const {
    return *std::prev(std::ranges::upper_bound(rows, std::max(address, begin), {}, &Row::address));
}

std::string Function::name() const {
    return readableName(symbol);
}

std::vector<Address> Function::addresses(const std::function<bool(const Row&)>& wanted) const {
    std::vector<Address> found;
    for (const Row& row : rows) {
        if (wanted(row)) {
            found.push_back(row.address);
        }
    }
    return found;
}

const StackFrame* programFrame(const Stack& stack, std::size_t level) {
    while (level < stack.size() && stack[level].function == nullptr) {
        ++level;
    }
    return level < stack.size() ? &stack[level] : nullptr;
}

ProgramImage::ProgramImage() : m_dwfl(dwfl_begin(&kFileCallbacks)) {}

ProgramImage::~ProgramImage() {
    dwfl_end(m_dwfl);
}

void ProgramImage::map(int pid) {
    dwfl_report_begin(m_dwfl);
    dwfl_linux_proc_report(m_dwfl, pid);
    dwfl_report_end(m_dwfl, nullptr, nullptr);
    if (dwfl_pid(m_dwfl) < 0) {
        dwfl_attach_state(m_dwfl, nullptr, pid, &kThreadCallbacks, static_cast<void*>(&m_unwound));
    }
}

std::vector<Dwfl_Module*> ProgramImage::modules() const {
    std::vector<Dwfl_Module*> all;
    const auto add = [](Dwfl_Module* module, void**, const char*, Dwarf_Addr, void* list) -> int {
        static_cast<std::vector<Dwfl_Module*>*>(list)->push_back(module);
        return DWARF_CB_OK;
    };
    dwfl_getmodules(m_dwfl, add, &all, 0);
    return all;
}

void ProgramImage::readLines(int pid, const std::vector<std::string>& libraries,
                             const std::function<void()>& tick) {
    std::error_code error;
    std::set<std::string> own{std::filesystem::canonical("/proc/" + std::to_string(pid) + "/exe", error)};
    for (const std::string& path : libraries) {
        own.insert(std::filesystem::canonical(path, error));
    }
    for (Dwfl_Module* module : modules()) {
        void** user = nullptr;
        if (const std::string path = modulePath(module, &user);
            own.contains(path) && !m_read.contains(path)) {
            *user = this;
            readModule(module, ProcessMemory(pid), tick);
            m_read.insert(path);
        }
    }
}

void ProgramImage::readModule(Dwfl_Module* module, const ProcessMemory& memory,
                              const std::function<void()>& tick) {
    std::map<Address, Function> functions;
    for (int i = 1, count = dwfl_module_getsymtab(module); i < count; ++i) {
        GElf_Sym symbol;
        GElf_Addr address = 0;
        const char* name = dwfl_module_getsym_info(module, i, &symbol, &address, nullptr, nullptr, nullptr);
        if (name != nullptr && GELF_ST_TYPE(symbol.st_info) == STT_FUNC && symbol.st_size > 0) {
            functions[address] = {address, address + symbol.st_size, address, name};
        }
    }
    Dwarf_Addr bias = 0;
    for (Dwarf_Die* unit = nullptr; (unit = dwfl_module_nextcu(module, unit, &bias)) != nullptr;) {
        tick();
        // Only the first unit that starts a function describes it. Others have discarded copies.
        Function* function = nullptr;
        for (const Row& row : rowsOfUnit(unit, bias, m_files)) {
            if (function == nullptr || row.address >= function->end) {
                const auto found = functions.find(row.address);
                function = found != functions.end() && found->second.rows.empty() ? &found->second : nullptr;
            }
            if (function == nullptr) {
                continue;
            }
            if (function->rows.empty() || function->rows.back().address != row.address) {
                function->rows.push_back(row);
            } else if (row.statement && !row.continues) {
                function->rows.back() = row;
            }
        }
    }
    std::erase_if(functions, [](const auto& entry) { return entry.second.rows.empty(); });
    for (auto& [begin, function] : functions) {
        function.rows.front().statement = true;
        function.body = bodyOf(function, memory);
        std::ranges::copy(function.addresses(&Row::statement), std::back_inserter(m_statements));
    }
    m_functions.merge(functions);
    std::ranges::sort(m_statements);
    m_statements.erase(std::unique(m_statements.begin(), m_statements.end()), m_statements.end());
}

const Function* ProgramImage::functionAt(Address address) const {
    return functionIn(m_functions, address);
}

std::string ProgramImage::nameAt(Address address) const {
    Dwfl_Module* module = dwfl_addrmodule(m_dwfl, address);
    if (module == nullptr) {
        return "unknown code";
    }
    const char* symbol = dwfl_module_addrname(module, address);
    return symbol != nullptr ? readableName(symbol)
                             : std::filesystem::path(modulePath(module)).filename().string();
}

bool ProgramImage::isFixed(const ProcessMemory& memory, Address address) const {
    for (const ProcessMemory::Region& region : memory.regions()) {
        if (region.begin <= address && address < region.end &&
            region.kind != ProcessMemory::Region::Kind::Heap) {
            return true;
        }
    }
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

Stack ProgramImage::unwind(const Tracee& tracee, std::size_t most) {
    m_unwound = &tracee;
    Stack stack;
    auto add = [&](Dwfl_Frame* state) {
        StackFrame frame{0, 0, UINT64_MAX};
        bool interrupted = false;
        if (!stack.empty()) {
            dwfl_frame_reg(state, kDwarfSp, &stack.back().cfa);
        }
        if (stack.size() == most || !dwfl_frame_pc(state, &frame.pc, &interrupted)) {
            return DWARF_CB_ABORT;
        }
        frame.code = frame.pc - (interrupted ? 0 : 1);
        frame.function = functionAt(frame.code);
        stack.push_back(frame);
        return DWARF_CB_OK;
    };
    dwfl_getthread_frames(
        m_dwfl, 1,
        [](Dwfl_Frame* state, void* call) -> int { return (*static_cast<decltype(add)*>(call))(state); },
        &add);
    if (stack.empty()) {
        throw SearchError(std::string("has a stack that cannot be read: ") + dwfl_errmsg(-1));
    }
    return stack;
}

} // namespace stopline::seek
