#include "replay/seeker/mechanisms/condition/condition_compiler.h"

#include "gdbmi/base/diagnostics/debug_log.h"
#include "gdbmi/base/process/process_memory.h"
#include "gdbmi/debuginfo/code_in_file.h"
#include "replay/seeker/mechanisms/condition/stub.h"
#include "replay/seeker/mechanisms/expression/argument_filter.h"
#include "replay/seeker/mechanisms/expression/derived_counters.h"
#include "replay/seeker/mechanisms/expression/scope.h"
#include "replay/seeker/mechanisms/expression/syntax.h"
#include "replay/seeker/mechanisms/probe/detour_view.h"

#include <elfutils/libdwfl.h>
#include <mutex>
#include <sstream>

namespace stopline::condition {

namespace {

using expression::Unsupported;

std::string hexOf(std::string_view bytes) {
    constexpr std::string_view kDigits = "0123456789abcdef";
    std::string text;
    for (const char byte : bytes) {
        text += {kDigits[std::uint8_t(byte) >> 4], kDigits[byte & 15]};
    }
    return text;
}

void addCode(Site& site, Dwfl_Module* module, Address begin, std::uint64_t size) {
    const std::string& code = site.function[begin] = seek::DetourView(site.read).code(begin, size);
    // A detour for the cycle counter, for example, depends on the bytes that follow it.
    if (code != debuginfo::codeInFile(module, begin, size)) {
        throw Unsupported("the function's code has been changed in memory");
    }
}

Site siteOf(const expression::CodePoint& point, const decltype(Site::read)& read) {
    Site site{point.address, {}, read};
    Dwarf_Die function = point.function;
    Dwarf_Addr base = 0;
    Dwarf_Addr begin = 0;
    Dwarf_Addr end = 0;
    for (std::ptrdiff_t next = 0; (next = dwarf_ranges(&function, next, &base, &begin, &end)) > 0;) {
        addCode(site, point.module, begin + point.bias, end - begin);
    }
    return site;
}

/// Nothing unless an MPI function of the preload library, which has no debug information, begins there.
std::optional<Site> mpiEntryAt(debuginfo::ProcessImage& image, Address address,
                               const decltype(Site::read)& read) {
    const std::string file = image.fileAt(address);
    Dwfl_Module* module =
        file.find("libstopline-mpi") != std::string::npos ? image.withDebugInformation(file) : nullptr;
    GElf_Off offset = 0;
    GElf_Sym symbol{};
    const char* name = dwfl_module_addrinfo(module, address, &offset, &symbol, nullptr, nullptr, nullptr);
    if (name == nullptr || offset != 0 || std::string_view(name).find("MPI_") > 1) {
        return std::nullopt;
    }
    Site site{address, {}, read};
    addCode(site, module, address, symbol.st_size);
    return site;
}

Site siteAt(debuginfo::ProcessImage& image, Address address, const decltype(Site::read)& read) {
    const std::optional<Site> entry = mpiEntryAt(image, address, read);
    return entry ? *entry : siteOf(expression::Scope::ofCondition(image, address).point, read);
}

void printStub(std::ostream& out, const Stub& stub) {
    out << "code " << hexOf(stub.code) << "\njump " << hexOf(stub.jump) << "\nend " << stub.end
        << "\nevaluation " << stub.evaluation.first << ' ' << stub.evaluation.second << "\ntrap " << stub.trap
        << '\n';
    for (const Stage& stage : stub.stages) {
        out << "stage " << stage.begin << ' ' << stage.pc << ' ' << stage.stack << ' ' << int(stage.saved)
            << ' ' << stage.counted << ' ' << stage.displaced << '\n';
    }
}

expression::Scope scopeOfSite(debuginfo::ProcessImage& image, Address site, const std::string& file,
                              int line) {
    expression::Scope innermost = expression::Scope::ofCondition(image, site);
    if (line == 0) {
        return innermost;
    }
    std::optional<expression::Scope> scope =
        expression::Scope::at(innermost.point, innermost.unit, file, line);
    if (!scope) {
        throw Unsupported("the line's function was not found");
    }
    scope->readsAccessors = true;
    scope->files = innermost.files;
    return *scope;
}

} // namespace

std::string compileCondition(std::span<char*> words) {
    const auto numberAt = [words](std::size_t index) { return std::strtoull(words[index], nullptr, 10); };
    const process::ProcessMemory memory(static_cast<int>(numberAt(0)));
    const auto read = [&memory](Address at, std::uint64_t size) { return memory.read(at, size); };
    debuginfo::ProcessImage image;
    image.map(static_cast<int>(numberAt(0)));
    std::ostringstream out;
    for (std::size_t at = 5; at + 2 <= words.size(); at += 2) {
        try {
            expression::Term term;
            Site site;
            if (expression::isArgumentFilter(words[2])) {
                term = expression::compileArgumentFilter(words[2]);
                site = siteAt(image, numberAt(at), read);
            } else {
                const expression::Scope scope = expression::withDerivedCounters(
                    scopeOfSite(image, numberAt(at), words[3], static_cast<int>(numberAt(4))));
                term = expression::compile(words[2], scope);
                site = siteOf(scope.point, read);
            }
            term = term.truth().forMachineCode();
            if (term.isMissing()) {
                throw Unsupported(term->text);
            }
            printStub(out, writeStub(site, term, numberAt(at + 1), numberAt(1)));
        } catch (const Unsupported& reason) {
            out << "refused " << reason.what() << '\n';
        }
        out << '\n';
    }
    return out.str();
}

seek::FilterWriter filterWriterFor(debuginfo::ProcessImage& image) {
    return [&image, reading = std::make_shared<std::mutex>()](
               const seek::FilterRequest& request) -> std::optional<seek::FilterStub> {
        const std::scoped_lock lock(*reading);
        try {
            return writeFilterStub(siteAt(image, request.site, request.read), request);
        } catch (const Unsupported& reason) {
            STOPLINE_LOG("no stub counts the hits, because ", reason.what());
            return std::nullopt;
        }
    };
}

} // namespace stopline::condition
