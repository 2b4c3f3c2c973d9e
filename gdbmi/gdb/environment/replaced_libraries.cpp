#include "gdbmi/gdb/environment/replaced_libraries.h"

#include "gdbmi/base/process/proc_files.h"
#include "gdbmi/base/process/process_maps.h"

#include <set>

namespace stopline::agent {

std::string replacedLibrariesEntry(pid_t process) {
    std::string entry = "STOPLINE_REPLACED_LIBRARIES=";
    std::set<std::string> seen;
    for (const process::Mapping& code : process::mapsOf(process)) {
        if (!code.deleted || !code.isCode() || !seen.insert(code.path).second) {
            continue;
        }
        const std::string held = process::pathOfDeleted(process, code);
        if (!held.empty() && held != process::programLink(process)) {
            entry += code.path + '\n' + held + '\n';
        }
    }
    return entry;
}

} // namespace stopline::agent
