#include "replay/recording/stored_sources.h"

#include "gdbmi/debuginfo/source_files.h"

#include <filesystem>
#include <fstream>
#include <sstream>

namespace stopline::replay {

bool storeSources(RecordingWriter& writer, const SiteTable& sites) {
    constexpr std::uintmax_t kMostBytes = 32 << 20;
    std::set<std::string> modules;
    std::set<std::string> sources;
    for (const auto& [key, site] : sites) {
        if (site.line != 0 && modules.insert(key.path).second) {
            sources.merge(debuginfo::unchangedSourcesOf(key.path));
        }
    }
    std::uintmax_t room = kMostBytes;
    for (const std::string& path : sources) {
        std::error_code error;
        const std::uintmax_t size = std::filesystem::file_size(path, error);
        std::ostringstream text;
        if (size > room || !(text << std::ifstream(path, std::ios::binary).rdbuf())) {
            continue;
        }
        room -= size;
        if (!writer.add(ChunkType::Source, -1, path + '\0' + text.str())) {
            return false;
        }
    }
    return true;
}

} // namespace stopline::replay
