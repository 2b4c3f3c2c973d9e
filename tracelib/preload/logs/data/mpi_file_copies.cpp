#include "tracelib/preload/logs/data/mpi_file_copies.h"

#include "tracelib/format/control/mpi_file_copy.h"
#include "tracelib/format/control/varied_replay.h"
#include "tracelib/preload/base/kernel.h"
#include "tracelib/preload/logs/data/copy_names.h"
#include "tracelib/preload/rank/mpi/mpi_state.h"

#include <algorithm>
#include <fcntl.h>
#include <strings.h>

namespace stopline::preload {

constinit MpiFileCopies mpiFileCopies{};

namespace {

using trace::varied::FileStep;

long openBesideCopy(std::uint64_t copy, const char* suffix, int flags) {
    stopline::files::Path path = copies::pathOf(copy);
    return kernel(SYS_openat, AT_FDCWD, (path << suffix).c_str(), flags, 0600);
}

long openFileSteps(std::uint64_t copy) {
    return openBesideCopy(copy, trace::varied::kStepsSuffix, O_WRONLY | O_CREAT | O_APPEND);
}

void noteFileStep(std::uint64_t copy, const FileStep& step) {
    const long steps = openFileSteps(copy);
    kernel(SYS_write, steps, &step, sizeof step);
    kernel(SYS_close, steps);
}

void keepEarlierWrites(std::uint64_t copy) {
    const long from = openBesideCopy(copy, "", O_RDONLY);
    const long to = openBesideCopy(copy, trace::varied::kEarlierSuffix, O_WRONLY | O_CREAT | O_EXCL);
    while (kernel(SYS_sendfile, to, from, 0, INT32_MAX) > 0) {
    }
    kernel(SYS_close, from);
    kernel(SYS_close, to);
}

} // namespace

MpiFileCopies::File* MpiFileCopies::find(Word handle) {
    File* const end = m_files.data() + m_count;
    File* const found = std::ranges::find(m_files.data(), end, handle, &File::handle);
    return found != end ? found : nullptr;
}

void MpiFileCopies::open(const LoggedCall& call) {
    const Word mode = call.words[2];
    const Word handle = toWord(*fromWord<const MPI_File*>(call.words[4]));
    if (File* const closed = find(handle)) {
        *closed = m_files[--m_count];
    }
    if ((mode & MPI_MODE_RDONLY) != 0 || !m_files.reserve(m_count + 1)) {
        return;
    }
    const std::uint64_t copy = copies::numberOf(fromWord<const char*>(call.words[1]));
    m_files[m_count++] = {handle, copy, m_types.basic(1), 0, 1, (mode & MPI_MODE_APPEND) != 0 ? -1 : 0};
    copies::addLink(copies::pathOf(copy), trace::varied::kOverlaySuffix, ".");
    if ((mode & MPI_MODE_CREATE) != 0) {
        copies::addLink(copies::pathOf(copy), trace::varied::kWholeSuffix, ".");
    }
    kernel(SYS_close, kernel(SYS_openat, AT_FDCWD, copies::pathOf(copy).c_str(), O_WRONLY | O_CREAT, 0600));
    keepEarlierWrites(copy);
    const bool isAlone = fromWord<MPI_Comm>(call.words[0]) == mpi.predefined.self;
    noteFileStep(copy, {isAlone ? FileStep::Kind::OpenAlone : FileStep::Kind::Epoch});
}

bool MpiFileCopies::write(const File& file, std::int64_t position, Word buffer, ReplayedTypes::Id type,
                          std::int64_t bytes) {
    if (position < 0 || type == 0 || m_types.sizeOf(file.tile) == 0) {
        return false;
    }
    const long copy = kernel(SYS_openat, AT_FDCWD, copies::pathOf(file.copy).c_str(), O_WRONLY);
    const long steps = openFileSteps(file.copy);
    bool isWritten = true;
    for (std::int64_t done = 0; isWritten && done < bytes;) {
        const ReplayedTypes::Stretch from = m_types.locate(type, done);
        const ReplayedTypes::Stretch to = m_types.locate(file.tile, position + done);
        const std::int64_t part = std::min({from.bytes, to.bytes, bytes - done});
        isWritten = writeFully(copy, fromWord<const void*>(buffer + from.offset), std::size_t(part),
                               std::uint64_t(file.displacement + to.offset)) == 0;
        const FileStep step{FileStep::Kind::Write, file.displacement + to.offset, part};
        isWritten = isWritten && kernel(SYS_write, steps, &step, sizeof step) == sizeof step;
        done += part;
    }
    kernel(SYS_close, steps);
    kernel(SYS_close, copy);
    return isWritten;
}

void MpiFileCopies::access(File& file, std::string_view name, const LoggedCall& call) {
    const auto has = [name](std::string_view part) { return name.find(part) != std::string_view::npos; };
    const ReplayedTypes::Id type = m_types.find(call.get(Role::SendType));
    const std::int64_t bytes = m_types.sizeOf(type) * call.get(Role::Count);
    if (call.get(Role::Count) == 0 || (type != 0 && bytes == 0)) {
        return;
    }
    std::int64_t position = -1; // the shared pointer depends on the other ranks
    if (has("_at")) {
        position = call.words[1] * file.unit;
    } else if (!has("_shared") && !has("_ordered")) {
        position = file.position;
        file.position = position >= 0 && type != 0 ? position + bytes : -1;
    }
    if (call.has(Role::SendBuffer) && !write(file, position, call.get(Role::SendBuffer), type, bytes)) {
        kernel(SYS_unlinkat, AT_FDCWD, copies::pathOf(file.copy).c_str(), 0);
        kernel(SYS_mkdirat, AT_FDCWD, copies::pathOf(file.copy).c_str(), 0700);
    }
}

void MpiFileCopies::use(File& file, std::string_view name, const LoggedCall& call) {
    const auto& words = call.words;
    if (name == "set_view") {
        file.displacement = words[1];
        file.unit = m_types.sizeOf(m_types.find(words[2]));
        file.position = 0;
        const bool isNative = strcasecmp(fromWord<const char*>(words[4]), "native") == 0;
        file.tile = isNative && file.unit != 0 && file.displacement >= 0 ? m_types.find(words[3]) : 0;
    } else if (name == "seek") {
        std::int64_t from = -1;
        if (words[2] == MPI_SEEK_SET) {
            from = 0;
        } else if (words[2] == MPI_SEEK_CUR) {
            from = file.position;
        }
        file.position = from < 0 ? from : from + words[1] * file.unit;
    } else if (name == "sync") {
        noteFileStep(file.copy, {FileStep::Kind::Epoch});
    } else if (name == "set_size") {
        kernel(SYS_truncate, copies::pathOf(file.copy).c_str(), words[1]);
        if (words[1] == 0) {
            copies::addLink(copies::pathOf(file.copy), trace::varied::kWholeSuffix, ".");
        }
    } else if (call.has(Role::Count)) {
        access(file, name, call);
    }
}

void MpiFileCopies::note(const LoggedCall& call) {
    std::string_view name = call.spec->name;
    name.remove_suffix(name.ends_with("_c") ? 2 : 0);
    const auto take = [&name](std::string_view prefix) {
        const bool has = name.starts_with(prefix);
        name.remove_prefix(has ? prefix.size() : 0);
        return has;
    };
    if (take("MPI_Type_")) {
        m_types.note(name, call);
    } else if (name == "MPI_File_open") {
        open(call);
    } else if (File* const file =
                   take("MPI_File_") && call.has(Role::File) ? find(call.get(Role::File)) : nullptr) {
        use(*file, name, call);
    }
}

} // namespace stopline::preload
