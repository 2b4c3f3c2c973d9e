#include "replay/recording/stored_sources.h"

#include "gdbmi/debuginfo/source_files.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>

namespace stopline::replay {

void SourceTexts::read(const std::set<std::string>& paths) {
    for (const std::string& path : paths) {
        std::error_code error;
        const std::uintmax_t size = std::filesystem::file_size(path, error);
        if (std::ostringstream text; size <= m_room && !m_texts.contains(path) &&
                                     text << std::ifstream(path, std::ios::binary).rdbuf()) {
            m_room -= size;
            m_texts[path] = std::move(text).str();
        }
    }
}

std::vector<std::string> SourceTexts::chunks() const {
    std::vector<std::string> all;
    all.reserve(m_texts.size());
    for (const auto& [path, text] : m_texts) {
        all.push_back((path + '\0').append(text));
    }
    return all;
}

bool storeSources(RecordingWriter& writer, const SiteTable& sites) {
    std::set<std::string> modules;
    std::set<std::string> sources;
    for (const auto& [key, site] : sites) {
        if (site.line != 0 && modules.insert(key.path).second) {
            sources.merge(debuginfo::unchangedSourcesOf(key.path));
        }
    }
    SourceTexts texts;
    texts.read(sources);
    return std::ranges::all_of(
        texts.chunks(), [&writer](const std::string& one) { return writer.add(ChunkType::Source, -1, one); });
}

} // namespace stopline::replay
