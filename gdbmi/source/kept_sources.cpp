#include "gdbmi/source/kept_sources.h"

#include <cstdlib>
#include <filesystem>
#include <mutex>

namespace stopline::source {

namespace {

std::mutex keptSourcesLock;

std::string& keptSourcesFolder() {
    const char* inherited = std::getenv(kKeptSourcesVariable);
    static std::string folder = inherited != nullptr ? inherited : "";
    return folder;
}

} // namespace

void setKeptSources(const std::string& folder) {
    const std::lock_guard guard(keptSourcesLock);
    keptSourcesFolder() = folder;
}

std::string keptSources() {
    const std::lock_guard guard(keptSourcesLock);
    return keptSourcesFolder();
}

std::string keptPathOf(const std::string& path) {
    const std::string folder = keptSources();
    if (folder.empty() || !path.starts_with('/')) {
        return path;
    }
    std::string copy = folder + std::filesystem::path(path).lexically_normal().native();
    std::error_code ignored;
    return std::filesystem::is_regular_file(copy, ignored) ? copy : path;
}

} // namespace stopline::source
