#include "replay/seeker/mechanisms/probe/program_image.h"

#include "gdbmi/base/process/process_facts.h"
#include "gdbmi/base/process/process_maps.h"
#include "gdbmi/debuginfo/function_names.h"
#include "gdbmi/debuginfo/statements.h"
#include "replay/seeker/mechanisms/probe/detour_view.h"
#include "replay/seeker/mechanisms/probe/inquiry.h"
#include "replay/seeker/mechanisms/probe/lost_frames.h"
#include "replay/seeker/mechanisms/probe/program_lines.h"

#include <algorithm>
#include <cstring>
#include <filesystem>

namespace stopline::seek {

namespace {

/// Fortran procedures are named without their module.
std::string readableName(const std::string& symbol) {
    const std::string name = debuginfo::readableFunctionName(symbol.substr(0, symbol.find('@', 1)));
    std::size_t module = std::string::npos;
    if (symbol.starts_with("_Q")) {
        module = name.rfind("::");
    } else if (symbol.find("_MOD_") != std::string::npos) {
        module = name.find("::");
    }
    return module != std::string::npos && !symbol.starts_with("_Z") ? name.substr(module + 2) : name;
}

/// Unwinding reads many words that lie close together.
class StackPage {
  public:
    explicit StackPage(const process::ProcessMemory& memory) : m_memory(memory) {}

    std::uint64_t word(Address address) {
        constexpr std::uint64_t kBytes = 4096;
        const std::uint64_t offset = address % kBytes;
        if (m_begin != address - offset) {
            m_begin = address - offset;
            m_bytes = m_memory.read(m_begin, kBytes);
        }
        std::uint64_t value = 0;
        if (offset + sizeof value > m_bytes.size()) {
            return m_memory.word(address);
        }
        std::memcpy(&value, &m_bytes[offset], sizeof value);
        return value;
    }

  private:
    const process::ProcessMemory& m_memory;
    Address m_begin = 0;
    std::string m_bytes;
};

} // namespace

const Row& Function::rowAt(Address address) const {
    return *std::prev(std::ranges::upper_bound(rows, std::max(address, begin), {}, &Row::address));
}

std::string Function::name() const {
    return readableName(symbol);
}

bool Function::isAuthors() const {
    return std::ranges::any_of(rows, [](const Row& row) { return !debuginfo::isLibrarySource(*row.file); });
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

ProgramImage::ProgramImage() : m_lines(std::make_unique<ProgramLines>()) {}

ProgramImage::~ProgramImage() = default;

void ProgramImage::readLines(int pid, const std::vector<std::string>& libraries,
                             const std::function<void()>& tick) {
    m_tick = tick;
    std::set<std::string> own{process::withoutDeleted(process::programOf(pid))};
    if (std::filesystem::path(*own.begin()).filename().native().starts_with("python3")) {
        own.clear(); // the interpreter's lines are not the program's
    }
    std::vector<std::string> deleted;
    for (const std::string& path : libraries) {
        std::error_code ignored;
        const std::string real = std::filesystem::weakly_canonical(path, ignored);
        own.insert(real);
        if (!real.empty() && !std::filesystem::exists(real, ignored)) {
            deleted.push_back(real + '.');
        }
    }
    for (const std::string& path : m_process.files()) {
        // The link to a deleted library cannot be followed, but its target only adds to the version.
        const bool wasLinked =
            std::ranges::any_of(deleted, [&path](const std::string& name) { return path.starts_with(name); });
        if ((own.contains(path) || wasLinked) && !m_read.contains(path)) {
            tick();
            if (auto units = m_process.unitTablesOf(path)) {
                m_lines->add(m_process.functionsOf(path), std::move(units));
            }
            m_read.insert(path);
        }
    }
}

std::vector<Dwfl_Module*> ProgramImage::ownModules() {
    std::vector<Dwfl_Module*> modules;
    for (const std::string& path : m_read) {
        if (Dwfl_Module* module = m_process.withDebugInformation(path)) {
            modules.push_back(module);
        }
    }
    return modules;
}

const Function* ProgramImage::functionAt(Address address) const {
    return m_lines->functionAt(address);
}

bool ProgramImage::hasLines() const {
    return !m_lines->empty();
}

const std::vector<Address>& ProgramImage::statements() const {
    return m_lines->statements(m_tick);
}

std::string ProgramImage::nameAt(Address address) const {
    const std::filesystem::path file = m_process.fileAt(address);
    const std::string symbol = m_process.symbolAt(address);
    if (!symbol.empty()) {
        return readableName(symbol);
    }
    // libdw gives an anonymous mapping to the file below it.
    return !file.empty() && m_process.isInSegment(address) ? file.filename().string() : "unknown code";
}

bool ProgramImage::isFixed(const process::ProcessMemory& memory, Address address) const {
    for (const process::ProcessMemory::Region& region : memory.regions()) {
        if (region.begin <= address && address < region.end &&
            region.kind != process::ProcessMemory::Region::Kind::Heap) {
            return true;
        }
    }
    return m_process.isInSegment(address);
}

Module ProgramImage::moduleAt(Address address) const {
    constexpr std::pair<std::string_view, Module> kPrefixes[] = {{"libstopline", Module::Stopline},
                                                                 {"ld-linux", Module::Loader},
                                                                 {"ld-2.", Module::Loader},
                                                                 {"libm.so", Module::Math},
                                                                 {"libm-2.", Module::Math},
                                                                 {"libimf.", Module::Math},
                                                                 {"libc.so", Module::C},
                                                                 {"libc-2.", Module::C}};
    const std::string path = m_process.fileAt(address);
    const std::string_view name = std::string_view(path).substr(path.rfind('/') + 1);
    const auto* known =
        std::ranges::find_if(kPrefixes, [name](const auto& one) { return name.starts_with(one.first); });
    return known != std::end(kPrefixes) ? known->second : Module::Other;
}

Stack ProgramImage::unwind(const Tracee& tracee, std::size_t most) {
    return unwind(tracee, tracee.registers(), most);
}

Stack ProgramImage::unwind(const Tracee& tracee, const Registers& stopped, std::size_t most) {
    const Registers registers = DetourView(tracee.memory()).inProgram(stopped);
    if (m_process.fileAt(registers.pc()).empty()) { // a library that was loaded after the newest checkpoint
        m_process.map(tracee.pid());
    }
    StackPage page(tracee.memory());
    const debuginfo::ThreadState thread{registers.inDwarfOrder(),
                                        [&page](Address address) { return page.word(address); }};
    Stack stack;
    for (const debuginfo::UnwoundFrame& frame : m_process.unwind(thread, most)) {
        stack.push_back({frame.pc, frame.code, frame.cfa, functionAt(frame.code)});
    }
    if (stack.empty()) {
        throw SearchError("has a stack that cannot be read: " + debuginfo::ProcessImage::lastError());
    }
    if (stack.size() < most && programFrame(stack) == nullptr && hasLines()) {
        addLostFrames(stack, *this, tracee.memory(), registers,
                      [this](Address code) { return functionAt(code); });
    }
    return stack;
}

} // namespace stopline::seek
