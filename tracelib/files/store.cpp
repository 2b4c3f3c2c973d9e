#include "tracelib/files/store.h"

#include <ctime>
#include <initializer_list>

namespace stopline::files {

namespace {

using StateText = FixedText<128>;

StateText encodeState(const FileState& state) {
    StateText text;
    for (const std::uint64_t number : std::initializer_list<std::uint64_t>{
             state.mode, state.size, static_cast<std::uint64_t>(state.modifiedNs), state.inode, state.flags,
             state.writer, state.sample}) {
        text.hex(number, 0) << ",";
    }
    return text;
}

FileState decodeState(std::string_view text) {
    FileState state;
    state.mode = static_cast<std::uint32_t>(takeHex(text, ','));
    state.size = takeHex(text, ',');
    state.modifiedNs = static_cast<std::int64_t>(takeHex(text, ','));
    state.inode = takeHex(text, ',');
    state.flags = static_cast<std::uint32_t>(takeHex(text, ','));
    state.writer = static_cast<std::uint32_t>(takeHex(text, ','));
    state.sample = static_cast<std::uint32_t>(takeHex(text, ','));
    return state;
}

} // namespace

StorePath Settings::encode() const {
    StorePath text;
    for (const std::uint64_t number : {past, run, copyLimit}) {
        text.hex(number, 16) << ":";
    }
    return text << host << ":" << root;
}

std::optional<Settings> Settings::decode(std::string_view text) {
    Settings settings;
    settings.past = takeHex(text, ':');
    settings.run = takeHex(text, ':');
    settings.copyLimit = takeHex(text, ':');
    settings.host.assign(takeField(text, ':'));
    settings.root.assign(text);
    if (!text.starts_with('/') || text.size() > kMaxStoreRoot || !nameOf(text).starts_with(kStorePrefix)) {
        return std::nullopt;
    }
    return settings;
}

FileState FileState::of(const sys::Status& status) {
    FileState state;
    state.mode = status.st_mode;
    state.size = static_cast<std::uint64_t>(status.st_size);
    state.modifiedNs = sys::nanoseconds(status.st_mtim);
    state.inode = status.st_ino;
    return state;
}

FileState FileState::of(const char* path) {
    sys::Status status;
    return sys::status(path, status) ? of(status) : FileState{};
}

FileState FileState::ofCanonical(const Path& path) {
    const FileState state = of(path.c_str());
    for (Path parent(parentOf(path)); state.exists() && parent.size() > 1;
         parent.shorten(parentOf(parent).size())) {
        if (S_ISLNK(of(parent.c_str()).mode)) {
            return {};
        }
    }
    return state;
}

std::string_view Store::hostOf(std::string_view directory) const {
    if (m_settings.host.view().empty() || isWithin(directory, parentOf(m_settings.root))) {
        return {};
    }
    for (const std::string_view local :
         {"/tmp", "/var/tmp", "/dev/shm", "/run", "/local", "/scratch/local"}) {
        if (isWithin(directory, local)) {
            return m_settings.host;
        }
    }
    return {};
}

StorePath Store::bucket(std::string_view table, std::string_view directory) const {
    return at(table).descend("").hex(hashOf(directory, hashOf(hostOf(directory))), 16);
}

bool Store::prepare(std::string_view table, std::string_view path) const {
    const std::string_view directory = parentOf(path);
    const StorePath wanted = bucket(table, directory);
    if (sys::exists(wanted.c_str())) {
        return true;
    }
    Path link(hostOf(directory));
    link << ":" << directory;
    if (!sys::makeSymlink(link.c_str(), bucket(kDirectories, directory).c_str()) && errno != EEXIST) {
        return false;
    }
    sys::makeDirectory(at(table).c_str());
    return sys::makeDirectory(wanted.c_str()) || errno == EEXIST;
}

StorePath Store::temporary() const {
    timespec now{};
    syscall(SYS_clock_gettime, CLOCK_MONOTONIC, &now);
    return (at("new-") << m_settings.host)
        .hex(static_cast<std::uint64_t>(syscall(SYS_gettid)), 8)
        .hex(static_cast<std::uint64_t>(sys::nanoseconds(now)));
}

std::optional<FileState> Store::get(std::string_view table, std::string_view path) const {
    StateText text;
    return sys::readLink(entry(table, path).c_str(), text) ? std::optional(decodeState(text)) : std::nullopt;
}

std::optional<FileState> Store::add(std::string_view table, std::string_view path,
                                    const FileState& state) const {
    const StateText text = encodeState(state);
    const StorePath link = entry(table, path);
    const auto create = [&] {
        // Most entries say that a file was absent. Hard links to one model spare an inode for each.
        if (!state.exists()) {
            const StorePath model = at("model-") << text;
            if (sys::makeLink(model.c_str(), link.c_str())) {
                return true;
            }
            if (errno == EEXIST) {
                return false;
            }
            sys::makeSymlink(text.c_str(), model.c_str());
        }
        return sys::makeSymlink(text.c_str(), link.c_str());
    };
    if (create() || (errno == ENOENT && prepare(table, path) && create())) {
        return state;
    }
    return errno == EEXIST ? get(table, path) : std::nullopt;
}

bool Store::replace(std::string_view table, std::string_view path, const FileState& state) const {
    const StorePath link = temporary();
    return sys::makeSymlink(encodeState(state).c_str(), link.c_str()) &&
           sys::move(link.c_str(), entry(table, path).c_str());
}

void Store::toVisiblePath(Path& path) const {
    if (!isWithin(path, m_settings.root) || nameOf(parentOf(parentOf(path))) != "files") {
        return;
    }
    const StorePath hidden(path.view());
    sys::readLink(at(kDirectories).descend(nameOf(parentOf(hidden))).c_str(), path);
    std::string_view directory = path;
    takeField(directory, ':');
    path.assign(directory);
    path.descend(nameOf(hidden));
}

} // namespace stopline::files
