#include "gdbmi/base/process/host_facts.h"

#include "gdbmi/base/process/proc_files.h"

#include <fstream>
#include <sstream>

namespace stopline::process {

std::string bootId() {
    const std::string text = readWholeFile("/proc/sys/kernel/random/boot_id");
    return text.substr(0, text.find('\n'));
}

std::optional<int> yamaScope() {
    if (int scope = 0; std::ifstream("/proc/sys/kernel/yama/ptrace_scope") >> scope) {
        return scope;
    }
    return std::nullopt;
}

// The file has three averages, and then "RUNNABLE/TOTAL".
HostTasks HostTasks::count() {
    HostTasks tasks;
    std::string average;
    char slash = 0;
    std::ifstream("/proc/loadavg") >> average >> average >> average >> tasks.runnable >> slash >> tasks.total;
    return tasks;
}

std::optional<std::vector<SocketRow>> socketTable(const std::string& name) {
    std::ifstream file("/proc/net/" + name);
    if (!file.is_open()) {
        return std::nullopt;
    }
    std::vector<SocketRow> rows;
    std::string line;
    std::getline(file, line); // the heading
    while (std::getline(file, line)) {
        std::istringstream words(line);
        for (std::string& word : rows.emplace_back()) {
            words >> word;
        }
    }
    return rows;
}

} // namespace stopline::process
