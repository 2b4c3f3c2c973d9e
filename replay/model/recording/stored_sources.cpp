#include "replay/model/recording/stored_sources.h"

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

} // namespace stopline::replay
