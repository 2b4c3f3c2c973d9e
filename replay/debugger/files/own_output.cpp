#include "replay/debugger/files/own_output.h"

#include "gdbmi/base/native/native_text.h"
#include "gdbmi/base/process/proc_files.h"
#include "gdbmi/base/process/process_tree.h"
#include "tracelib/files/store.h"

#include <QFileInfo>

#include <algorithm>
#include <mutex>
#include <vector>

namespace stopline::replay {

namespace {

/// The targets of a process's descriptors. Both ends of a pipe read "pipe:[INODE]".
struct OpenFiles {
    std::set<std::string> read;
    std::set<std::string> written;
    std::set<std::string> output; ///< standard output and error
};

OpenFiles openFilesIn(const std::string& processFolder) {
    OpenFiles open;
    const files::Name directory = files::Name(processFolder).descend("fd");
    files::sys::forEachName(directory.c_str(), [&](std::string_view number) {
        const files::Name link = files::Name(directory).descend(number);
        if (files::Path target; files::sys::readLink(link.c_str(), target)) {
            const bool writes = (files::FileState::of(link.c_str()).mode & S_IWUSR) != 0;
            (writes ? open.written : open.read).emplace(target.view());
            if (number == "1" || number == "2") {
                open.output.emplace(target.view());
            }
        }
    });
    return open;
}

struct ExportedFiles {
    std::mutex mutex;
    std::set<std::string> paths;
};

ExportedFiles& exportedFiles() {
    static ExportedFiles all;
    return all;
}

} // namespace

void noteExportedFile(const QString& path) {
    const std::scoped_lock lock(exportedFiles().mutex);
    exportedFiles().paths.insert(toNative(QFileInfo(path).canonicalFilePath()));
}

std::set<std::string> debuggersFiles() {
    std::vector<OpenFiles> processes;
    for (const pid_t pid : process::allProcesses()) {
        processes.push_back(openFilesIn(process::folderOf(pid)));
    }
    OpenFiles own = openFilesIn(process::kOwnFolder);
    std::set<std::string> reached = own.output;
    const auto carriesOutput = [&](const std::string& target) {
        return target.starts_with("pipe:") && reached.contains(target);
    };
    for (std::size_t known = 0; known != reached.size();) {
        known = reached.size();
        for (const OpenFiles& process : processes) {
            if (std::ranges::any_of(process.read, carriesOutput)) {
                reached.insert(process.written.begin(), process.written.end());
            }
        }
    }
    reached.merge(own.read);
    reached.merge(own.written);
    const std::scoped_lock lock(exportedFiles().mutex);
    reached.insert(exportedFiles().paths.begin(), exportedFiles().paths.end());
    return reached;
}

} // namespace stopline::replay
