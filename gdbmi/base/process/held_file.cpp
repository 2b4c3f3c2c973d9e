#include "gdbmi/base/process/held_file.h"

#include <filesystem>

namespace stopline::agent {

std::string heldFileOf(long process, const std::string& path) {
    namespace fs = std::filesystem;
    const fs::path folder = "/proc/" + std::to_string(process);
    const auto leadsThere = [deleted = path + " (deleted)"](const fs::path& link) {
        std::error_code ignored;
        return fs::read_symlink(link, ignored).native() == deleted;
    };
    std::error_code error;
    for (fs::directory_iterator entry(folder / "fd", error); entry != fs::directory_iterator();
         entry.increment(error)) {
        if (leadsThere(entry->path())) {
            return entry->path();
        }
    }
    return leadsThere(folder / "exe") ? folder / "exe" : fs::path();
}

} // namespace stopline::agent
