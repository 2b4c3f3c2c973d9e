#include "replay/agent/past/held_files.h"

#include "gdbmi/base/process/process_maps.h"
#include "tracelib/files/disk_space.h"

#include <algorithm>
#include <filesystem>

namespace stopline::agent {

HeldFiles::HeldFiles()
    : m_device(files::DiskSpace::of(".").device), m_holdsSpace(files::DiskFlag::Meaning::HoldsLog, m_device),
      m_needsRoom(files::DiskFlag::Meaning::NeedsRoom, m_device) {}

bool HeldFiles::jobNeedsRoom() {
    m_holdsSpace.raise();
    return m_needsRoom.isRaised();
}

bool HeldFiles::areHeldBy(pid_t copy, pid_t live) const {
    const std::vector<process::Mapping> inUse = process::mapsOf(live);
    return std::ranges::any_of(process::mapsOf(copy), [&](const process::Mapping& mapping) {
        if (!mapping.deleted || !mapping.isFile() || std::ranges::count(inUse, mapping) != 0) {
            return false;
        }
        // The file's folder may be gone too. Files in memory, such as /memfd:NAME, seem to lie in the root.
        std::filesystem::path folder = std::filesystem::path(mapping.path).parent_path();
        for (std::error_code error; folder.has_relative_path() && !std::filesystem::exists(folder, error);) {
            folder = folder.parent_path();
        }
        return folder.has_relative_path() && files::DiskSpace::of(folder.c_str()).device == m_device;
    });
}

} // namespace stopline::agent
