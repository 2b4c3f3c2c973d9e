#include "replay/seeker/questions/lines/library_loads.h"

#include "gdbmi/base/process/process_maps.h"

#include <algorithm>
#include <elfutils/libdwfl.h>
#include <filesystem>

namespace stopline::seek {

namespace {

/// Nothing if the module lacks the symbol, and 0 if it imports it.
std::optional<Address> symbolOfModule(Dwfl_Module* module, std::string_view wanted) {
    for (int i = 1, count = dwfl_module_getsymtab(module); i < count; ++i) {
        GElf_Sym symbol;
        GElf_Addr address = 0;
        const char* text = dwfl_module_getsym_info(module, i, &symbol, &address, nullptr, nullptr, nullptr);
        if (const std::string_view name = text != nullptr ? text : "";
            name.substr(0, name.find('@')) == wanted) {
            return symbol.st_shndx != SHN_UNDEF ? address : 0;
        }
    }
    return std::nullopt;
}

bool processMaps(int pid, const std::string& file) {
    return std::ranges::any_of(process::mapsOf(pid), [&file](const process::Mapping& mapping) {
        return mapping.path.find(file) != std::string::npos;
    });
}

} // namespace

bool mayReplaceLibrary(const HistorySearch& search, Address code) {
    const std::vector<Root>& roots = search.replays().roots();
    const std::string file = search.image().files().fileAt(code);
    return !processMaps(roots.front().slot->pid.load(), file) &&
           std::ranges::any_of(search.image().ownModules(),
                               [](Dwfl_Module* one) { return symbolOfModule(one, "dlclose").has_value(); });
}

Window sinceLastLoad(Inquiry& inquiry, const HistorySearch& search, Address code, Window whole) {
    if (!mayReplaceLibrary(search, code)) {
        return whole;
    }
    debuginfo::ProcessImage& files = search.image().files();
    const std::string file = files.fileAt(code);
    const std::string name = std::filesystem::path(file).filename();
    Dwfl_Module* module = files.withDebugInformation(file);
    const Address start = module != nullptr ? symbolOfModule(module, "_init").value_or(0) : 0;
    const auto load = start != 0 ? search.last(whole.to, {{{start}}}) : std::nullopt;
    if (!load) {
        inquiry.doubts.insert("may have had another library at the addresses of " + name);
    } else if (load->moment().calls >= whole.from.at.calls) {
        whole.from = load->hit.position;
        inquiry.doubts.insert("can unload libraries, so the answer for " + name +
                              " begins at its last loading");
    }
    return whole;
}

} // namespace stopline::seek
